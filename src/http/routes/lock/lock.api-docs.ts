import { applyDecorators } from '@nestjs/common';
import { ApiBody, ApiOperation, ApiParam } from '@nestjs/swagger';
import { listedWaitersMax } from '../../../services/lock/lock-list.service.js';
import {
  ApiFenceCluster,
  ApiIdempotency,
  ApiJsonResponse,
  ApiOption,
  ApiOptionalHeader,
  ApiProblems,
  ApiReadLevel,
  ApiTimeout,
  bodyProblems,
  headersOf,
  leaseWriteProblems,
  QueryParameter,
  requestIdHeader,
  revisionParameter,
  schemaRef,
  waitingProblems,
} from '../../index.js';
import type { ProblemCode } from '../../index.js';
import { writtenSchema } from '../shared/common.dto.js';
import { holderSchema } from '../shared/holder.dto.js';
import { lockBodySchema, lockSchema } from './lock.dto.js';

const problems: readonly ProblemCode[] = [...waitingProblems, 'INVALID_KEY'];
const writeProblems: readonly ProblemCode[] = [...leaseWriteProblems, 'INVALID_KEY', 'LOCK_LOST'];

/** `POST /lock/{path}`. */
export function ApiAcquireLock(): MethodDecorator {
  return applyDecorators(
    ApiOperation({
      summary: 'Acquire a lock',
      description:
        "Waiters acquire the lock in order of arrival. A request with the holder's lease returns the same lock. Beyond `client-lock-waits-max`, a new request that would have to wait gets 429. A request that has joined the queue keeps waiting after its `Raftdb-Expiry`.",
    }),
    ApiLockName(),
    ApiBody({ required: true, schema: schemaRef(lockBodySchema) }),
    ApiOption('wait', 'How long to wait for the lock, in addition to `timeout`, such as `20s`. Default: no waiting.', {
      type: 'string',
      pattern: '^\\d{1,6}(ms|s|m)$',
    }),
    ApiIdempotency('A retry with the same key keeps its lease and its position in the queue.'),
    ApiOptionalHeader(
      'Raftdb-Last-Attempt',
      'Cancels the request with this `Idempotency-Key`, unless the response grants the lock. Cannot be combined with `wait`.',
      { type: 'string', enum: ['true', 'false'] },
    ),
    ApiTimeout(),
    ApiJsonResponse('The lock.', lockSchema, {
      ...requestIdHeader,
      ...headersOf({ 'Raftdb-Cluster-Id': 'ID of the cluster in which the fence is valid.' }),
    }),
    ApiProblems([...writeProblems, ...bodyProblems, 'VALUE_TOO_LARGE', 'LOCKED', 'LEASE_NOT_FOUND']),
  );
}

/** `GET /lock/{path}`. */
export function ApiShowLock(): MethodDecorator {
  return applyDecorators(
    ApiOperation({ summary: 'Show who holds a lock' }),
    ApiLockName(),
    ApiOption(
      'waiters',
      `Adds the fields that \`GET /lock\` has for this lock, and its first ${listedWaitersMax} waiters as \`queue\`.`,
      { type: 'boolean' },
    ),
    ApiReadLevel(),
    ApiJsonResponse('The holder.', holderSchema),
    ApiProblems([...problems, 'INVALID_LEVEL', 'TIMEOUT', 'NOT_LOCKED']),
  );
}

/** `DELETE /lock/{path}`. */
export function ApiReleaseLock(): MethodDecorator {
  return applyDecorators(
    ApiOperation({
      summary: 'Release a lock',
      description:
        'The next waiter acquires it. If the lock was acquired with a `ttl`, this revokes its lease and deletes the keys of that lease, so it needs write permission for them. Releasing a second lock that was acquired with that lease leaves the lease and the first lock in place.',
    }),
    ApiLockName(),
    QueryParameter({
      name: 'fence',
      required: true,
      description: 'The fencing token returned when the lock was acquired.',
      schema: { ...revisionParameter, minimum: 1, example: 57 },
    }),
    ApiFenceCluster(),
    ApiIdempotency(),
    ApiTimeout(),
    ApiJsonResponse('Released.', writtenSchema),
    ApiProblems([...writeProblems, 'TIMEOUT']),
  );
}

function ApiLockName(): MethodDecorator {
  return ApiParam({
    name: 'path',
    description: 'The lock name. The rules for keys apply.',
    schema: { type: 'string', minLength: 1, example: 'locks/report' },
  });
}
