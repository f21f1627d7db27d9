import { z } from 'zod';
import { deleteReason, encoding, jsonValue, keyRevisions, revision } from '../shared/common.dto.js';

export const nextKey = z
  .string()
  .nullable()
  .meta({ description: 'Pass it as `after` for the next page. Null on the last page.' });

/** The key in an operation of a transaction or a batch. */
export const operationKey = z.string().min(1).meta({ description: 'The key, not percent-encoded.' });

export const keepTtlDescription =
  'An existing key keeps its expiry or lease. `ttl` or `lease` then applies only if the key is created.';

export const lifetimeFields = {
  ttl: z.string().optional().meta({ description: 'Time to live, such as `30s`.' }),
  lease: z.string().optional().meta({ description: 'Attaches the key to this lease.' }),
  keepTtl: z.boolean().optional().meta({ description: keepTtlDescription }),
};

/** Body of `PUT /key/{path}`. */
export const valueSchema = jsonValue.meta({ id: 'JsonValue', examples: [{ greeting: 'hello' }] });

/** Body of `POST /key`. */
export const writeKeysSchema = z
  .record(z.string(), jsonValue)
  .meta({ id: 'KeyValues', description: 'One or more distinct keys with their values.', examples: [{ foo: 'bar' }] });

const item = { key: 'foo', value: 'bar', createRevision: 40, modRevision: 42, version: 2 };

export const itemSchema = z
  .object({
    key: z.string(),
    value: jsonValue.optional().meta({ description: 'Any JSON value. Omitted with `keysOnly`.' }),
    encoding,
    ...keyRevisions,
    lease: z.string().optional().meta({ description: 'The lease that the key is attached to, if any.' }),
    remainingMs: z.int().min(0).optional().meta({ description: 'Remaining time to live, if the key has a `ttl`.' }),
    expiring: z
      .boolean()
      .optional()
      .meta({ description: 'In a listing with `markExpiring`: true if the key had a lease or TTL.' }),
  })
  .meta({ id: 'Item', examples: [item] });

const change = {
  revision: z.int().min(1).meta({ description: 'Revision of the change.' }),
  time: z.iso.datetime().nullable().meta({ description: "By the leader's clock. Null if unknown." }),
  token: z.string().nullable().meta({ description: 'Name of the token that made the change. Null if unknown.' }),
};

/** Response of `GET /key`. As a union of page and count, generated clients could read neither without a cast. */
export const listSchema = z
  .object({
    items: z.array(itemSchema).optional().meta({ description: 'In byte order of the keys.' }),
    prefixes: z
      .array(z.string())
      .optional()
      .meta({ description: 'With `delimiter`: the folders, in byte order. Each ends with the delimiter.' }),
    erased: z
      .array(z.string())
      .optional()
      .meta({ description: 'With `markErased`: the keys of this page that may or may not have existed.' }),
    deletions: z
      .array(z.object({ key: z.string(), ...change }).meta({ id: 'KeyDeletion' }))
      .optional()
      .meta({ description: 'With `deleted`, instead of `items`. In byte order of the keys.' }),
    next: nextKey.optional(),
    count: z.int().min(0).optional().meta({ description: 'With `countOnly`, instead of `items` and `next`.' }),
    revision,
  })
  .meta({ id: 'KeyPage', examples: [{ items: [item], next: null, revision: 42 }] });

const historyEntrySchema = z
  .discriminatedUnion('type', [
    z
      .object({ type: z.literal('put'), ...change, value: jsonValue, encoding, ...keyRevisions })
      .meta({ id: 'HistoryPut' }),
    z.object({ type: z.literal('delete'), ...change, reason: deleteReason }).meta({ id: 'HistoryDelete' }),
  ])
  .meta({ id: 'HistoryEntry' });

const keyDetailsSchema = z
  .looseObject({
    ...itemSchema.shape,
    value: jsonValue,
    changes: z.array(historyEntrySchema).meta({ description: 'Newest first.' }),
    next: z
      .int()
      .min(1)
      .nullable()
      .meta({ description: 'Pass it as `before` for the next page. Null on the last page.' }),
    revision,
  })
  .partial()
  .meta({
    id: 'KeyDetails',
    description: 'With `meta`: the fields of an `Item`. With `history`: `key`, `changes`, `next` and `revision`.',
    type: undefined,
  });

/**
 * JSON response of `GET /key/{path}`. OpenAPI cannot select a schema by a query parameter, and a branch for any JSON value would erase the
 * types of generated clients. So the second branch admits every object, such as that of a key named `version`, and the first has no
 * `type`, which admits the numbers and arrays of `raw`.
 */
export const readSchema = z
  .union([
    keyDetailsSchema,
    z.looseObject({}).meta({ id: 'KeyValue', description: 'One property: the key with its value.' }),
  ])
  .meta({
    id: 'KeyRead',
    description: '`KeyValue` by default, `KeyDetails` with `meta` or `history`, and the bare value with `raw`.',
  });

const deletion = { revision: 43, type: 'delete', reason: 'expired', time: '2026-05-04T12:30:00.000Z', token: null };

export const readExamples = {
  plain: { summary: 'By default', value: { foo: 'bar' } },
  meta: { summary: 'With meta', value: item },
  history: { summary: 'With history', value: { key: 'foo', changes: [deletion], next: 43, revision: 43 } },
};
