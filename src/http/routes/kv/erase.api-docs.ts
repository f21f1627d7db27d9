import { applyDecorators } from '@nestjs/common';
import { ApiOperation } from '@nestjs/swagger';
import { z } from 'zod';
import {
  ApiIdempotency,
  ApiJsonResponse,
  ApiOption,
  ApiProblems,
  ApiTimeout,
  leaseWriteProblems,
} from '../../index.js';
import { ApiPath } from './key.api-docs.js';

const erasedSchema = z
  .object({
    oldest: z.int().meta({ description: 'The oldest revision at which this key can be read.' }),
    index: z.int().meta({ description: 'A member has finished once its `erasedIndex` has reached this.' }),
    known: z
      .boolean()
      .optional()
      .meta({
        description:
          'Whether the key exists, has a change in the history or a lasting version, or was erased within the history. ' +
          'The members clean their storage either way. Missing below feature level 10.',
      }),
  })
  .meta({ id: 'EraseResult', examples: [{ oldest: 812, index: 4711, known: true }] });

/** `POST /erase/{path}`. */
export function ApiErase(): MethodDecorator {
  return applyDecorators(
    ApiOperation({
      summary: 'Erase the earlier values of a key',
      description:
        'Needs an admin. The current value stays. The history of this key then begins at its last change, and a read or ' +
        'watch that covers it at an earlier revision gets `REVISION_GONE`. Other keys keep their history, from feature ' +
        'level 10 on. `GET /cluster/warnings` shows which members have removed the values from their storage. The retry ' +
        'of a transaction that has read the key gets `"results": null`.',
    }),
    ApiPath('db/password'),
    ApiOption('key', 'The key, if the path is just `/erase/`. For keys that a proxy would change in a path.', {
      type: 'string',
    }),
    ApiTimeout(),
    ApiIdempotency('A retry with the same key is applied once.'),
    ApiJsonResponse('The values can no longer be read.', erasedSchema),
    ApiProblems([...leaseWriteProblems, 'INVALID_KEY', 'RESTORE_IN_PROGRESS']),
  );
}
