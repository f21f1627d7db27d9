import { z } from 'zod';
import {
  transactionConditionsMax,
  transactionDepthMax,
  transactionOperationsMax,
} from '../../../shared/rules/limits.js';
import { encoding, jsonValue, revision } from '../shared/common.dto.js';
import { LIST_LIMIT_DEFAULT, LIST_LIMIT_MAX } from '../shared/read-options.js';
import { incrementDescription, incrementedSchema, incrementFields } from './increment.api-docs.js';
import { itemSchema, lifetimeFields, nextKey, operationKey as key } from './key.dto.js';

const number = z.int().min(0).max(Number.MAX_SAFE_INTEGER).optional();

const conditionSchema = z
  .strictObject({
    key,
    exists: z.boolean().optional().meta({ description: 'Whether the key exists.' }),
    value: jsonValue.optional().meta({
      description:
        'Compared as JSON text, ignoring whitespace and escaping. `1.0` does not equal `1`. Bytes equal only bytes.',
    }),
    encoding,
    modRevision: number.meta({ description: 'Revision of the last write to the key; 0 if it does not exist.' }),
    createRevision: number.meta({ description: 'Revision at which the key was created; 0 if it does not exist.' }),
    version: number.meta({ description: 'Number of writes since the key was created; 0 if it does not exist.' }),
    lease: z
      .string()
      .nullable()
      .optional()
      .meta({ description: 'The lease that the key is attached to, or null for none.' }),
    is: z
      .enum(['=', '!=', '<', '>'])
      .default('=')
      .meta({ description: 'Comparison operator. `<` and `>` apply only to revisions and versions.' }),
  })
  .meta({
    id: 'Condition',
    description:
      'Tests one of `exists`, `value`, `modRevision`, `createRevision`, `version` or `lease`. A `value` condition on a missing key is always false.',
  });

const lockConditionSchema = z
  .strictObject({
    lock: z.string().meta({ description: 'Name of a lock.' }),
    fence: z.int().min(0).meta({ description: 'The fencing token returned when the lock was acquired.' }),
  })
  .meta({ id: 'LockCondition', description: 'True if the lock is held with this fencing token.' });

const conditionsSchema = z.array(z.union([conditionSchema, lockConditionSchema])).optional();

const operationSchema = z
  .discriminatedUnion('op', [
    z
      .strictObject({
        op: z.literal('put'),
        key,
        value: jsonValue,
        encoding,
        ...lifetimeFields,
      })
      .meta({ id: 'PutOperation' }),
    z
      .strictObject({ op: z.literal('increment'), key, ...incrementFields })
      .meta({ id: 'IncrementOperation', description: incrementDescription }),
    z.strictObject({ op: z.literal('delete'), key }).meta({ id: 'DeleteOperation' }),
    z
      .strictObject({
        op: z.literal('deletePrefix'),
        prefix: z.string().min(1).meta({ description: 'Deletes all keys with this prefix.' }),
      })
      .meta({ id: 'DeletePrefixOperation' }),
    z.strictObject({ op: z.literal('get'), key }).meta({ id: 'GetOperation' }),
    z
      .strictObject({
        op: z.literal('list'),
        prefix: z.string().meta({ description: 'An empty prefix matches all keys.' }),
        after: z.string().optional().meta({ description: 'Only keys after this one.' }),
        limit: z.int().min(1).max(LIST_LIMIT_MAX).default(LIST_LIMIT_DEFAULT),
        keysOnly: z.boolean().default(false).meta({ description: 'Omits the values.' }),
      })
      .meta({ id: 'ListOperation' }),
    z
      .strictObject({
        op: z.literal('txn'),
        if: conditionsSchema,
        get then() {
          return z.array(operationSchema).optional();
        },
        get else() {
          return z.array(operationSchema).optional();
        },
      })
      .meta({ id: 'TxnOperation', description: 'A nested transaction.' }),
  ])
  .meta({ id: 'Operation' });

/** Body of `POST /txn`. */
export const transactionSchema = z
  .strictObject({
    if: conditionsSchema.meta({ description: 'Without conditions, `then` runs.' }),
    then: z.array(operationSchema).optional().meta({ description: 'Runs in order if all conditions hold.' }),
    else: z.array(operationSchema).optional().meta({ description: 'Runs in order if a condition does not hold.' }),
  })
  .meta({
    id: 'Transaction',
    description: `At most ${transactionOperationsMax} operations and ${transactionConditionsMax} conditions in total, nested at most ${transactionDepthMax} deep.`,
  });

const resultSchema = z
  .union([
    // A client takes the first branch that fits, and that of a put would drop the sum.
    incrementedSchema,
    z.object({ revision }).meta({ id: 'PutOperationResult' }),
    z
      .object({ deleted: z.int().min(0).meta({ description: 'Number of keys deleted.' }) })
      .meta({ id: 'DeleteOperationResult' }),
    z
      .object({ item: itemSchema.nullable().meta({ description: 'Null if there is no such key.' }) })
      .meta({ id: 'GetOperationResult' }),
    z
      .object({
        items: z.array(itemSchema),
        next: nextKey,
      })
      .meta({ id: 'ListOperationResult' }),
    z
      .object({
        succeeded: z.boolean(),
        get results() {
          return z.array(resultSchema);
        },
      })
      .meta({ id: 'TxnOperationResult' }),
  ])
  .meta({ id: 'OperationResult' });

/** Answer of `POST /txn`. */
export const transactionResultSchema = z
  .object({
    succeeded: z.boolean().meta({ description: 'True if `then` ran, false if `else` ran.' }),
    revision,
    results: z.array(resultSchema).nullable().meta({
      description:
        'One result per executed operation, in order. Null on a retry with the same `Idempotency-Key` if the results exceed 1 KiB.',
    }),
  })
  .meta({
    id: 'TransactionResult',
    examples: [{ succeeded: true, revision: 42, results: [{ revision: 42 }, { deleted: 1 }, { item: null }] }],
  });
