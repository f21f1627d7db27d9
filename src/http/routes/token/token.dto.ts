import { z } from 'zod';
import { rootTokenId, rulesPerTokenMax, validateKey, validatePrefix } from '../../../state-machine/index.js';

const access = z.enum(['read', 'write']).meta({ description: '`write` includes `read`.' });
const visibleName = z
  .string()
  .regex(/^[\x21-\x7e]{1,128}$/, { error: 'must be 1 to 128 visible ASCII characters without spaces' })
  .refine((name) => name !== rootTokenId, { error: 'must not be that of the root token' })
  .meta({
    description: 'Whose token it is. Tokens of one name share leases and Idempotency-Keys: so a secret is changed.',
  });

/** One rule of a token. */
export const ruleSchema = z.union(
  [
    z.strictObject({ access: z.literal('admin') }),
    z.strictObject({
      access,
      prefix: z.string().refine((text) => validatePrefix(text).kind === 'valid', { error: 'must be a valid prefix' }),
    }),
    z.strictObject({
      access,
      key: z.string().refine((text) => validateKey(text).kind === 'valid', { error: 'must be a valid key' }),
    }),
  ],
  { error: 'must be like {"prefix": "a/", "access": "read"}, {"key": "a", "access": "write"} or {"access": "admin"}' },
);

const rules = z
  .array(ruleSchema)
  .min(1, { error: 'must have at least one rule' })
  .max(rulesPerTokenMax, { error: `must have at most ${rulesPerTokenMax} rules` })
  .meta({ description: 'What it allows. Rights add up; nothing is allowed that no rule allows.' });

/** Body of `POST /token`. */
export const newTokenSchema = z
  .strictObject({
    name: visibleName,
    rules,
    ttl: z.string().optional().meta({ description: 'When it ends, such as 90d. Default: never.' }),
  })
  .meta({
    examples: [
      {
        name: 'billing',
        rules: [
          { prefix: 'billing/', access: 'write' },
          { key: 'rates', access: 'read' },
        ],
        ttl: '90d',
      },
    ],
  });

/** Body of `PATCH /token/{id}`. */
export const changedTokenSchema = z.strictObject({ rules });

/** Body of `PUT /rights`. */
export const requiredSchema = z
  .strictObject({ required: z.boolean().meta({ description: 'Whether every request needs a token.' }) })
  .meta({ examples: [{ required: true }] });

/** A token without its secret. */
export const tokenSchema = z.object({
  id: z.string(),
  name: z.string(),
  rules: z.array(ruleSchema),
  ends: z.iso.datetime().nullable().meta({ description: 'Null: never.' }),
});

export const createdTokenSchema = tokenSchema.extend({
  token: z.string().meta({ description: 'What clients send: the id, a dot and the secret. It is shown once.' }),
});

export const tokensSchema = z.object({ tokens: z.array(tokenSchema) });

/** A client that would be refused if tokens were required. */
const visitorSchema = z.object({
  from: z.string().meta({ description: 'Address that its last request came from.' }),
  request: z.string().meta({ description: 'Method and first part of the path of its last request.' }),
  token: z.string().nullable().meta({ description: 'Name of its token; null: it had none that is valid.' }),
  count: z.number().int(),
  last: z.iso.datetime(),
});

export const visitorsSchema = z.array(visitorSchema);

export const rightsSchema = z.object({
  required: z.boolean(),
  hasRootToken: z.boolean(),
  nodes: z.array(
    z.object({
      id: z.string(),
      refused: visitorsSchema
        .nullable()
        .meta({ description: 'Who would be refused, since the node started. Null: it did not answer.' }),
    }),
  ),
});
