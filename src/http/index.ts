/** What the routes import from the rest of http/. */
export { Problem } from '../services/context/problem.js';
export type { ProblemCode } from '../api/problems.js';
export {
  HttpResponse,
  joinBody,
  jsonResponse,
  JSON_CONTENT_TYPE,
  lengthOf,
  ResumableResponse,
} from './responses/http-response.js';
export type { BodyText, BodyWriter, HeaderList } from './responses/http-response.js';
export type { Socket } from './connections/kernel-sockets.js';
export { ResponseBuffer } from './connections/response-buffer.js';
export { copyIfCapacity, joinIfCapacity, reserveCapacity, withCapacity } from './responses/backpressure.js';
export { problemResponse } from './responses/problem-response.js';
export { expectedProblem } from './responses/problem.filter.js';
export { HttpProblem } from './responses/problem.js';
export type { HttpAdapter } from './http-adapter.js';
export * from './openapi/api-docs.js';
export { schemaRef } from './openapi/named-schemas.js';
export { problemSchema, violationSchema } from './openapi/problem.dto.js';
export { HttpCaller, ParsedRequest } from './requests/api-request.js';
export type { ApiRequest } from './requests/api-request.js';
export { readJsonBody } from './requests/json-body.js';
export { LeaderRouting } from './requests/leader-routing.js';
export { QueryParameter } from './requests/query-parameter.decorator.js';
export type { QueryParameters } from './requests/query-parameters.js';
export { isWrite } from './hooks/request-headers.js';
export type { RequestHook } from './hooks/request-headers.js';
export { clientLimitOf, RoutePolicy } from './requests/route-policy.decorator.js';
export type { RouteLimit } from './requests/route-policy.decorator.js';
export { TrustedProxies } from './requests/trusted-proxies.js';
