import { z } from 'zod';

/** A client that would be refused if tokens were required. */
const unauthorizedClientSchema = z
  .object({
    from: z.string().meta({ description: 'Source address of its last request.' }),
    request: z.string().meta({ description: 'Method and first path segment of its last request.' }),
    token: z.string().nullable().meta({ description: 'Name of its token. Null if it had no valid token.' }),
    count: z.number().int(),
    last: z.iso.datetime(),
  })
  .meta({ id: 'UnauthorizedClient' });

/** Response to `GET /rights/visitors`. */
export const unauthorizedClientsSchema = z.array(unauthorizedClientSchema).meta({ id: 'UnauthorizedClients' });
