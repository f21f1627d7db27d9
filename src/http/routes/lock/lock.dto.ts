import { z } from 'zod';
import { listedWaitersMax } from '../../../services/lock/lock-list.service.js';
import { fence, holderSchema, revision } from '../shared/common.dto.js';

/** Describes what lock-body.ts parses. */
export const lockBodySchema = z
  .strictObject({
    ttl: z.string().optional().meta({ description: 'Time to live of a new lease for the lock, such as `30s`.' }),
    lease: z.string().optional().meta({ description: 'An existing lease to use instead of `ttl`.' }),
    value: z.unknown().optional().meta({ description: 'Any JSON value that identifies the holder to other clients.' }),
  })
  .meta({ id: 'LockRequest', examples: [{ ttl: '30s', value: 'host-7' }] });

export const lockSchema = z
  .object({
    name: z.string(),
    fence,
    lease: z.string().meta({ description: 'Keep this lease alive, or the lock is lost.' }),
    ttlMs: z.int().meta({ description: 'Time to live. Count it from when you sent the request, plus `waitedMs`.' }),
    waitedMs: z.int().meta({ description: 'How long the request waited for the lock.' }),
  })
  .meta({
    id: 'Lock',
    examples: [{ name: 'locks/report', fence: 57, lease: '04f1c09a77b3e2', ttlMs: 30_000, waitedMs: 3 }],
  });

const lockStatusSchema = z
  .object({
    ...holderSchema.shape,
    lease: z.string().meta({ description: "The holder's lease." }),
    ttlMs: z.int(),
    remainingMs: z.int().meta({ description: 'Time until the lease expires unless it is renewed.' }),
    heldMs: z.int().nullable().meta({ description: 'Time since the lock was acquired. Null if unknown.' }),
    token: z.string().nullable().meta({ description: 'Name of the token that owns the lease, if any.' }),
    waiters: z.int().min(0).meta({ description: 'Number of requests that wait for the lock, on all nodes.' }),
  })
  .meta({ id: 'LockStatus' });

export const lockPageSchema = z
  .object({
    locks: z.array(lockStatusSchema),
    next: z.string().nullable().meta({ description: 'Pass it as `after` for the next page. Null on the last page.' }),
    revision,
  })
  .meta({ id: 'LockPage' });

const waiterSchema = z.object({
  token: z.string().nullable().meta({ description: 'Name of the token of the request, if any.' }),
  value: z.unknown(),
});

/** The holder, to which `waiters=true` adds the other fields. */
export const shownLockSchema = z
  .object({
    ...lockStatusSchema.partial().shape,
    ...holderSchema.shape,
    queue: z
      .array(waiterSchema)
      .max(listedWaitersMax)
      .optional()
      .meta({ description: 'The first waiters, in the order in which they get the lock.' }),
  })
  .meta({ id: 'ShownLock', examples: holderSchema.meta()?.examples });
