import { metricIn, scrape, urlOf } from '../systems/raftdb.js';
import type { RaftdbCluster } from '../systems/raftdb.js';

const LOG_WRITES = 'raftdb_log_write_duration_seconds';

/** The two causes of an election on a healthy network. */
interface Delays {
  /** The longest lag of any node's event loop. */
  readonly lagMs: number;
  /** Log writes of all nodes that took more than half the default election timeout. */
  readonly slowSyncs: number;
}

/** @returns A function that reports the delays since this call, or since the restart of a node. */
export async function measureDelays(cluster: RaftdbCluster): Promise<() => Promise<Delays>> {
  const before = await readByPid(cluster);
  return async () => {
    const after = [...(await readByPid(cluster))];
    return {
      lagMs: Math.max(...after.map(([, { lagMs }]) => lagMs)),
      slowSyncs: after.reduce((sum, [pid, { slowSyncs }]) => sum + slowSyncs - (before.get(pid)?.slowSyncs ?? 0), 0),
    };
  };
}

/** A scrape resets the lag. The figures of a dead node are NaN. */
async function readByPid({ nodes }: RaftdbCluster): Promise<Map<number | undefined, Delays>> {
  const entries = nodes.map(async (node) => {
    const text = await scrape(urlOf(node)).catch(() => '');
    const lagMs = metricIn(text, 'nodejs_eventloop_lag_max_seconds') * 1000;
    const slowSyncs = metricIn(text, `${LOG_WRITES}_count`) - metricIn(text, `${LOG_WRITES}_bucket{le="0.5"}`);
    return [node.pid, { lagMs, slowSyncs }] as const;
  });
  return new Map(await Promise.all(entries));
}
