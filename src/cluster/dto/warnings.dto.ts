import { z } from 'zod';

/** The code is no enum, because a node passes on the warnings of newer members. */
export const warningSchema = z
  .object({
    code: z.string().meta({ description: 'Such as `CLOCK_SKEW`, `ISSUER_KEYS_MISSING` or `CERTIFICATE_INVALID`.' }),
    member: z.string().meta({ description: 'ID of the affected member.' }),
    detail: z.string().meta({ description: 'The cause and the remedy, for operators.' }),
  })
  .meta({ id: 'Warning' });

export const protectionFields = {
  encryptionKey: z
    .string()
    .nullable()
    .meta({ description: 'ID of the key of the data. Null if they are not encrypted.' }),
  erasedIndex: z
    .int()
    .meta({ description: 'The `index` of the latest erase that has left the log and the snapshots.' }),
  hasRemnants: z.boolean().meta({ description: 'Whether free space may still hold erased or unencrypted data.' }),
  needsOperator: z
    .boolean()
    .optional()
    .meta({ description: 'Whether such data stay until an operator follows the warning `REMNANTS`.' }),
};

/** Response of `GET /cluster/warnings`. */
export const clusterWarningsSchema = z
  .object({
    warnings: z.array(warningSchema),
    unchecked: z
      .array(z.string())
      .meta({ description: 'IDs of the members that did not report in time, or run a version without warnings.' }),
    storage: z
      .array(z.object({ member: z.string(), ...protectionFields }).meta({ id: 'MemberStorage' }))
      .meta({ description: 'Of the members that have reported, and have loaded their data.' }),
  })
  .meta({ id: 'ClusterWarnings' });
