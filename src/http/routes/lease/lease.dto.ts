import { z } from 'zod';

/** Body of `POST /lease`. */
export const leaseBodySchema = z
  .strictObject({
    ttl: z
      .string({ error: 'Give it with its unit, such as "30s".' })
      .meta({ description: 'How long it lasts without a keepalive, with a unit.' }),
  })
  .meta({ examples: [{ ttl: '30s' }] });

/** Body of a keepalive, if it has one. */
export const noBodySchema = z.strictObject({});
