import { applyDecorators } from '@nestjs/common';
import { ApiBody, ApiOperation, ApiResponse } from '@nestjs/swagger';
import { ApiProblems, requestIdHeader } from '../../index.js';
import { ApiWrite, valueProblems, writeProblems } from './key.api-docs.js';
import { transactionResultSchema, transactionSchema } from './txn.dto.js';
import { transactionExamples } from './txn-examples.js';

const body = { required: true, standardSchema: transactionSchema, examples: transactionExamples };

/** `POST /txn`. */
export function ApiRunTransaction(): MethodDecorator {
  return applyDecorators(
    ApiOperation({
      summary: 'Run a transaction',
      description:
        'If all conditions of `if` hold, the operations of `then` run, otherwise those of `else`, in one atomic step. All conditions, also of inner transactions, are decided before the first write. Each operation sees the writes before it, and all writes get one revision. Only the two branches of one transaction may write the same key.',
    }),
    ApiBody(body),
    ApiResponse({
      status: 200,
      description: 'One of the branches ran.',
      headers: requestIdHeader,
      standardSchema: transactionResultSchema,
    }),
    ApiWrite(),
    ApiProblems([
      ...writeProblems,
      ...valueProblems,
      'INVALID_KEY',
      'EMPTY_WRITE',
      'RESULT_TOO_LARGE',
      'UPGRADE_PENDING',
    ]),
  );
}
