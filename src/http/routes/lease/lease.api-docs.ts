import { applyDecorators } from '@nestjs/common';
import { ApiBody, ApiOperation, ApiParam, ApiResponse } from '@nestjs/swagger';
import { z } from 'zod';
import {
  ApiIdempotency,
  ApiOption,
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
import { leaseBodySchema } from './lease.dto.js';

const lease = z.string().meta({ description: 'Hexadecimal digits.' });
const ttlMs = z.number().int().meta({ description: 'Its whole time. Count it from the sending of the request.' });
const grantedSchema = z.object({ lease, ttlMs }).meta({ examples: [{ lease: '04f1c09a77b3e2', ttlMs: 30_000 }] });
const shownSchema = z.object({ lease, ttlMs, remainingMs: z.number().int() });
const listSchema = z.object({
  leases: z.array(shownSchema),
  next: z.string().nullable().meta({ description: 'The `after` of the next page; null if there is none.' }),
});
const revokedSchema = z.object({ revision: z.number().int(), deleted: z.number().int() });

const problems: readonly ProblemCode[] = [...waitingProblems, 'UPGRADE_PENDING'];

/** `POST /lease`. */
export function ApiGrantLease(): MethodDecorator {
  return applyDecorators(
    ApiOperation({
      summary: 'Get a lease',
      description: 'Keys that are written with it go when it ends, unless it is kept alive.',
    }),
    ApiBody({ required: true, schema: jsonSchema(leaseBodySchema, 'input') }),
    ApiIdempotency('the same request with the same key gets the same lease, for as long as it lasts.'),
    ApiTimeout(),
    ApiResponse({ status: 200, description: 'The lease.', headers: requestIdHeader, standardSchema: grantedSchema }),
    ApiProblems([...leaseWriteProblems, ...bodyProblems, 'LEASE_NOT_FOUND']),
  );
}

/** `POST /lease/{id}/keepalive`. */
export function ApiKeepAlive(): MethodDecorator {
  return applyDecorators(
    ApiOperation({ summary: 'Keep a lease alive', description: 'Its whole time begins again.' }),
    ApiLeaseId(),
    ApiTimeout(),
    ApiResponse({ status: 200, description: 'The lease.', headers: requestIdHeader, standardSchema: grantedSchema }),
    ApiProblems([...leaseWriteProblems, 'LEASE_NOT_FOUND']),
  );
}

/** `GET /lease/{id}`. */
export function ApiShowLease(): MethodDecorator {
  return applyDecorators(
    ApiOperation({ summary: 'Show a lease and its keys' }),
    ApiLeaseId(),
    ApiReadLevel(),
    ApiResponse({
      status: 200,
      description: 'The lease.',
      headers: requestIdHeader,
      standardSchema: shownSchema.extend({ keys: z.array(z.string()) }),
    }),
    ApiProblems([...problems, 'INVALID_LEVEL', 'TIMEOUT', 'LEASE_NOT_FOUND']),
  );
}

/** `GET /lease`. */
export function ApiListLeases(): MethodDecorator {
  return applyDecorators(
    ApiOperation({ summary: 'List leases' }),
    ApiOption('after', 'Begins after this lease.', { type: 'string' }),
    ApiReadLevel(),
    ApiResponse({
      status: 200,
      description: 'A page of leases.',
      headers: requestIdHeader,
      standardSchema: listSchema,
    }),
    ApiProblems([...problems, 'INVALID_LEVEL', 'TIMEOUT']),
  );
}

/** `DELETE /lease/{id}`. */
export function ApiRevokeLease(): MethodDecorator {
  return applyDecorators(
    ApiOperation({ summary: 'End a lease', description: 'Its keys go in one revision.' }),
    ApiLeaseId(),
    ApiTimeout(),
    ApiResponse({ status: 200, description: 'Done.', headers: requestIdHeader, standardSchema: revokedSchema }),
    ApiProblems([...leaseWriteProblems, 'LEASE_NOT_FOUND']),
  );
}

function ApiLeaseId(): MethodDecorator {
  return ApiParam({ name: 'id', description: 'The lease.', schema: { type: 'string', pattern: '^[0-9a-f]{1,14}$' } });
}
