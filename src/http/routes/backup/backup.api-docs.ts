import { applyDecorators } from '@nestjs/common';
import { ApiBody, ApiConsumes, ApiOperation, ApiProduces, ApiResponse } from '@nestjs/swagger';
import { z } from 'zod';
import { revisionBump, revisionBumpMax } from '../../../shared/rules/revision-bump.js';
import {
  ApiIdempotency,
  ApiJsonResponse,
  ApiOption,
  ApiOptionalHeader,
  ApiProblems,
  ApiRedirect,
  ApiTimeout,
  headersOf,
  requestIdHeader,
  schemaRef,
  waitingProblems,
} from '../../index.js';

const backupSchema = z.string().meta({ id: 'BackupFile', format: 'binary' });

const restoredSchema = z
  .object({
    revision: z
      .int()
      .meta({ description: 'The new revision of the store and of every restored key, higher than any before.' }),
    keys: z.int().meta({ description: 'Number of keys restored.' }),
    leftOut: z.int().meta({
      description:
        'Number of keys skipped because they had a lease, or their TTL has expired or is unknown. A retry counts them again.',
    }),
  })
  .meta({ id: 'RestoreResult' });

/** `GET /backup`. */
export function ApiBackup(): MethodDecorator {
  return applyDecorators(
    ApiOperation({
      summary: 'Back up all keys',
      description:
        'Streams all keys at one revision without blocking writes. The file ends with a SHA-256 checksum, so a restore detects truncation.',
    }),
    ApiProduces('application/octet-stream'),
    ApiOption('level', 'Read consistency, as for keys. `stale` works without a leader.', {
      type: 'string',
      enum: ['stale', 'default', 'consistent'],
      default: 'consistent',
    }),
    ApiOption(
      'tokens',
      'Include the tokens except the root token. Their digests give read access, so encrypt the file.',
      {
        type: 'boolean',
        default: false,
      },
    ),
    ApiOptionalHeader(
      'Raftdb-Allow',
      '`plain`: back up an encrypted store, although the file is not encrypted. `tokens=true` implies it.',
      { type: 'string', enum: ['plain'] },
    ),
    ApiTimeout(),
    ApiRedirect(),
    ApiResponse({
      status: 200,
      description: 'The backup.',
      headers: {
        ...requestIdHeader,
        ...headersOf({
          'Raftdb-Consistency': 'Consistency level of the read.',
          'Raftdb-Revision': 'Revision of the backup.',
          'Raftdb-Served-By': 'ID of the node that served the request.',
          'Raftdb-Cluster-Id': 'ID of the cluster.',
        }),
      },
      content: { 'application/octet-stream': { schema: schemaRef(backupSchema) } },
    }),
    ApiProblems([...waitingProblems, 'INVALID_LEVEL', 'CONFLICT']),
  );
}

/** `POST /restore`. */
export function ApiRestore(): MethodDecorator {
  return applyDecorators(
    ApiOperation({
      summary: 'Restore a backup, replacing all keys',
      description:
        'Stages the backup through the log and activates it atomically. Until then, clients read and write the existing keys. A corrupt backup is rejected and changes nothing. All restored keys get the new store revision, which is at least `bump-revision` above that of the store and of the backup. A key with a TTL gets the time that it had left, less the age of the backup. Tokens stay as they are. A restore only has to begin before its expiry. It can then finish for as long as it never stalls for ten minutes and no other restore begins.',
    }),
    ApiConsumes('application/octet-stream'),
    ApiBody({
      required: true,
      schema: schemaRef(backupSchema),
      description: 'A file from `GET /backup`, of any size.',
    }),
    ApiOption(
      'bump-revision',
      'With the default or more, the revision also rises to 100 times the Unix time in milliseconds, so that it exceeds those of a lost cluster.',
      {
        type: 'integer',
        minimum: 1,
        maximum: revisionBumpMax,
        default: revisionBump,
      },
    ),
    ApiOptionalHeader(
      'Raftdb-Allow',
      '`open`: restore the backup of a cluster that required tokens into one that does not.',
      { type: 'string', enum: ['open'] },
    ),
    ApiIdempotency('A retry with the same key and backup is applied once.'),
    ApiJsonResponse('Restored.', restoredSchema),
    ApiProblems([
      ...waitingProblems,
      'INVALID_BACKUP',
      'CONFLICT',
      'VALUE_TOO_LARGE',
      'CROSS_SITE',
      'REQUEST_TIMEOUT',
      'UNSUPPORTED_MEDIA_TYPE',
      'RESTORE_SUPERSEDED',
      'IDEMPOTENCY_KEY_REUSED',
      'EXPIRY_REJECTED',
      'OUTCOME_UNKNOWN',
      'STORAGE_FULL',
    ]),
  );
}
