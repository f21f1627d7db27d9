import { z } from 'zod';
import type { MembershipOutcome } from '../../consensus/raft.service.js';
import { isDialable, parseAddress } from '../../shared/lib/address.js';
import { nodeIdPattern } from '../../shared/rules/node-id.js';

const address = z
  .string()
  .max(512)
  .refine((text) => parseAddress(text) !== null, {
    error: 'must be host:port without a scheme, the port from 1 to 65535, an IPv6 address in brackets',
    abort: true,
  })
  .refine(isDialable, {
    error: 'must be reachable from other machines, and 0.0.0.0 and [::] are addresses to listen on',
  });

/** Id of a node. */
export const nodeIdSchema = z
  .string()
  .regex(nodeIdPattern, { error: 'must be 1 to 64 letters, digits, dots, underscores and hyphens' });

/** Body of `POST /join`. */
export const joinSchema = z
  .strictObject({
    id: nodeIdSchema.meta({ description: 'ID of the node, unique in the cluster.' }),
    httpAddr: address.meta({ description: '`host:port` for clients and other members.' }),
    raftAddr: address.meta({ description: '`host:port` for Raft messages of other members.' }),
    instanceId: z
      .string()
      .regex(/^[\x21-\x7e]{1,128}$/, { error: 'must be 1 to 128 visible ASCII characters' })
      .nullable()
      .default(null)
      .meta({ description: 'Identifies the data directory of the node. Default: the current instance with this ID.' }),
    clusterId: z.string().max(128).nullable().default(null).meta({
      description: "The cluster that the node's data belongs to. A different cluster or epoch is rejected.",
    }),
    learner: z
      .boolean()
      .default(false)
      .meta({ description: 'Whether the node stays a learner, as a read replica. Existing members keep their role.' }),
    replace: z.boolean().default(false).meta({
      description:
        'Whether the node replaces another instance with the same id. Refused if the remaining voters would have no healthy majority.',
    }),
  })
  .meta({ id: 'JoinRequest', examples: [{ id: 'node04', httpAddr: 'host-04:8091', raftAddr: 'host-04:8089' }] });

const joinedMemberSchema = z
  .object({
    id: z.string(),
    instanceId: z.string(),
    httpAddr: z.string(),
    raftAddr: z.string(),
    voter: z.boolean(),
  })
  .meta({ id: 'Member' });

/** Answer of `POST /join` and `DELETE /cluster/members/{id}`: the members after the change. */
export const joinedSchema = z
  .object({ clusterId: z.string(), members: z.array(joinedMemberSchema) })
  .meta({ id: 'Membership' });

/** Body of `POST /cluster/leader`; an empty one means the same as an empty object. */
export const transferSchema = z
  .strictObject({
    id: nodeIdSchema
      .optional()
      .meta({ description: 'ID of the next leader. Default: the voter with the longest log.' }),
  })
  .meta({ id: 'LeaderTransferRequest', examples: [{ id: 'node02' }, {}] });

/** Answer of `POST /cluster/leader`. */
export const leaderSchema = z.object({ leaderId: z.string(), term: z.int() }).meta({ id: 'Leader' });

/** Answer of `POST /cluster/level`. */
export const levelSchema = z
  .object({ level: z.int().meta({ description: 'The feature level now in effect.' }) })
  .meta({ id: 'FeatureLevel' });

export type JoinBody = z.infer<typeof joinSchema>;
export type Joined = z.infer<typeof joinedSchema>;

/** The members after a change. */
export function joined({ clusterId, configuration }: MembershipOutcome): Joined {
  const members = configuration.members.map(({ id, instanceId, httpAddr, raftAddr, role }) => {
    return { id, instanceId, httpAddr, raftAddr, voter: role === 'voter' };
  });
  return { clusterId, members };
}
