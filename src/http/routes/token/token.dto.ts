import { z } from 'zod';
import { unauthorizedClientsSchema } from '../../../cluster/dto/unauthorized-clients.dto.js';
import { validateKey, validatePrefix } from '../../../shared/rules/keys.js';
import { rootTokenId, rulesPerTokenMax } from '../../../state-machine/index.js';

const access = z.enum(['read', 'write']).meta({ description: '`write` includes `read`.' });
const visibleName = z
  .string()
  .regex(/^[\x21-\x7e]{1,128}$/, { error: 'must be 1 to 128 visible ASCII characters without spaces' })
  .refine((name) => name !== rootTokenId, { error: 'must not be that of the root token' })
  .meta({
    description:
      'The owner of the token. Tokens with the same name share leases and idempotency keys, which allows secret rotation.',
  });

/** One rule of a token. */
const ruleSchema = z
  .union(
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
    {
      error: 'must be like {"prefix": "a/", "access": "read"}, {"key": "a", "access": "write"} or {"access": "admin"}',
    },
  )
  .meta({ id: 'TokenRule' });

const rules = z
  .array(ruleSchema)
  .min(1, { error: 'must have at least one rule' })
  .max(rulesPerTokenMax, { error: `must have at most ${rulesPerTokenMax} rules` })
  .meta({ description: 'Permissions are additive. Anything that no rule allows is denied.' });

const issuer = z.string().meta({ description: 'A name in `--jwt-issuers`.' });
const claim = z.string().min(1).max(1024);
const bindingSchema = z
  .union([z.strictObject({ issuer, subject: claim }), z.strictObject({ issuer, group: claim })], {
    error: 'must have an issuer, and either a subject or a group',
  })
  .meta({ id: 'TokenBinding', description: 'In place of a secret: JWTs of this subject or group get the rules.' });

/** Body of `POST /token`. */
export const newTokenSchema = z
  .strictObject({
    name: visibleName,
    rules,
    binding: bindingSchema.optional(),
    ttl: z
      .string()
      .optional()
      .meta({ description: 'Time to live, such as `90d`. By default the token never expires.' }),
  })
  .meta({
    id: 'TokenRequest',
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

/** Body of `PUT /token/{id}`. */
export const restoredTokenSchema = z
  .strictObject({
    name: visibleName,
    rules,
    binding: bindingSchema.optional(),
    ends: z.iso
      .datetime({ offset: true })
      .refine((text) => Date.parse(text) > 0, { error: 'must be after 1970' })
      .nullable()
      .meta({ description: 'Expiry time. Null if the token never expires.' }),
    digest: z
      .string()
      .regex(/^[0-9a-f]{64}$/, { error: 'must be 64 lowercase hexadecimal digits' })
      .meta({ description: 'The SHA-256 of the secret.' }),
  })
  .meta({
    id: 'RestoredToken',
    examples: [
      {
        name: 'billing',
        rules: [{ prefix: 'billing/', access: 'read' }],
        ends: '2020-01-01T00:00:00Z',
        digest: '0'.repeat(64),
      },
    ],
  });

/** Body of `PATCH /token/{id}`. */
export const changedTokenSchema = z
  .strictObject({ rules })
  .meta({ id: 'TokenUpdate', examples: [{ rules: [{ prefix: 'billing/', access: 'read' }] }] });

/** Body of `PUT /rights`. */
export const requiredSchema = z
  .strictObject({ required: z.boolean().meta({ description: 'Whether every request needs a token.' }) })
  .meta({ id: 'AuthSetting', examples: [{ required: true }] });

/** A token without its secret. */
export const tokenSchema = z
  .object({
    id: z.string(),
    name: z.string(),
    rules: z.array(ruleSchema),
    ends: z.iso.datetime().nullable().meta({ description: 'Expiry time. Null if the token never expires.' }),
    binding: bindingSchema.optional(),
    revoked: z
      .boolean()
      .optional()
      .meta({ description: 'True if it remains only to keep its subject locked out, and otherwise omitted.' }),
    identity: z.string().optional().meta({ description: 'From `/token/self` for a JWT: `ISSUER:SUBJECT`.' }),
    tokensRequired: z
      .boolean()
      .optional()
      .meta({ description: 'From `/token/self`: false if clients need no token, and otherwise omitted.' }),
  })
  .meta({ id: 'TokenInfo' });

export const createdTokenSchema = tokenSchema
  .extend({
    token: z
      .string()
      .meta({ description: 'The bearer token, `ID.SECRET`. It is shown only once. Empty for a token with a binding.' }),
  })
  .meta({ id: 'CreatedToken' });

export const revokedTokenSchema = z.object({ id: z.string() }).meta({ id: 'RevokedToken' });

export const tokensSchema = z.object({ tokens: z.array(tokenSchema) }).meta({ id: 'TokenList' });

export const authStatusSchema = z
  .object({
    required: z.boolean(),
    hasRootToken: z.boolean(),
    nodes: z.array(
      z.object({
        id: z.string(),
        refused: unauthorizedClientsSchema.nullable().meta({
          description: 'Clients seen since the node started that would be rejected. Null if the node did not respond.',
        }),
      }),
    ),
  })
  .meta({ id: 'AuthStatus' });
