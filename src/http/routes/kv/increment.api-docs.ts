import { applyDecorators } from '@nestjs/common';
import { ApiOperation } from '@nestjs/swagger';
import { z } from 'zod';
import { ApiJsonResponse, ApiOption, ApiProblems } from '../../index.js';
import type { ProblemCode } from '../../index.js';
import { revision } from '../shared/common.dto.js';
import { ApiLifetime, ApiPath, ApiWrite, writeProblems } from './key.api-docs.js';
import { lifetimeFields } from './key.dto.js';

const amounts = {
  by: 'What to add; it can be negative. Default: 1.',
  min: 'Refuses a sum below this with `OUT_OF_RANGE`.',
  max: 'Refuses a sum above this with `OUT_OF_RANGE`.',
};

const amount = (description: string): z.ZodOptional<z.ZodInt> => z.int().optional().meta({ description });

export const incrementDescription =
  'Adds to the integer of a key. A missing key counts as 0. `ttl` and `lease` apply only if the key is created.';

/** Of an increment in a transaction or a batch. */
export const incrementFields = {
  by: amount(amounts.by),
  min: amount(amounts.min),
  max: amount(amounts.max),
  ttl: lifetimeFields.ttl,
  lease: lifetimeFields.lease,
};

export const incrementProblems: readonly ProblemCode[] = ['OUT_OF_RANGE', 'NOT_AN_INTEGER'];

export const incrementRemainingMs: z.ZodOptional<z.ZodInt> = z.int().min(0).optional().meta({
  description: 'Of an increment, from feature level 10: the remaining time to live, if the key has a `ttl`.',
});

export const incrementedSchema = z
  .object({ value: z.int().meta({ description: 'The sum.' }), revision, remainingMs: incrementRemainingMs })
  .meta({ id: 'IncrementResult', examples: [{ value: 47, revision: 42 }] });

/** `POST /increment/{path}`. */
export function ApiIncrement(): MethodDecorator {
  return applyDecorators(
    ApiOperation({
      summary: 'Increment a key',
      description:
        `${incrementDescription} The bounds are included, and are at most ±(2^53 − 1). A sum is never rounded or clamped, ` +
        'and `OUT_OF_RANGE` has the current `value` and `remainingMs`.\n\n' +
        'A key whose TTL or lease has ended counts as missing, even if the store has not deleted it yet. The increment ' +
        'then overwrites it, so watchers see no deletion, and its `version` keeps rising. The exception is a ' +
        'transaction with a condition on that key: it adds to the value that it has tested.',
    }),
    ApiPath('visits'),
    ...Object.entries(amounts).map(([name, description]) => ApiOption(name, description, { type: 'integer' })),
    ApiJsonResponse('Incremented.', incrementedSchema),
    ApiLifetime(),
    ApiWrite(),
    ApiProblems([...writeProblems, ...incrementProblems, 'INVALID_KEY', 'LEASE_NOT_FOUND', 'SCHEMA_VIOLATION']),
  );
}
