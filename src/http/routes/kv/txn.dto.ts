import { z } from 'zod';
import { metaKeySchema, revision } from './key.dto.js';
import { LIST_LIMIT_DEFAULT, LIST_LIMIT_MAX } from '../shared/read-options.js';
import {
  transactionConditionsMax,
  transactionDepthMax,
  transactionOperationsMax,
} from '../../../state-machine/index.js';

const key = z.string().min(1).meta({ description: 'The key, not percent-encoded.' });
const jsonValue = z.unknown().meta({ description: 'Any JSON value.' });
const number = z.int().min(0).max(Number.MAX_SAFE_INTEGER).optional();

const conditionSchema = z
  .strictObject({
    key,
    exists: z.boolean().optional().meta({ description: 'Whether there is such a key.' }),
    value: jsonValue.optional().meta({
      description:
        'Compared as JSON text: white space between tokens and the way of escaping do not count, `1.0` is not `1`.',
    }),
    modRevision: number.meta({ description: 'Revision of the last write of the key; 0 if there is no such key.' }),
    createRevision: number.meta({ description: 'Revision of the write that made the key; 0 if there is none.' }),
    version: number.meta({ description: 'Number of writes since the key was made; 0 if there is none.' }),
    lease: z.string().nullable().optional().meta({ description: 'The lease that the key has; null: none.' }),
    is: z
      .enum(['=', '!=', '<', '>'])
      .default('=')
      .meta({ description: '`<` and `>` only for revisions and versions: less, and more, than what is given.' }),
  })
  .meta({
    id: 'Condition',
    description:
      'About one key, and one of exists, value, modRevision, createRevision, version, lease. Without the key none on its value holds.',
  });

const lockConditionSchema = z
  .strictObject({
    lock: z.string().meta({ description: 'Name of a lock.' }),
    fence: z.int().min(0).meta({ description: 'The fence that came with the lock.' }),
  })
  .meta({ id: 'LockCondition', description: 'The lock is held with this fence.' });

const conditionsSchema = z.array(z.union([conditionSchema, lockConditionSchema])).optional();

const operationSchema = z
  .discriminatedUnion('op', [
    z
      .strictObject({
        op: z.literal('put'),
        key,
        value: jsonValue,
        ttl: z.string().optional().meta({ description: 'The key goes so long after its last such write: `30s`.' }),
        lease: z.string().optional().meta({ description: 'The key goes with this lease.' }),
      })
      .meta({ title: 'put' }),
    z.strictObject({ op: z.literal('delete'), key }).meta({ title: 'delete' }),
    z
      .strictObject({
        op: z.literal('deletePrefix'),
        prefix: z.string().min(1).meta({ description: 'All keys that begin with it are deleted.' }),
      })
      .meta({ title: 'deletePrefix' }),
    z.strictObject({ op: z.literal('get'), key }).meta({ title: 'get' }),
    z
      .strictObject({
        op: z.literal('list'),
        prefix: z.string().meta({ description: 'Empty: all keys.' }),
        after: z.string().optional().meta({ description: 'Only keys after this one.' }),
        limit: z.int().min(1).max(LIST_LIMIT_MAX).default(LIST_LIMIT_DEFAULT),
        keysOnly: z.boolean().default(false).meta({ description: 'Leaves the values out.' }),
      })
      .meta({ title: 'list' }),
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
      .meta({ title: 'txn', description: 'A transaction inside this one.' }),
  ])
  .meta({ id: 'Operation' });

/** Body of `POST /txn`. */
export const transactionSchema = z
  .strictObject({
    if: conditionsSchema.meta({ description: 'Default: none, so that `then` runs.' }),
    then: z.array(operationSchema).optional().meta({ description: 'Runs in order if all conditions hold.' }),
    else: z.array(operationSchema).optional().meta({ description: 'Runs in order if a condition does not hold.' }),
  })
  .meta({
    id: 'Transaction',
    description: `At most ${transactionOperationsMax} operations and ${transactionConditionsMax} conditions, ${transactionDepthMax} transactions deep, all inner ones included.`,
  });

const resultSchema = z
  .union([
    z.object({ revision }).meta({ title: 'put' }),
    z
      .object({ deleted: z.int().min(0).meta({ description: 'How many keys there were.' }) })
      .meta({ title: 'delete, deletePrefix' }),
    z
      .object({ item: metaKeySchema.nullable().meta({ description: 'Null if there is no such key.' }) })
      .meta({ title: 'get' }),
    z
      .object({
        items: z.array(metaKeySchema.partial({ value: true })),
        next: z
          .string()
          .nullable()
          .meta({ description: 'Give it as `after` for the next page; null on the last one.' }),
      })
      .meta({ title: 'list' }),
    z
      .object({
        succeeded: z.boolean(),
        get results() {
          return z.array(resultSchema);
        },
      })
      .meta({ title: 'txn' }),
  ])
  .meta({ id: 'OperationResult' });

/** Answer of `POST /txn`. */
export const transactionResultSchema = z
  .object({
    succeeded: z.boolean().meta({ description: 'Whether all conditions held: `then` ran, otherwise `else`.' }),
    revision,
    results: z.array(resultSchema).nullable().meta({
      description:
        'One for each operation that ran, in order. Null in a repetition under the same Idempotency-Key if they are longer than 1 KiB.',
    }),
  })
  .meta({ examples: [{ succeeded: true, revision: 42, results: [{ revision: 42 }, { deleted: 1 }, { item: null }] }] });
