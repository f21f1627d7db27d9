import { setTimeout as sleep } from 'node:timers/promises';
import type { ChaosCluster } from '../cluster/chaos-cluster.js';
import type { ChaosNode } from '../cluster/chaos-node.js';
import { nodesMax } from '../faults.js';

interface Rounds {
  readonly cluster: ChaosCluster;
  readonly signal: AbortSignal;
  /** Between two calls for one node, in milliseconds. */
  readonly pauseMs: number;
}

/** Calls `act` again and again for each node that runs, also for those that join later, until the signal aborts. */
export async function atEveryNode(
  { cluster, signal, pauseMs }: Rounds,
  act: (node: ChaosNode) => Promise<void>,
): Promise<void> {
  const repeat = async (number: number): Promise<void> => {
    while (!signal.aborted) {
      const node = cluster.nodes[number];
      if (node?.isRunning === true) {
        await act(node);
      }
      await sleep(pauseMs, undefined, { signal }).catch(() => undefined);
    }
  };
  await Promise.all(Array.from({ length: nodesMax }, (_, number) => repeat(number)));
}
