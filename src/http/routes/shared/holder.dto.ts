import { z } from 'zod';
import { listedWaitersMax } from '../../../services/lock/lock-list.service.js';
import { fence } from './common.dto.js';

const holderFields = { name: z.string(), fence, value: z.unknown() };

export const lockStatusSchema = z
  .object({
    ...holderFields,
    lease: z.string().meta({ description: "The holder's lease." }),
    ttlMs: z.int(),
    remainingMs: z.int().meta({ description: 'Time until the lease expires unless it is renewed.' }),
    heldMs: z.int().nullable().meta({ description: 'Time since the lock was acquired. Null if unknown.' }),
    token: z.string().nullable().meta({ description: 'Name of the token that owns the lease, if any.' }),
    waiters: z.int().min(0).meta({ description: 'Number of requests that wait for the lock, on all nodes.' }),
  })
  .meta({ id: 'LockStatus' });

const waiterSchema = z.object({
  token: z.string().nullable().meta({ description: 'Name of the token of the request, if any.' }),
  value: z.unknown(),
});

export const holderSchema = z
  .object({
    ...lockStatusSchema.partial().shape,
    ...holderFields,
    queue: z
      .array(waiterSchema)
      .max(listedWaitersMax)
      .optional()
      .meta({ description: 'The first waiters, in the order in which they get the lock.' }),
  })
  .meta({
    id: 'LockHolder',
    description: 'Only a request with `waiters=true` gets the optional fields.',
    examples: [{ name: 'locks/report', fence: 57, value: 'host-7' }],
  });
