import { z } from 'zod';

const lastMeta = {
  description: 'Refers to its last log entry. Null if the member did not respond or its storage is unavailable.',
};

const memberSchema = z
  .object({
    id: z.string(),
    httpAddr: z.string(),
    voter: z.boolean(),
    state: z.enum(['present', 'unclear', 'absent', 'rescued']).meta({
      description:
        'What this node found at `httpAddr`. `present`: the member. `unclear`: the member, while it loads its data or its storage is unavailable. `absent`: nothing, or another node. `rescued`: the member, in a later epoch of the cluster.',
    }),
    lastIndex: z.int().nullable().meta(lastMeta),
    lastTerm: z.int().nullable().meta(lastMeta),
    commitIndex: z.int().nullable().meta({ description: 'Highest index that the member knows to be committed.' }),
  })
  .meta({ id: 'RecoveryMember' });

/** Response to `GET /cluster/recovery`. */
export const recoverySchema = z
  .object({
    clusterId: z.string().nullable().meta({ description: 'Null while the node belongs to no cluster.' }),
    nodeId: z.string(),
    lastIndex: z.int(),
    lastTerm: z.int(),
    commitIndex: z.int(),
    term: z.int(),
    leaderId: z.string().nullable(),
    quorum: z.int().meta({ description: 'Number of voters that make a majority.' }),
    members: z.array(memberSchema).meta({ description: 'The members known to this node.' }),
    isQuorumLost: z.boolean().meta({
      description:
        'True if no leader is known and the responding voters, including `unclear` ones, are not a majority.',
    }),
    choose: z.string().nullable().meta({
      description:
        'The reachable member with the most up-to-date log. Null if quorum is not lost or the choice is not yet certain.',
    }),
    advice: z.string(),
  })
  .meta({ id: 'Recovery' });

export type RecoveryView = z.infer<typeof recoverySchema>;
