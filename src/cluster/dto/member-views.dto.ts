import { z } from 'zod';

/*
 * What a node reads from the responses of other members. They may run another release, so these schemas require only the fields
 * that are used, and are not derived from those of the API.
 */

/** The part of a member's `GET /cluster` that is read. */
export const membershipViewSchema = z.object({
  clusterId: z.string().nullable(),
  leaderId: z.string().nullable(),
  commitIndex: z.int(),
  configurationIndex: z.int(),
  members: z.array(
    z.object({
      id: z.string(),
      instanceId: z.string(),
      httpAddr: z.string().optional(),
      raftAddr: z.string().optional(),
    }),
  ),
});

/** The part of a member's `GET /status` that is read. */
export const memberStatusSchema = z.object({
  node: z.object({ id: z.string(), instanceId: z.string(), clusterId: z.string().nullable(), phase: z.string() }),
  raft: z.object({ commitIndex: z.int() }),
  log: z.object({ durableIndex: z.int(), durableTerm: z.int() }),
});

/** Match a member's `GET /rights` if its cluster has no root token, and its `GET /status` if the cluster has data. */
export const withoutRootSchema = z.object({ hasRootToken: z.literal(false) });
export const withDataSchema = z.object({ store: z.object({ revision: z.int().positive() }) });

/** The warnings in a member's `GET /status`. A member that refuses this node's certificate for its validity still tells its time. */
export const warningReportSchema = z.union([
  z.object({
    node: z.object({ id: z.string(), instanceId: z.string().nullish() }),
    storage: z.object({
      encryptionKey: z.string().nullable(),
      erasedIndex: z.int(),
      hasRemnants: z.boolean(),
      needsOperator: z.boolean().optional(),
    }),
    time: z.iso.datetime(),
    warnings: z.array(z.object({ code: z.string(), member: z.string(), detail: z.string() })),
  }),
  z.object({ nodeTime: z.iso.datetime() }).transform(({ nodeTime }) => ({ node: null, time: nodeTime, warnings: [] })),
]);

export type WarningReport = z.infer<typeof warningReportSchema>;
export type MembershipView = z.infer<typeof membershipViewSchema>;
export type MemberStatus = z.infer<typeof memberStatusSchema>;
