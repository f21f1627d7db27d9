import type { Random } from '../../../../src/lib/random.js';
import type { ChaosCluster } from '../cluster/chaos-cluster.js';
import type { ChaosNode } from '../cluster/chaos-node.js';
import { Client } from '../workload/client.js';
import type { Recorder } from '../workload/recorder.js';
import { atEveryNode } from './at-every-node.js';
import { askForLock, askToUnlock } from './lock-requests.js';
import type { Grant } from './tenure.js';

/** How long a request waits, and the pause between two of one node, in milliseconds. */
const waitMs = 20_000;
const pauseMs = 100;

/**
 * Somebody waits for the lock at every node, past the network of the run, and gives it back at once. However many workers are
 * dead or cut off, a free lock must therefore have a next holder.
 */
export class Witnesses {
  private readonly clients = new Map<ChaosNode, Client>();

  constructor(
    private readonly cluster: ChaosCluster,
    private readonly parts: { readonly recorder: Recorder; readonly random: Random },
  ) {}

  /** Resolves when the last of them has had its turn after the signal. */
  async run(signal: AbortSignal): Promise<void> {
    await atEveryNode({ cluster: this.cluster, signal, pauseMs }, async (node) => {
      const client = this.clientOf(node);
      const reply = await askForLock(client, client.nextWriteName(), waitMs);
      if (reply.meaning === 'done') {
        await askToUnlock(client, (reply.body as Grant).fence);
      }
    });
  }

  /** Breaks their connections. */
  close(): void {
    for (const client of this.clients.values()) {
      client.close();
    }
  }

  private clientOf(node: ChaosNode): Client {
    const cluster = { nodes: [node], clientPort: () => node.plan.httpPort };
    const client = this.clients.get(node) ?? new Client(`witness-${node.id}`, { cluster, ...this.parts });
    this.clients.set(node, client);
    return client;
  }
}
