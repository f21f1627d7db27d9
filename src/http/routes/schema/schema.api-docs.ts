import { applyDecorators } from '@nestjs/common';
import { ApiBody, ApiOperation } from '@nestjs/swagger';
import { z } from 'zod';
import { reportedViolationsMax } from '../../../services/schema/stored-value-check.js';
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
  violationSchema,
} from '../../index.js';

const jsonSchema = z.union([z.record(z.string(), z.unknown()), z.boolean()]).meta({
  id: 'JsonSchema',
  description: 'A JSON Schema of draft 2020-12. One that declares draft-07 is converted when it is attached.',
  examples: [{ type: 'integer', minimum: 0, maximum: 100 }],
});

const reportSchema = z
  .object({
    checked: z.int().meta({ description: 'How many present values were checked.' }),
    violations: z.array(violationSchema).max(reportedViolationsMax),
    next: z
      .string()
      .nullable()
      .meta({ description: 'Null if all values were checked. Otherwise pass it as `after` in a dry run.' }),
    warnings: z.array(z.string()).meta({
      description: 'Rules that have no effect or that refuse valid keys of a tree, and the side effects.',
    }),
    sideEffects: z.array(z.string()).meta({
      description:
        'Those of the `warnings` to confirm before attaching: values are no longer concealed, or increments are refused.',
    }),
  })
  .meta({ id: 'SchemaReport' });

const attachedSchema = violationSchema.shape.scope
  .extend({
    nested: z.boolean(),
    digest: z.int().meta({ description: 'Identifies the contents, for `ifDigest`.' }),
    schema: jsonSchema,
  })
  .meta({ id: 'AttachedSchema' });
const listSchema = z.object({ schemas: z.array(attachedSchema) }).meta({ id: 'SchemaList' });
const concealedSchema = z.object({ concealed: z.array(violationSchema.shape.scope) }).meta({ id: 'ConcealedList' });
const deletedSchema = z
  .object({
    deleted: z.int().min(0).max(1),
    warnings: z.array(z.string()).optional().meta({
      description: 'In a dry run: values that are no longer concealed, and lasting versions that are discarded.',
    }),
  })
  .meta({ id: 'DeletedSchema' });

const changeProblems = [
  ...leaseWriteProblems,
  'INVALID_KEY',
  'CONDITION_FAILED',
  'UPGRADE_PENDING',
  'TIMEOUT',
] as const;

/** `PUT /schema`. */
export function ApiPutSchema(): MethodDecorator {
  return applyDecorators(
    ApiOperation({
      summary: 'Attach a schema',
      description:
        'From now on, a write that breaks the schema returns 422. It replaces the schema of the same key or prefix. Present values stay, and the response lists those that break it.',
    }),
    ApiSchemaChange(),
    ApiOption(
      'nested',
      'The schema describes the tree below the prefix: the key `db/port` is validated as `{"db": {"port": VALUE}}`.',
    ),
    ApiOption('dry-run', 'Only checks the present values, and reports the warnings.'),
    ApiOption('after', 'In a dry run: only keys after this one.', { type: 'string' }),
    ApiBody({ required: true, schema: schemaRef(jsonSchema) }),
    ApiJsonResponse('The present values that break the schema.', reportSchema),
    ApiProblems([...changeProblems, ...bodyProblems, 'INVALID_SCHEMA']),
  );
}

/** `GET /schema`. */
export function ApiListSchemas(): MethodDecorator {
  return applyDecorators(
    ApiOperation({ summary: 'List schemas', description: 'Returns those whose key or prefix the token may read.' }),
    ApiReadLevel(),
    ApiJsonResponse('The schemas.', listSchema),
    ApiProblems(['INVALID_LEVEL', 'TIMEOUT']),
  );
}

/** `GET /schema/concealed`. */
export function ApiListConcealed(): MethodDecorator {
  return applyDecorators(
    ApiOperation({
      summary: 'List concealed keys',
      description:
        'Returns the keys and prefixes that the token may read, and to which a schema with `writeOnly` applies. Tools do not show their values unasked.',
    }),
    ApiReadLevel(),
    ApiJsonResponse('The keys and prefixes.', concealedSchema),
    ApiProblems(['INVALID_LEVEL', 'TIMEOUT']),
  );
}

/** `DELETE /schema`. */
export function ApiDeleteSchema(): MethodDecorator {
  return applyDecorators(
    ApiOperation({ summary: 'Delete a schema' }),
    ApiSchemaChange(),
    ApiOption('dry-run', 'Only reports the warnings.'),
    ApiJsonResponse('How many schemas were deleted.', deletedSchema),
    ApiProblems(changeProblems),
  );
}

function ApiSchemaChange(): MethodDecorator {
  return applyDecorators(
    ApiOption('key', 'The key of the schema.', { type: 'string', example: 'flags/percent' }),
    ApiOption('prefix', 'In place of `key`: the prefix of all keys to which it applies.', { type: 'string' }),
    ApiOption('ifDigest', 'Returns 412 unless the present schema has this `digest`. With 0, there must be none.', {
      type: 'integer',
      minimum: 0,
    }),
    ApiTimeout(),
    ApiIdempotency('A retry with the same key is applied once.'),
  );
}
