import { z } from 'zod';

/** Body of `POST /lease`. */
export const leaseBodySchema = z
  .strictObject({
    ttl: z
      .string({ error: 'must be a duration with a unit, such as "30s"' })
      .meta({ description: 'Time to live, with a unit: from `1s` to `365d`.' }),
  })
  .meta({ id: 'LeaseRequest', examples: [{ ttl: '30s' }] });

export const leaseSchema = z
  .object({
    lease: z.string().meta({ description: 'Lease ID, in hexadecimal.' }),
    ttlMs: z.int().meta({ description: 'Time to live. Count it from when you sent the request.' }),
  })
  .meta({ id: 'Lease', examples: [{ lease: '04f1c09a77b3e2', ttlMs: 30_000 }] });

const timedLeaseSchema = leaseSchema.extend({ remainingMs: z.int() });

const leaseStatusSchema = timedLeaseSchema
  .extend({
    keyCount: z.int().min(0),
    token: z.string().nullable().meta({ description: 'Name of the token that owns the lease, if any.' }),
  })
  .meta({ id: 'LeaseStatus' });

export const leaseDetailsSchema = timedLeaseSchema.extend({ keys: z.array(z.string()) }).meta({ id: 'LeaseDetails' });

export const leasePageSchema = z
  .object({
    leases: z.array(leaseStatusSchema),
    next: z.string().nullable().meta({ description: 'Pass it as `after` for the next page. Null on the last page.' }),
  })
  .meta({ id: 'LeasePage' });
