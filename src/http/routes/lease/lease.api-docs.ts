import { applyDecorators } from '@nestjs/common';
import { ApiBody, ApiOperation, ApiParam } from '@nestjs/swagger';
import { LEASES_PER_PAGE_MAX } from '../../../services/lease/lease.service.js';
import {
  ApiIdempotency,
  ApiJsonResponse,
  ApiOption,
  ApiProblems,
  ApiReadLevel,
  ApiTimeout,
  bodyProblems,
  leaseWriteProblems,
  schemaRef,
  waitingProblems,
} from '../../index.js';
import { deletedSchema } from '../shared/common.dto.js';
import { leaseBodySchema, leaseDetailsSchema, leasePageSchema, leaseSchema } from './lease.dto.js';

/** `POST /lease`. */
export function ApiGrantLease(): MethodDecorator {
  return applyDecorators(
    ApiOperation({
      summary: 'Grant a lease',
      description: 'The lease expires unless it is kept alive. Keys attached to it are then deleted.',
    }),
    ApiBody({ required: true, schema: schemaRef(leaseBodySchema) }),
    ApiIdempotency('A retry with the same key returns the same lease until it expires.'),
    ApiTimeout(),
    ApiJsonResponse('The lease.', leaseSchema),
    ApiProblems([...leaseWriteProblems, ...bodyProblems, 'LEASE_NOT_FOUND']),
  );
}

/** `POST /lease/{id}/keepalive`. */
export function ApiKeepAlive(): MethodDecorator {
  return applyDecorators(
    ApiOperation({ summary: 'Keep a lease alive', description: 'Resets the time to live.' }),
    ApiLeaseId(),
    ApiTimeout(),
    ApiJsonResponse('The lease.', leaseSchema),
    ApiProblems([...leaseWriteProblems, 'LEASE_NOT_FOUND']),
  );
}

/** `GET /lease/{id}`. */
export function ApiShowLease(): MethodDecorator {
  return applyDecorators(
    ApiOperation({ summary: 'Show a lease and its keys' }),
    ApiLeaseId(),
    ApiReadLevel(),
    ApiJsonResponse('The lease.', leaseDetailsSchema),
    ApiProblems([...waitingProblems, 'INVALID_LEVEL', 'TIMEOUT', 'LEASE_NOT_FOUND']),
  );
}

/** `GET /lease`. */
export function ApiListLeases(): MethodDecorator {
  return applyDecorators(
    ApiOperation({ summary: 'List leases', description: 'Needs an admin.' }),
    ApiOption('limit', `Maximum number of leases per page. Default: ${LEASES_PER_PAGE_MAX}.`, {
      type: 'integer',
      minimum: 1,
      maximum: LEASES_PER_PAGE_MAX,
    }),
    ApiOption('after', 'Only leases after this ID.', { type: 'string' }),
    ApiReadLevel(),
    ApiJsonResponse('A page of leases.', leasePageSchema),
    ApiProblems([...waitingProblems, 'INVALID_LEVEL', 'TIMEOUT']),
  );
}

/** `DELETE /lease/{id}`. */
export function ApiRevokeLease(): MethodDecorator {
  return applyDecorators(
    ApiOperation({ summary: 'Revoke a lease', description: 'Deletes all its keys in one revision.' }),
    ApiLeaseId(),
    ApiTimeout(),
    ApiIdempotency(),
    ApiJsonResponse('Revoked.', deletedSchema),
    ApiProblems([...leaseWriteProblems, 'LEASE_NOT_FOUND']),
  );
}

function ApiLeaseId(): MethodDecorator {
  return ApiParam({
    name: 'id',
    description: 'The lease ID returned by `POST /lease` or with a lock.',
    schema: { type: 'string', pattern: '^[0-9a-f]{1,14}$', example: '04f1c09a77b3e2' },
  });
}
