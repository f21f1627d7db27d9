import { applyDecorators } from '@nestjs/common';
import { ApiBody, ApiOperation } from '@nestjs/swagger';
import { z } from 'zod';
import { batchOperationsMax } from '../../../shared/protocol/batches.js';
import {
  ApiFenceCluster,
  ApiIdempotency,
  ApiJsonResponse,
  ApiOption,
  ApiProblems,
  ApiReadLevel,
  ApiRedirect,
  bodyProblems,
  problemSchema,
  schemaRef,
} from '../../index.js';
import { encoding, jsonValue, revision } from '../shared/common.dto.js';
import { incrementDescription, incrementFields, incrementRemainingMs } from './increment.api-docs.js';
import { readHeaders, writeProblems } from './key.api-docs.js';
import { itemSchema, lifetimeFields, operationKey as key } from './key.dto.js';

const guards = {
  ifRevision: z
    .union([z.int().min(0), z.literal('*')])
    .optional()
    .meta({
      description: 'The write happens only if the key has this `modRevision`. 0: it does not exist. `*`: it exists.',
    }),
  lock: z.string().optional().meta({ description: 'The write happens only if this lock is held with `fence`.' }),
  fence: z.int().min(0).optional(),
};

const operationSchema = z
  .discriminatedUnion('op', [
    z
      .strictObject({
        op: z.literal('get'),
        key,
        revision: z.int().min(0).optional().meta({ description: 'Reads the value that the key had then.' }),
        maxBytes: z
          .int()
          .min(0)
          .optional()
          .meta({ description: 'A value whose JSON is longer gets `RESULT_TOO_LARGE`.' }),
      })
      .meta({ id: 'BatchGet' }),
    z
      .strictObject({ op: z.literal('put'), key, value: jsonValue, encoding, ...lifetimeFields, ...guards })
      .meta({ id: 'BatchPut' }),
    z
      .strictObject({ op: z.literal('increment'), key, ...incrementFields, lock: guards.lock, fence: guards.fence })
      .meta({ id: 'BatchIncrement', description: incrementDescription }),
    z.strictObject({ op: z.literal('delete'), key, ...guards }).meta({ id: 'BatchDelete' }),
  ])
  .meta({ id: 'BatchOperation' });

const batchSchema = z.strictObject({ operations: z.array(operationSchema).max(batchOperationsMax) }).meta({
  id: 'Batch',
  examples: [
    {
      operations: [
        { op: 'put', key: 'foo', value: 'bar' },
        { op: 'get', key: 'missing' },
      ],
    },
  ],
});

const resultSchema = z
  .looseObject({
    status: z.int().meta({ description: 'The HTTP status that the operation would have as a request of its own.' }),
    revision: revision.optional(),
    item: itemSchema.optional().meta({ description: 'Of a `get`.' }),
    deleted: z.int().min(0).optional().meta({ description: 'Of a `delete`.' }),
    value: z
      .int()
      .optional()
      .meta({ description: 'Of an `increment`: the sum, or the current value with `OUT_OF_RANGE`.' }),
    remainingMs: incrementRemainingMs,
    code: z.string().optional().meta({ description: 'Of an error, as in a `Problem`.' }),
    detail: z.string().optional(),
    ...problemSchema.pick({ rule: true, violation: true, holder: true, usedBytes: true, limitBytes: true }).shape,
    ...problemSchema.pick({ prefix: true, maxBytes: true, maxKeys: true }).shape,
  })
  .meta({ id: 'BatchResult' });

const resultsSchema = z
  .object({
    results: z.array(resultSchema.nullable()).meta({
      description: 'One for each operation, in order. Null if it was skipped and no earlier attempt has applied it.',
    }),
  })
  .meta({
    id: 'BatchResults',
    examples: [
      {
        results: [
          { status: 200, revision: 42 },
          { status: 404, code: 'KEY_NOT_FOUND', detail: 'Nothing is stored under this key.', revision: 42 },
        ],
      },
    ],
  });

/** `POST /batch`. */
export function ApiRunBatch(): MethodDecorator {
  return applyDecorators(
    ApiOperation({
      summary: 'Run independent operations',
      description:
        'Applies the writes in order, each in a revision of its own, and then serves the reads. Each operation succeeds or fails alone. Batches above 16 KiB that wait for a future `min-revision` may fill a quarter of `http-request-bytes-max`. The reads of further ones get 503 `OVERLOADED`.',
    }),
    ApiBody({ required: true, schema: schemaRef(batchSchema) }),
    ApiJsonResponse(
      'The result of each operation. The headers of a read are absent if none has run.',
      resultsSchema,
      readHeaders,
    ),
    ApiIdempotency(
      'A retry with the same key applies no write again and gets their results, on any node. It repeats the reads.',
    ),
    ApiOption(
      'skip',
      'For a retry: the positions of operations that are no longer wanted, counted from 0, such as `0,5`.',
      {
        type: 'string',
        pattern: '^\\d{1,3}(,\\d{1,3})*$',
      },
    ),
    ApiFenceCluster(),
    ApiReadLevel(),
    ApiRedirect(),
    ApiProblems([...writeProblems, ...bodyProblems, 'INVALID_LEVEL', 'TIMEOUT']),
  );
}
