import { z } from 'zod';

export const revision = z.int().min(0).meta({ description: 'Counts the writes of the store that changed something.' });
const jsonValue = z.unknown().meta({ description: 'Any JSON value: its text is kept as it was given.' });

/** Body of `POST /key`. */
export const writeKeysSchema = z
  .record(z.string(), jsonValue)
  .meta({ description: 'Keys with their values, each key once, at least one.', examples: [{ foo: 'bar' }] });

export const writtenSchema = z.object({ revision }).meta({ examples: [{ revision: 42 }] });

export const deletedSchema = z
  .object({
    revision,
    deleted: z.int().min(0).meta({ description: 'How many keys there were; with 0 the revision is no new one.' }),
  })
  .meta({ examples: [{ revision: 43, deleted: 1 }] });

export const plainKeySchema = z
  .record(z.string(), jsonValue)
  .meta({ description: 'The key with its value.', examples: [{ foo: 'bar' }] });

const revisions = {
  createRevision: z.int().min(1).meta({ description: 'Revision of the write that made the key.' }),
  modRevision: z.int().min(1).meta({ description: 'Revision of its last write; the entity tag.' }),
  version: z.int().min(1).meta({ description: 'Number of writes since it was made.' }),
};

const shownKey = { key: 'foo', value: 'bar', createRevision: 40, modRevision: 42, version: 2 };

export const metaKeySchema = z
  .object({ key: z.string(), value: jsonValue, ...revisions })
  .meta({ examples: [shownKey] });

/** How long a key stays; neither: for good. */
const lifetime = {
  lease: z.string().optional().meta({ description: 'The key goes with this lease.' }),
  remainingMs: z.int().min(0).optional().meta({ description: 'The key has a ttl, of which this is left.' }),
};

/** `GET /key/{path}?meta=true`. */
export const oneMetaKeySchema = metaKeySchema.extend(lifetime);

const change = {
  revision: z.int().min(1).meta({ description: 'Revision of the change.' }),
  time: z.iso.datetime().nullable().meta({ description: 'By the clock of the leader; null if it is not known.' }),
  token: z.string().nullable().meta({ description: 'Name of the token of the request; null if it is not known.' }),
};

export const historySchema = z
  .object({
    key: z.string(),
    changes: z.array(
      z.union([
        z.object({ type: z.literal('put'), ...change, value: jsonValue, ...revisions }),
        z.object({ type: z.literal('delete'), ...change, reason: z.enum(['deleted', 'expired', 'revoked']) }),
      ]),
    ),
    next: z
      .int()
      .min(1)
      .nullable()
      .meta({ description: 'Give it as `before` for the next page; null on the last one.' }),
    revision,
  })
  .meta({
    examples: [
      {
        key: 'foo',
        changes: [
          { revision: 43, type: 'delete', reason: 'deleted', time: '2026-05-04T12:30:00.000Z', token: null },
          {
            revision: 42,
            type: 'put',
            value: 'bar',
            createRevision: 42,
            modRevision: 42,
            version: 1,
            time: '2026-05-04T09:00:00.000Z',
            token: null,
          },
        ],
        next: null,
        revision: 43,
      },
    ],
  });

export const rangeSchema = z
  .object({
    items: z
      .array(z.object({ key: z.string(), value: jsonValue.optional(), ...revisions, ...lifetime }))
      .meta({ description: 'In byte order of the keys; without the values if keysOnly is set.' }),
    next: z.string().nullable().meta({ description: 'Give it as `after` for the next page; null on the last one.' }),
    revision,
  })
  .meta({ examples: [{ items: [shownKey], next: null, revision: 42 }] });

export const countSchema = z
  .object({ count: z.int().min(0), revision })
  .meta({ examples: [{ count: 1, revision: 42 }] });
