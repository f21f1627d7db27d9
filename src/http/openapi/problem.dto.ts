import { z } from 'zod';
import { limitNames } from '../../platform/config/values/client-overrides.js';

export const violationSchema = z
  .object({
    key: z.string(),
    path: z.string().meta({ description: 'A JSON Pointer into the value. Empty for the value itself.' }),
    member: z
      .string()
      .optional()
      .meta({ description: 'The name that is unknown, invalid or missing in the object at `path`.' }),
    rule: z
      .string()
      .meta({ description: 'The keyword. `limit` if the value could not be validated, and `increment` for a sum.' }),
    message: z.string(),
    scope: z.object({ key: z.string().optional(), prefix: z.string().optional() }),
  })
  .meta({ id: 'SchemaViolation', description: 'The first rule of a schema that a value breaks.' });

/** The body of every error. */
export const problemSchema = z
  .looseObject({
    type: z.string().meta({ description: 'A URN derived from the code.' }),
    title: z.string().meta({ description: 'The same for every error with this code.' }),
    status: z.int(),
    detail: z.string().meta({ description: 'What went wrong and what to do about it.' }),
    code: z.string().meta({ description: 'Stable, machine-readable error code.', examples: ['KEY_NOT_FOUND'] }),
    requestId: z.string().meta({ description: "Identifies the request in the node's log. Same as `X-Request-Id`." }),
    holder: z
      .object({ name: z.string(), fence: z.int(), value: z.unknown() })
      .nullish()
      .meta({ description: 'With `LOCKED`: the current holder.' }),
    clusterId: z
      .string()
      .optional()
      .meta({ description: "With `LOCK_LOST` for another cluster's fence: the ID of this one." }),
    rule: z
      .object({ access: z.string(), key: z.string().optional(), prefix: z.string().optional() })
      .optional()
      .meta({ description: 'With `FORBIDDEN`: the permission that the token lacks.' }),
    violation: violationSchema.optional(),
    value: z.int().optional().meta({ description: 'With `OUT_OF_RANGE`: the current value of the key.' }),
    remainingMs: z.int().min(0).optional().meta({
      description: 'With `OUT_OF_RANGE`, from feature level 10: the remaining time to live, if the key has a `ttl`.',
    }),
    revision: z.int().optional().meta({ description: 'With `REVISION_GONE`: the current revision.' }),
    oldest: z
      .int()
      .optional()
      .meta({ description: 'With `REVISION_GONE`: the oldest revision at which the request can succeed.' }),
    erasedKey: z
      .string()
      .optional()
      .meta({ description: 'With `REVISION_GONE`: the erased key, if that is the cause.' }),
    checks: z
      .array(z.object({ name: z.string(), ok: z.boolean(), detail: z.string() }))
      .optional()
      .meta({ description: 'With `NOT_READY` and `verbose`: the individual checks.' }),
    limit: z.enum(limitNames).optional().meta({ description: 'With a 429 caused by a per-client limit: which one.' }),
    retentionMs: z
      .int()
      .optional()
      .meta({ description: "With `EXPIRY_REJECTED`, or a 504 caused by `Idempotency-Age`: the node's retention." }),
    mayHaveHappened: z
      .boolean()
      .optional()
      .meta({ description: 'With `CONFLICT`: the leadership transfer has begun, and may still complete.' }),
    logTimeMs: z.int().optional().meta({ description: 'With `EXPIRY_REJECTED`: the current log time.' }),
    scope: z.string().optional().meta({ description: 'With `EXPIRY_REJECTED`: the scope for `Raftdb-Expiry`.' }),
    usedBytes: z.int().optional().meta({ description: 'With a 507 caused by the quota: bytes in use.' }),
    limitBytes: z.int().optional().meta({ description: 'With a 507 caused by the quota: the quota in bytes.' }),
    prefix: z.string().optional().meta({ description: 'With a 507 caused by the limit of a prefix: that prefix.' }),
    maxBytes: z.int().optional().meta({ description: 'With `prefix`: its limit, if that on bytes is reached.' }),
    maxKeys: z.int().optional().meta({ description: 'With `prefix`: its limit, if that on keys is reached.' }),
  })
  .meta({ id: 'Problem', description: 'An error (RFC 9457). Some codes add further fields.' });
