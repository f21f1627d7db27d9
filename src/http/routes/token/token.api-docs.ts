import { applyDecorators } from '@nestjs/common';
import { ApiBody, ApiOperation, ApiParam, ApiResponse } from '@nestjs/swagger';
import type { z } from 'zod';
import {
  ApiIdempotency,
  ApiJsonResponse,
  ApiPublicProblems,
  ApiProblems,
  ApiReadLevel,
  ApiTimeout,
  bodyProblems,
  requestIdHeader,
  schemaRef,
  waitingProblems,
} from '../../index.js';
import type { ProblemCode } from '../../index.js';

const changeProblems: readonly ProblemCode[] = [
  ...waitingProblems,
  'CROSS_SITE',
  'OUTCOME_UNKNOWN',
  'STORAGE_FULL',
  'NO_ROOT_TOKEN',
  'IDEMPOTENCY_KEY_REUSED',
  'EXPIRY_REJECTED',
];

interface RouteText {
  readonly summary: string;
  readonly description?: string;
  /** What a 200 has in its body. */
  readonly response: z.ZodType;
}

/** A request that changes tokens or rights. @param body - Missing: it has none. */
export function ApiAuthChange(
  { response, problems = [], ...text }: RouteText & { readonly problems?: readonly ProblemCode[] },
  body?: z.ZodType,
): MethodDecorator {
  const ofBody = body === undefined ? [] : [ApiBody({ required: true, schema: schemaRef(body) })];
  return applyDecorators(
    ApiOperation(text),
    ...ofBody,
    ApiTimeout(),
    ApiIdempotency('A retry with the same key is applied once and gets the same response. Use a random key.'),
    ApiJsonResponse('Done.', response),
    ApiProblems([...changeProblems, 'NOT_FOUND', ...problems, ...(body === undefined ? [] : bodyProblems)]),
  );
}

/** A request that shows tokens or rights. */
export function ApiAuthView({ response, ...text }: RouteText, hasLevel = false): MethodDecorator {
  return applyDecorators(
    ApiOperation(text),
    ...(hasLevel ? [ApiReadLevel()] : []),
    ApiJsonResponse('The current state.', response),
    ApiProblems(hasLevel ? [...waitingProblems, 'INVALID_LEVEL', 'TIMEOUT'] : []),
  );
}

/** A request about the cookie of a browser. */
export function ApiSession(summary: string, description: string, { isPublic = false } = {}): MethodDecorator {
  return applyDecorators(
    ApiOperation({ summary, description }),
    ApiResponse({ status: 204, description: 'Done.', headers: requestIdHeader }),
    isPublic ? ApiPublicProblems(['CROSS_SITE', 'OVERLOADED', 'SHUTTING_DOWN']) : ApiProblems(['CROSS_SITE']),
  );
}

/** `{id}` of a token. */
export function ApiTokenId(): MethodDecorator {
  return ApiParam({
    name: 'id',
    description: 'The token ID: the part before the dot.',
    schema: { type: 'string', example: '3f9a1c0b7d2e' },
  });
}
