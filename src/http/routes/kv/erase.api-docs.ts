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
    oldest: z.int().meta({ description: 'The oldest revision that can still be read, for any key.' }),
    index: z.int().meta({ description: 'A member has finished once its `erasedIndex` has reached this.' }),
  })
  .meta({ id: 'EraseResult', examples: [{ oldest: 812, index: 4711 }] });

/** `POST /erase/{path}`. */
export function ApiErase(): MethodDecorator {
  return applyDecorators(
    ApiOperation({
      summary: 'Erase the earlier values of a key',
      description:
        'Needs an admin. The current value stays. The history of **all** keys then begins at the last change of this ' +
        'one. `GET /cluster/warnings` shows which members have removed the values from their storage. The retry ' +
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
