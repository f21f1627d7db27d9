/** What the routes import from the rest of http/. */
export { Problem } from '../services/context/problem.js';
export type { ProblemCode } from '../shared/protocol/problems.js';
export {
  HttpResponse,
  joinBody,
  jsonResponse,
  JSON_CONTENT_TYPE,
  lengthOf,
  ResumableResponse,
} from './responses/http-response.js';
export type { BodyText, BodyWriter, HeaderList } from './responses/http-response.js';
export { SMALL_BODY_BYTES } from '../shared/io/byte-budget.js';
export { Connection } from './connections/connection.js';
export type { ResponseBuffer } from './connections/response-buffer.js';
export { copyIfCapacity, joinIfCapacity, reserveCapacity, withCapacity } from './responses/backpressure.js';
export { expectedProblem } from './responses/problem.filter.js';
export { HttpProblem } from './responses/problem.js';
export * from './openapi/api-docs.js';
export * from './openapi/api-problems.js';
export { schemaRef } from './openapi/named-schemas.js';
export { problemSchema, violationSchema } from './openapi/problem.dto.js';
export { ParsedRequest } from './requests/api-request.js';
export type { ApiRequest } from './requests/api-request.js';
export { credentialsOf, sessionCookie } from './requests/credentials.js';
export { JsonBody, readJsonBody } from './requests/json-body.decorator.js';
export { LeaderRouting } from './requests/leader-routing.js';
export { QueryParameter } from './requests/query-parameter.decorator.js';
export type { QueryParameters } from './requests/query-parameters.js';
export { RoutePolicy } from './requests/route-policy.decorator.js';
