import { z } from 'zod';
import { fence, revision } from '../shared/common.dto.js';
import { lockStatusSchema } from '../shared/holder.dto.js';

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

export const lockPageSchema = z
  .object({
    locks: z.array(lockStatusSchema),
    next: z.string().nullable().meta({ description: 'Pass it as `after` for the next page. Null on the last page.' }),
    revision,
  })
  .meta({ id: 'LockPage' });
