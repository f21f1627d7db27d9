import { z } from 'zod';

/** Response to `GET /cluster/founding`: what a node reports to those that may bootstrap a cluster with it. */
export const peerReportSchema = z
  .object({
    nodeId: z.string(),
    instanceId: z.string(),
    httpAddr: z.string(),
    raftAddr: z.string(),
    expect: z.int().meta({
      description: 'The value of `--bootstrap-expect`, or 0 if it is not set.',
    }),
    levelMax: z
      .int()
      .optional()
      .meta({ description: 'The highest feature level that the node supports. Missing in version 0.8.0.' }),
    clusterId: z
      .string()
      .nullable()
      .meta({ description: 'The cluster that the node belongs to or is bootstrapping. Null for an empty node.' }),
    members: z
      .array(z.object({ id: z.string(), instanceId: z.string(), httpAddr: z.string(), raftAddr: z.string() }))
      .meta({ description: 'Members of that cluster, as far as the node knows.' }),
    isFounding: z.boolean().meta({ description: 'Whether these are still the initial members.' }),
    sees: z.array(z.string()).meta({
      description: 'ID and instance of each empty node that responded to the last poll, including this one, sorted.',
    }),
  })
  .meta({ id: 'BootstrapReport' });

export type PeerReport = z.infer<typeof peerReportSchema>;
