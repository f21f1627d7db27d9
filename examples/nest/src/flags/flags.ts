import { LiveConfig } from 'raftdb-client/nestjs';
import { z } from 'zod';

export const flagSchema = z.object({
  checkout: z.enum(['old', 'new']).default('old'),
  discountPercent: z.number().min(0).max(50).default(0),
});

/** Feature flags. They follow the document in the key `flags/shop`. */
export class Flags extends LiveConfig<z.infer<typeof flagSchema>> {}
