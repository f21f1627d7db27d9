import { applyDecorators } from '@nestjs/common';
import { ApiHeader, ApiQuery, ApiResponse } from '@nestjs/swagger';
import type { ProblemCode } from '../../api/problems.js';
import { problemKinds } from '../answers/problem.js';
import { TIMEOUT_MS_MAX } from '../requests/query-parameters.js';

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
  'UPGRADE_PENDING',
  'CROSS_SITE',
  'OUTCOME_UNKNOWN',
  'STORAGE_FULL',
  'IDEMPOTENCY_KEY_REUSED',
];

type ResponseHeaders = Record<string, { description: string; schema: { type: 'string' | 'integer' } }>;

type HeadersByCode = Readonly<Partial<Record<ProblemCode, ResponseHeaders>>>;

/** Describes headers of an answer by name. */
export function headersOf(descriptions: Readonly<Record<string, string>>): ResponseHeaders {
  const described = Object.entries(descriptions).map(
    ([name, description]) => [name, { description, schema: { type: 'string' as const } }] as const,
  );
  return Object.fromEntries(described);
}

export const requestIdHeader = headersOf({
  'X-Request-Id': 'Identifies the request in the log. Repeats the X-Request-Id of the request if that is valid.',
});

const retryAfterHeader = headersOf({ 'Retry-After': 'Seconds to wait before the next try.' });

/** Errors of every route that needs a token once tokens are required. */
const rightsProblems: readonly ProblemCode[] = ['UNAUTHENTICATED', 'FORBIDDEN', 'TOO_MANY_REQUESTS'];

/**
 * Documents the errors of a route, grouped by status.
 *
 * @param codes - Those of this route besides those of every route.
 * @param headers - Further headers by code.
 */
export function ApiProblems(codes: readonly ProblemCode[], headers: HeadersByCode = {}): MethodDecorator {
  return ApiOpenProblems([...codes, ...rightsProblems], headers);
}

/** As {@link ApiProblems}, for a route that never needs a token. */
export function ApiOpenProblems(codes: readonly ProblemCode[], headers: HeadersByCode = {}): MethodDecorator {
  const all: readonly ProblemCode[] = [...codes, 'INVALID_PARAMETER', 'INTERNAL'];
  const statuses = [...new Set(all.map((code) => problemKinds[code].status))].sort((a, b) => a - b);
  return applyDecorators(
    ...statuses.map((status) => {
      const ofStatus = all.filter((code) => problemKinds[code].status === status);
      return ApiResponse({
        status,
        description: ofStatus.map((code) => `\`${code}\`: ${problemKinds[code].title}`).join('. '),
        headers: Object.assign(
          {},
          requestIdHeader,
          ...ofStatus.map((code) => problemHeaders(code, headers[code])),
        ) as ResponseHeaders,
        content: {
          'application/problem+json': {
            schema: { $ref: '#/components/schemas/Problem' },
            examples: Object.fromEntries(ofStatus.map((code) => [code, { $ref: `#/components/examples/${code}` }])),
          },
        },
      });
    }),
  );
}

type Schema = NonNullable<Parameters<typeof ApiHeader>[0]['schema']>;

/** An optional query parameter, by default a boolean. */
export function ApiOption(name: string, description: string, schema: Schema = { type: 'boolean' }): MethodDecorator {
  return ApiQuery({ name, required: false, description, schema });
}

/** An optional header, by default any text. */
export function ApiOptionalHeader(
  name: string,
  description: string,
  schema: Schema = { type: 'string' },
): MethodDecorator & ClassDecorator {
  return ApiHeader({ name, required: false, description, schema });
}

/** `Idempotency-Key` and how long its answer is remembered. @param promise - What a repetition with the same key gets. */
export function ApiIdempotency(promise: string): MethodDecorator {
  return applyDecorators(
    ApiOptionalHeader('Idempotency-Key', `1 to 255 visible ASCII characters: ${promise}`, {
      type: 'string',
      minLength: 1,
      maxLength: 255,
    }),
    ApiOptionalHeader(
      'Idempotency-Retention',
      'How long the answer is remembered, such as `30s`: not longer than the setting idempotencyRetentionMs, which is the default.',
      { type: 'string', pattern: '^\\d{1,9}(ms|s|m|h|d)$' },
    ),
  );
}

/** `timeout`, for routes that wait for other members. */
export function ApiTimeout(): MethodDecorator {
  const description = `How long the node may wait for others: \`500ms\`, \`2s\`, \`1m\` or milliseconds, up to ${TIMEOUT_MS_MAX / 60_000}m. Default: the setting requestTimeoutMs.`;
  return ApiOption('timeout', description, { type: 'string', pattern: '^\\d{1,6}(ms|s|m)?$' });
}

/** How fresh a read is, and how long it may wait for that. */
export function ApiReadLevel(): MethodDecorator {
  return applyDecorators(
    ApiOption(
      'level',
      '`stale`: some state of this node. `default`: the state of the leader, without asking a quorum. `consistent`: linearizable. Upper and lower case are the same.',
      { type: 'string', enum: ['stale', 'default', 'consistent'], default: 'default' },
    ),
    ApiOption('min-revision', 'Waits until this node has applied the revision; 504 `TIMEOUT` if that takes too long.', {
      type: 'integer',
      minimum: 0,
    }),
    ApiTimeout(),
  );
}

/** `redirect` and its answer. */
export function ApiRedirect(): MethodDecorator {
  return applyDecorators(
    ApiOption(
      'redirect',
      'Whether a node that does not lead redirects the client to the leader instead of forwarding the request. Default: the setting routing.',
    ),
    ApiResponse({
      status: 307,
      description: 'Ask the leader. Only with redirect, from a node that knows another node as the leader.',
      headers: {
        ...requestIdHeader,
        ...headersOf({
          Location: 'The same path and query at the leader.',
          'Raftdb-Known-Leader': 'Id of the leader.',
        }),
      },
    }),
  );
}

/** `X-Request-Id` of the request. */
export function ApiRequestId(): MethodDecorator & ClassDecorator {
  return ApiOptionalHeader(
    'X-Request-Id',
    'Identifies the request: 1 to 128 visible ASCII characters; anything else is replaced.',
  );
}

function problemHeaders(code: ProblemCode, more: ResponseHeaders | undefined): ResponseHeaders {
  return { ...(problemKinds[code].retryAfter === undefined ? {} : retryAfterHeader), ...more };
}
