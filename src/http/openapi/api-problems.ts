import { applyDecorators } from '@nestjs/common';
import { ApiResponse } from '@nestjs/swagger';
import { problemKinds } from '../../shared/protocol/problem-kinds.js';
import type { ProblemCode } from '../../shared/protocol/problems.js';
import { headersOf, requestIdHeader } from './api-docs.js';
import type { ResponseHeaders } from './api-docs.js';
import { schemaRef } from './named-schemas.js';
import { problemSchema } from './problem.dto.js';

/** Errors of every route that reads a JSON body. */
export const bodyProblems: readonly ProblemCode[] = [
  'INVALID_JSON',
  'BODY_TOO_LARGE',
  'UNSUPPORTED_MEDIA_TYPE',
  'REQUEST_TIMEOUT',
];

/** Errors of every route that needs a leader. */
export const waitingProblems: readonly ProblemCode[] = [
  'STARTING',
  'NO_LEADER',
  'NO_MEMBER',
  'SHUTTING_DOWN',
  'OVERLOADED',
];

/** Of every request that changes a lease or a lock. */
export const leaseWriteProblems: readonly ProblemCode[] = [
  ...waitingProblems,
  'CROSS_SITE',
  'OUTCOME_UNKNOWN',
  'STORAGE_FULL',
  'IDEMPOTENCY_KEY_REUSED',
  'EXPIRY_REJECTED',
];

const retryAfterHeader = headersOf({ 'Retry-After': 'Seconds to wait before retrying.' });

/** Errors of every route that can need a token. Verifying an unknown token needs the leader, or its issuer. */
const authProblems: readonly ProblemCode[] = [
  'UNAUTHENTICATED',
  'FORBIDDEN',
  'TOO_MANY_REQUESTS',
  ...waitingProblems,
  'NOT_READY',
];

/** Errors of every route. */
const protocolProblems: readonly ProblemCode[] = [
  'INVALID_PARAMETER',
  'BAD_REQUEST',
  'METHOD_NOT_ALLOWED',
  'REQUEST_TIMEOUT',
  'BODY_TOO_LARGE',
  'UNSUPPORTED_MEDIA_TYPE',
  'EXPECTATION_FAILED',
  'MISDIRECTED',
  'HEADERS_TOO_LARGE',
  'INTERNAL',
];

/** Errors that say nothing about the operation, and that a caller therefore handles in one place. */
const generalProblems: readonly ProblemCode[] = [...protocolProblems, ...authProblems, 'CROSS_SITE'];

type HeadersByCode = Readonly<Partial<Record<ProblemCode, ResponseHeaders>>>;

/**
 * Documents the errors of a route. A status gets a response of its own if one of its errors is specific to the route.
 * The others share the response `default`.
 *
 * @param codes - Those of this route besides those of every route.
 * @param headers - Further headers by code.
 */
export function ApiProblems(codes: readonly ProblemCode[], headers: HeadersByCode = {}): MethodDecorator {
  return ApiPublicProblems([...codes, ...authProblems], headers);
}

/** As {@link ApiProblems}, for a route that never needs a token. */
export function ApiPublicProblems(codes: readonly ProblemCode[], headers: HeadersByCode = {}): MethodDecorator {
  const all = [...new Set([...codes, ...protocolProblems])].sort((left, right) => statusOf(left) - statusOf(right));
  // Linters of OpenAPI documents require one 4xx response.
  const listed = new Set([400, ...codes.filter((code) => !generalProblems.includes(code)).map(statusOf)]);
  const responseOf = (code: ProblemCode): number | 'default' =>
    listed.has(statusOf(code)) ? statusOf(code) : 'default';
  return applyDecorators(
    ...[...new Set(all.map(responseOf))].map((status) =>
      ApiProblemResponse(
        status,
        all.filter((code) => responseOf(code) === status),
        headers,
      ),
    ),
  );
}

function statusOf(code: ProblemCode): number {
  return problemKinds[code].status;
}

/** The description names each code in backticks, which the contract test relies on. */
function ApiProblemResponse(
  status: number | 'default',
  codes: readonly ProblemCode[],
  headers: HeadersByCode,
): MethodDecorator {
  const description =
    status === 'default'
      ? `General errors: ${codes.map((code) => `${statusOf(code)} \`${code}\``).join(', ')}`
      : codes.map((code) => `\`${code}\`: ${problemKinds[code].title}`).join('. ');
  const hasRetryAfter = codes.some((code) => problemKinds[code].retryAfter !== undefined);
  return ApiResponse({
    status,
    description,
    headers: Object.assign(
      { ...requestIdHeader, ...(hasRetryAfter && retryAfterHeader) },
      ...codes.map((code) => headers[code]),
    ) as ResponseHeaders,
    content: { 'application/problem+json': { schema: schemaRef(problemSchema) } },
  });
}
