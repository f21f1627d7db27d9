import { z } from 'zod';

/** The code is no enum, because a node passes on the warnings of newer members. */
export const warningSchema = z
  .object({
    code: z.string().meta({ description: 'Such as `CLOCK_SKEW`, `ISSUER_KEYS_MISSING` or `CERTIFICATE_INVALID`.' }),
    member: z.string().meta({ description: 'ID of the affected member.' }),
    detail: z.string().meta({ description: 'The cause and the remedy, for operators.' }),
  })
  .meta({ id: 'Warning' });

/** Response of `GET /cluster/warnings`. */
export const clusterWarningsSchema = z
  .object({
    warnings: z.array(warningSchema),
    unchecked: z
      .array(z.string())
      .meta({ description: 'IDs of the members that did not report in time, or run a version without warnings.' }),
  })
  .meta({ id: 'ClusterWarnings' });
