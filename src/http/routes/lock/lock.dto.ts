import { z } from 'zod';

/** Describes what lock-body.ts parses. */
export const lockBodySchema = z
  .strictObject({
    ttl: z.string().optional().meta({ description: 'Time to live of a new lease for the lock, such as `30s`.' }),
    lease: z.string().optional().meta({ description: 'An existing lease to use instead of `ttl`.' }),
    value: z.unknown().optional().meta({ description: 'Any JSON value that identifies the holder to other clients.' }),
  })
  .meta({ id: 'LockRequest', examples: [{ ttl: '30s', value: 'host-7' }] });

const name = z.string();
const fence = z
  .int()
  .meta({ description: 'Fencing token. It increases with each holder. Send it with every write under the lock.' });

export const lockSchema = z
  .object({
    name,
    fence,
    lease: z.string().meta({ description: 'Keep this lease alive, or the lock is lost.' }),
    ttlMs: z.int().meta({ description: 'Time to live. Count it from when you sent the request, plus `waitedMs`.' }),
    waitedMs: z.int().meta({ description: 'How long the request waited for the lock.' }),
  })
  .meta({
    id: 'Lock',
    examples: [{ name: 'locks/report', fence: 57, lease: '04f1c09a77b3e2', ttlMs: 30_000, waitedMs: 3 }],
  });

export const holderSchema = z
  .object({ name, fence, value: z.unknown() })
  .meta({ id: 'LockHolder', examples: [{ name: 'locks/report', fence: 57, value: 'host-7' }] });
