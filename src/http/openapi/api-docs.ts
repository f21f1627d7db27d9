import { applyDecorators } from '@nestjs/common';
import { ApiHeader, ApiResponse } from '@nestjs/swagger';
import type { z } from 'zod';
import { TIMEOUT_MS_MAX } from '../../shared/lib/duration.js';
import { QueryParameter } from '../requests/query-parameter.decorator.js';
import type { ParameterSchema } from '../requests/query-parameter.decorator.js';
import { schemaRef } from './named-schemas.js';

export type ResponseHeaders = Record<string, { description: string; schema: { type: 'string' | 'integer' } }>;

/** Describes headers of an answer by name. */
export function headersOf(descriptions: Readonly<Record<string, string>>): ResponseHeaders {
  const described = Object.entries(descriptions).map(
    ([name, description]) => [name, { description, schema: { type: 'string' as const } }] as const,
  );
  return Object.fromEntries(described);
}

export const requestIdHeader = headersOf({
  'X-Request-Id': "Identifies the request in the log. Echoes the request's `X-Request-Id` if it is valid.",
});

/** The 200 response of a route. */
export function ApiJsonResponse(
  description: string,
  schema: z.ZodType,
  headers: ResponseHeaders = requestIdHeader,
): MethodDecorator {
  return ApiResponse({ status: 200, description, headers, schema: schemaRef(schema) });
}

/** A revision or a fencing token as a parameter. */
export const revisionParameter = { type: 'integer', minimum: 0 } as const;

/** An optional query parameter, by default a boolean. */
export function ApiOption(
  name: string,
  description: string,
  schema: ParameterSchema = { type: 'boolean' },
): MethodDecorator {
  return QueryParameter({ name, required: false, description, schema });
}

/** An optional header, by default any text. */
export function ApiOptionalHeader(
  name: string,
  description: string,
  schema: ParameterSchema = { type: 'string' },
): MethodDecorator & ClassDecorator {
  return ApiHeader({ name, required: false, description, schema });
}

/** `Idempotency-Key` and how long its answer is remembered. @param promise - What a repetition with the same key gets. */
export function ApiIdempotency(
  promise = 'A retry with the same key is applied once and gets the original response, on any node.',
): MethodDecorator {
  const duration: ParameterSchema = { type: 'string', pattern: '^\\d{1,9}(ms|s|m|h|d)$' };
  return applyDecorators(
    ApiOptionalHeader('Idempotency-Key', `1 to 255 visible ASCII characters. ${promise}`, {
      type: 'string',
      minLength: 1,
      maxLength: 255,
    }),
    ApiOptionalHeader(
      'Idempotency-Retention',
      'How long the response is kept for retries, such as `30s`. The `idempotency-retention-ms` setting is the default and the maximum.',
      duration,
    ),
    ApiOptionalHeader(
      'Idempotency-Age',
      'For a retry: the time since the first attempt, such as `90s`. If its result may have expired, the response is 504 and the write is not repeated. The `timeout` of such a request is at most 20 seconds.',
      duration,
    ),
    ApiExpiry(),
  );
}

/** `Raftdb-Expiry`. The route must also list `EXPIRY_REJECTED`. */
export function ApiExpiry(): MethodDecorator {
  return ApiOptionalHeader(
    'Raftdb-Expiry',
    '`TIME@SCOPE`: the log time in milliseconds from which the request no longer takes effect. Send the same value with every attempt. Send `0` to get `logTimeMs` and `scope` in a 409 `EXPIRY_REJECTED`.',
  );
}

/** `Raftdb-Cluster-Id`, for requests with a fence. */
export function ApiFenceCluster(): MethodDecorator {
  return ApiOptionalHeader(
    'Raftdb-Cluster-Id',
    'The header of the response that granted the lock. Another cluster, which issues the same fences, then returns 412 `LOCK_LOST`.',
  );
}

/** `timeout`, for routes that wait for other members. */
export function ApiTimeout(): MethodDecorator {
  const description = `How long the node may wait for other nodes: \`500ms\`, \`2s\`, \`1m\` or milliseconds, up to ${TIMEOUT_MS_MAX / 60_000}m. Default: the \`request-timeout-ms\` setting.`;
  return ApiOption('timeout', description, { type: 'string', pattern: '^\\d{1,6}(ms|s|m)?$' });
}

/** How fresh a read is, and how long it may wait for that. */
export function ApiReadLevel(): MethodDecorator {
  return applyDecorators(
    ApiOption(
      'level',
      "Read consistency, case-insensitive. `consistent`: linearizable. `default`: the leader's state, without a quorum check. `stale`: this node's local state.",
      { type: 'string', enum: ['stale', 'default', 'consistent'], default: 'consistent' },
    ),
    ApiOption(
      'min-revision',
      'Waits until this node has applied the revision; 504 `TIMEOUT` if that takes too long.',
      revisionParameter,
    ),
    ApiTimeout(),
  );
}

/** `redirect` and its answer. */
export function ApiRedirect(): MethodDecorator {
  return applyDecorators(
    ApiOption(
      'redirect',
      'Makes a follower redirect to the leader instead of forwarding the request. Default: the `routing` setting.',
    ),
    ApiResponse({
      status: 307,
      description: 'Redirect to the leader. Only with `redirect`, from a follower that knows the leader.',
      headers: {
        ...requestIdHeader,
        ...headersOf({
          Location: 'The same path and query on the leader.',
          'Raftdb-Known-Leader': 'ID of the leader.',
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
