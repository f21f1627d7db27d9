import { applyDecorators } from '@nestjs/common';
import { ApiBody, ApiOperation } from '@nestjs/swagger';
import { z } from 'zod';
import { limitsMax } from '../../../state-machine/index.js';
import {
  ApiIdempotency,
  ApiJsonResponse,
  ApiOption,
  ApiProblems,
  ApiReadLevel,
  ApiTimeout,
  bodyProblems,
  leaseWriteProblems,
  QueryParameter,
  schemaRef,
} from '../../index.js';
import { LIST_LIMIT_DEFAULT, LIST_LIMIT_MAX } from '../shared/read-options.js';

const usage = {
  prefix: z.string(),
  keys: z.int().min(0),
  bytes: z.int().min(0).meta({ description: 'Counted as for the quota.' }),
};

const reportSchema = z
  .object({
    ...usage,
    folders: z.array(z.object(usage).meta({ id: 'FolderUsage' })).meta({ description: 'Largest first.' }),
    folderCount: z.int().min(0).meta({ description: 'The number of folders, including those beyond `limit`.' }),
    partial: z.boolean().meta({ description: 'The token may read only a part of the prefix, and only that counts.' }),
  })
  .meta({ id: 'UsageReport' });

const bound = z.int().min(1, 'must be at least 1, or null for no bound').nullable();

const limit = {
  maxBytes: bound.meta({ description: 'Counted as for the quota. Null: unlimited.', example: 104_857_600 }),
  maxKeys: bound.meta({ description: 'Null: unlimited.', example: 100_000 }),
  managed: z.boolean().meta({ description: 'The Helm chart removes such a limit unless its values list it.' }),
};

export const limitBodySchema = z.strictObject(limit).partial().meta({ id: 'PrefixLimit' });

const statusSchema = z
  .object({ ...usage, ...limit, exceeded: z.boolean().meta({ description: 'The usage is above the limit.' }) })
  .meta({ id: 'LimitStatus' });
const listSchema = z.object({ limits: z.array(statusSchema) }).meta({ id: 'LimitList' });
const deletedSchema = z.object({ deleted: z.int().min(0).max(1) }).meta({ id: 'DeletedLimit' });

/** `GET /usage`. */
export function ApiGetUsage(): MethodDecorator {
  return applyDecorators(
    ApiOperation({
      summary: 'Show the usage of folders',
      description:
        'Counts the keys that the token may read, in all and for each folder directly under the prefix. Writes continue meanwhile, so the sums need not be those of one revision.',
    }),
    ApiOption('prefix', 'Only keys with this prefix.', { type: 'string' }),
    ApiOption('delimiter', 'What ends the name of a folder. Default: a slash.', { type: 'string' }),
    ApiOption('limit', `Maximum number of folders. Default: ${LIST_LIMIT_DEFAULT}.`, {
      type: 'integer',
      minimum: 1,
      maximum: LIST_LIMIT_MAX,
    }),
    ApiReadLevel(),
    ApiJsonResponse('The usage.', reportSchema),
    ApiProblems(['INVALID_KEY', 'INVALID_LEVEL', 'TIMEOUT']),
  );
}

/** `GET /limit`. */
export function ApiListLimits(): MethodDecorator {
  return applyDecorators(
    ApiOperation({ summary: 'List limits', description: 'Returns those whose prefix the token may read.' }),
    ApiReadLevel(),
    ApiJsonResponse('The limits, with the usage of their prefixes.', listSchema),
    ApiProblems(['INVALID_LEVEL', 'TIMEOUT']),
  );
}

/** `PUT /limit`. */
export function ApiPutLimit(): MethodDecorator {
  return applyDecorators(
    ApiOperation({
      summary: 'Limit a prefix',
      description: `From now on, a write that would take the prefix beyond the limit returns 507. It replaces the limit of the same prefix, and may be below the present usage. At most ${limitsMax} prefixes can have one. Needs feature level 10.`,
    }),
    ApiLimitChange(),
    ApiBody({ required: true, schema: schemaRef(limitBodySchema) }),
    ApiJsonResponse('The limit, with the usage of its prefix.', statusSchema),
    ApiProblems([...leaseWriteProblems, ...bodyProblems, 'INVALID_KEY', 'CONFLICT', 'UPGRADE_PENDING']),
  );
}

/** `DELETE /limit`. */
export function ApiDeleteLimit(): MethodDecorator {
  return applyDecorators(
    ApiOperation({ summary: 'Remove a limit' }),
    ApiLimitChange(),
    ApiJsonResponse('How many limits were removed.', deletedSchema),
    ApiProblems([...leaseWriteProblems, 'INVALID_KEY', 'UPGRADE_PENDING']),
  );
}

function ApiLimitChange(): MethodDecorator {
  return applyDecorators(
    QueryParameter({
      name: 'prefix',
      required: true,
      description: 'The prefix of the limit.',
      schema: { type: 'string', minLength: 1, example: 'shop/' },
    }),
    ApiTimeout(),
    ApiIdempotency('A retry with the same key is applied once.'),
  );
}
