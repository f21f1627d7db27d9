import { applyDecorators } from '@nestjs/common';
import { ApiBody, ApiOperation } from '@nestjs/swagger';
import { ApiJsonResponse, ApiProblems, schemaRef } from '../../index.js';
import { incrementProblems } from './increment.api-docs.js';
import { ApiWrite, valueProblems, writeProblems } from './key.api-docs.js';
import { transactionResultSchema, transactionSchema } from './txn.dto.js';
import { transactionExamples } from './txn-examples.js';

const body = { required: true, schema: schemaRef(transactionSchema), examples: transactionExamples };

/** `POST /txn`. */
export function ApiRunTransaction(): MethodDecorator {
  return applyDecorators(
    ApiOperation({
      summary: 'Run a transaction',
      description:
        'Atomically runs `then` if all conditions in `if` hold, and `else` otherwise. All conditions, including nested ones, are evaluated before the first write. Each operation sees earlier writes, and all writes share one revision. Two operations may write the same key only in opposite branches of a transaction. The items of `get` and `list` have `lease` and `remainingMs` from feature level 10.',
    }),
    ApiBody(body),
    ApiJsonResponse('One of the branches ran.', transactionResultSchema),
    ApiWrite(),
    ApiProblems([
      ...writeProblems,
      ...valueProblems,
      ...incrementProblems,
      'INVALID_KEY',
      'EMPTY_WRITE',
      'RESULT_TOO_LARGE',
      'LEASE_NOT_FOUND',
    ]),
  );
}
