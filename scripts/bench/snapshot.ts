import { command } from './command.js';
import { fill, runBlock } from './load/block.js';
import type { Block } from './load/block.js';
import { put } from './load/workloads.js';
import type { Workload } from './load/workloads.js';
import { longestLagMs, urlOf, withRaftdb } from './systems/raftdb.js';
import type { RaftdbCluster } from './systems/raftdb.js';

const CLIENTS = 32;
/** Of writes before the first figure: a node that just started still compiles its code. */
const WARM_SECONDS = 3;
const NODE = 'node01';

/** By what the node does meanwhile. */
const flagsBy = {
  'one snapshot after the other': ['--snapshot-entries', '1000'],
  'no snapshot': ['--snapshot-entries', '100000000', '--snapshot-bytes', String(128 * 1024 * 1024)],
};

/** Writes to a single node with and without snapshots. */
export const snapshot = command({ keys: 1_000_000, seconds: 20 }, ({ keys, seconds }) =>
  withRaftdb({ nodeCount: 1 }, async (cluster) => {
    await fill(cluster, keys);
    const writes: Record<string, object> = {};
    for (const [name, flags] of Object.entries(flagsBy)) {
      console.log(`PUT with ${CLIENTS} clients, ${name} ...`);
      await cluster.restart(NODE, { flags });
      writes[name] = await measureWrites(cluster, put({ clients: CLIENTS, keys }), seconds);
    }
    return { tables: { [`PUT, ${CLIENTS} clients`]: writes } };
  }),
);

async function measureWrites(
  cluster: RaftdbCluster,
  workload: Workload,
  seconds: number,
): Promise<Block & { readonly longestLagMs: number }> {
  await runBlock(cluster, workload, WARM_SECONDS);
  await longestLagMs(urlOf(cluster.node(NODE)));
  const block = await runBlock(cluster, workload, seconds);
  return { ...block, longestLagMs: await longestLagMs(urlOf(cluster.node(NODE))) };
}
