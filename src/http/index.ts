/** What the routes import from the rest of http/. */
export { Problem } from '../services/call/problem.js';
export type { ProblemCode } from '../api/problems.js';
export { Answer, joinBody, jsonAnswer, JSON_CONTENT_TYPE, ResumableAnswer } from './answers/answer.js';
export type { BodyText, BodyWriter, HeaderList } from './answers/answer.js';
export type { Socket } from './answers/flow/kernel-sockets.js';
export { Outflow } from './answers/flow/outflow.js';
export { joinIfRoom, reserveRoom, withRoom } from './answers/flow/room.js';
export { HttpProblem } from './answers/problem.js';
export type { HttpAdapter } from './http-adapter.js';
export * from './openapi/api-docs.js';
export { schemaRef } from './openapi/named-schemas.js';
export { HttpCaller, ParsedRequest } from './requests/api-request.js';
export type { ApiRequest } from './requests/api-request.js';
export { readJsonBody } from './requests/json-body.js';
export { LeaderRouting } from './requests/leader-routing.js';
export type { QueryParameters } from './requests/query-parameters.js';
export { isWrite } from './requests/request-guards.js';
export { Traits } from './requests/route-traits.js';
