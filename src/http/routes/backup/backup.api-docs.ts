import { applyDecorators } from '@nestjs/common';
import { ApiBody, ApiOperation, ApiProduces, ApiResponse } from '@nestjs/swagger';
import { z } from 'zod';
import {
  ApiOption,
  ApiIdempotency,
  ApiProblems,
  ApiRedirect,
  ApiTimeout,
  headersOf,
  requestIdHeader,
  waitingProblems,
} from '../../index.js';

const binary = { type: 'string', format: 'binary' } as const;

const restoredSchema = z.object({
  revision: z.int().meta({ description: 'Of the store and of each restored key: above all that were seen before.' }),
  keys: z.int().meta({ description: 'How many keys there are now.' }),
  leftOut: z.int().meta({ description: 'How many keys of the backup had a lease or a ttl: they are not restored.' }),
});

/** `GET /backup`. */
export function ApiBackup(): MethodDecorator {
  return applyDecorators(
    ApiOperation({
      summary: 'Back up all keys',
      description:
        'All keys at one revision, as a stream, while others write. It ends with a SHA-256 of everything before: a restore refuses a truncated file.',
    }),
    ApiProduces('application/octet-stream'),
    ApiOption('level', 'As of a read of a key. With `stale` it works without a leader.', {
      type: 'string',
      enum: ['stale', 'default', 'consistent'],
      default: 'consistent',
    }),
    ApiTimeout(),
    ApiRedirect(),
    ApiResponse({
      status: 200,
      description: 'The backup.',
      headers: {
        ...requestIdHeader,
        ...headersOf({
          'Raftdb-Consistency': 'The level of the read.',
          'Raftdb-Revision': 'Revision of the store that the backup shows.',
          'Raftdb-Served-By': 'Id of the node that answers.',
          'Raftdb-Cluster-Id': 'Id of the cluster.',
        }),
      },
      content: { 'application/octet-stream': { schema: binary } },
    }),
    ApiProblems([...waitingProblems, 'INVALID_LEVEL']),
  );
}

/** `POST /restore`. */
export function ApiRestore(): MethodDecorator {
  return applyDecorators(
    ApiOperation({
      summary: 'Replace all keys by those of a backup',
      description:
        'The keys of the backup are staged through the log and activated in one step; until then clients read and write the present ones. A damaged backup is refused and changes nothing. All restored keys get the new revision of the store, which goes up by 1,000,000,000 above every one before.',
    }),
    ApiBody({ required: true, schema: binary, description: 'The answer of `GET /backup`, of any length.' }),
    ApiIdempotency('the same backup with the same key is restored once.'),
    ApiResponse({ status: 200, description: 'Restored.', headers: requestIdHeader, standardSchema: restoredSchema }),
    ApiProblems([
      ...waitingProblems,
      'INVALID_BACKUP',
      'UPGRADE_PENDING',
      'VALUE_TOO_LARGE',
      'CROSS_SITE',
      'REQUEST_TIMEOUT',
      'UNSUPPORTED_MEDIA_TYPE',
      'RESTORE_SUPERSEDED',
      'IDEMPOTENCY_KEY_REUSED',
      'OUTCOME_UNKNOWN',
      'STORAGE_FULL',
    ]),
  );
}
