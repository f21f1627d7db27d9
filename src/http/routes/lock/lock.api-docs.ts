import { applyDecorators } from '@nestjs/common';
import { ApiBody, ApiOperation, ApiParam, ApiResponse } from '@nestjs/swagger';
import { z } from 'zod';
import {
  ApiOption,
  ApiOptionalHeader,
  ApiIdempotency,
  ApiProblems,
  ApiReadLevel,
  ApiTimeout,
  bodyProblems,
  jsonSchema,
  leaseWriteProblems,
  requestIdHeader,
  waitingProblems,
} from '../../index.js';
import type { ProblemCode } from '../../index.js';

/** What lock-body.ts reads. */
const lockBodySchema = z
  .strictObject({
    ttl: z
      .string()
      .optional()
      .meta({ description: 'The lock is lost this long after the last keepalive of its lease.' }),
    lease: z.string().optional().meta({ description: 'Takes the lock with this lease instead of a new one.' }),
    value: z.unknown().optional().meta({ description: 'For whoever asks who holds the lock.' }),
  })
  .meta({ examples: [{ ttl: '30s', value: 'host-7' }] });

const name = z.string();
const fence = z
  .number()
  .int()
  .meta({ description: 'Grows with each holder. Send it with every write under the lock.' });
const lockedSchema = z
  .object({
    name,
    fence,
    lease: z.string().meta({ description: 'Keep it alive, or the lock is lost.' }),
    ttlMs: z
      .number()
      .int()
      .meta({ description: 'Time of the lease. Count it from the sending of the request plus waitedMs.' }),
    waitedMs: z.number().int(),
  })
  .meta({ examples: [{ name: 'jobs/nightly', fence: 57, lease: '04f1c09a77b3e2', ttlMs: 30_000, waitedMs: 3 }] });
const holderSchema = z.object({ name, fence, value: z.unknown() });

const problems: readonly ProblemCode[] = [...waitingProblems, 'UPGRADE_PENDING', 'INVALID_KEY'];
const writeProblems: readonly ProblemCode[] = [...leaseWriteProblems, 'INVALID_KEY', 'LOCK_LOST'];

/** `POST /lock/{path}`. */
export function ApiAcquireLock(): MethodDecorator {
  return applyDecorators(
    ApiOperation({
      summary: 'Take a lock',
      description: 'Who asks first gets it first. The same lease gets the same lock again.',
    }),
    ApiLockName(),
    ApiBody({ required: true, schema: jsonSchema(lockBodySchema, 'input') }),
    ApiOption('wait', 'How long to wait for the lock, besides `timeout`. Default: not at all.', {
      type: 'string',
      pattern: '^\\d{1,6}(ms|s|m)$',
    }),
    ApiIdempotency('the same request with the same key goes on with the same lease, and keeps its place.'),
    ApiOptionalHeader(
      'Raftdb-Last-Attempt',
      'Cancels the request with this `Idempotency-Key`, unless the response is the lock. Not with `wait`.',
      { type: 'string', enum: ['true', 'false'] },
    ),
    ApiTimeout(),
    ApiResponse({ status: 200, description: 'The lock.', headers: requestIdHeader, standardSchema: lockedSchema }),
    ApiProblems([...writeProblems, ...bodyProblems, 'LOCKED', 'LEASE_NOT_FOUND']),
  );
}

/** `GET /lock/{path}`. */
export function ApiShowLock(): MethodDecorator {
  return applyDecorators(
    ApiOperation({ summary: 'Show who holds a lock' }),
    ApiLockName(),
    ApiReadLevel(),
    ApiResponse({ status: 200, description: 'The holder.', headers: requestIdHeader, standardSchema: holderSchema }),
    ApiProblems([...problems, 'INVALID_LEVEL', 'TIMEOUT', 'NOT_LOCKED']),
  );
}

/** `DELETE /lock/{path}`. */
export function ApiReleaseLock(): MethodDecorator {
  return applyDecorators(
    ApiOperation({ summary: 'Give a lock back', description: 'The next request that waits gets it.' }),
    ApiLockName(),
    ApiOption('fence', 'The fence that came with the lock. Required.', { type: 'integer', minimum: 1 }),
    ApiTimeout(),
    ApiResponse({
      status: 200,
      description: 'Done.',
      headers: requestIdHeader,
      standardSchema: z.object({ revision: z.number().int() }),
    }),
    ApiProblems([...writeProblems, 'TIMEOUT']),
  );
}

function ApiLockName(): MethodDecorator {
  return ApiParam({
    name: 'path',
    description: 'The name of the lock, by the rules of a key.',
    schema: { type: 'string', minLength: 1 },
    example: 'jobs/nightly',
  });
}
