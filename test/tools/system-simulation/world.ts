import { CallCheck } from './checks/call-check.js';
import { LifetimeCheck } from './checks/lifetime-check.js';
import { LockCheck } from './checks/lock-check.js';
import { PeriodCheck } from './checks/period-check.js';
import { ReadCheck } from './checks/read-check.js';
import { WriteCheck } from './checks/write-check.js';
import type { ClientModule } from './load-client.js';
import type { Report } from './report.js';
import type { Workload } from './workload.js';
import { Cluster } from './world/cluster.js';
import type { Served } from './world/connection.js';
import type { Dice } from './world/dice.js';
import { LateRequests } from './world/late-requests.js';
import { Server } from './world/server.js';
import type { ServerRequest } from './world/server.js';
import { tokenNames, Tokens } from './world/tokens.js';
import type { VirtualClock } from './world/virtual-clock.js';

export const quotaBytes = 2 ** 17;

/** What all parts of one run share. */
export class World {
  /** All clusters so far. The last one has the address. */
  readonly clusters: Cluster[] = [];
  readonly tokens = new Tokens();
  readonly lateRequests = new LateRequests(this);
  readonly locks = new LockCheck(this);
  readonly writes = new WriteCheck(this);
  readonly reads = new ReadCheck(this);
  readonly calls = new CallCheck(this);
  readonly periods = new PeriodCheck(this);
  readonly lifetimes = new LifetimeCheck(this);
  /** When the latest restore or rebuild replaced all keys. */
  resetMs = -Infinity;
  /** The probability that a fault hits a request outside an outage. */
  noise = 0;
  /** `calm`: the faults have stopped. `quiet`: programs start no further writes, locks or jobs. `idle`: they have exited. */
  phase: 'faults' | 'calm' | 'quiet' | 'idle' = 'faults';
  /** The rate limit of each token; 0: none. */
  readonly requestsPerSecond: number;

  constructor(
    readonly clock: VirtualClock,
    readonly dice: Dice,
    readonly report: Report,
    readonly client: ClientModule,
    readonly workload: Workload,
  ) {
    this.requestsPerSecond = workload === 'bursts' ? dice.pick([0, 0, 12]) : 0;
  }

  get cluster(): Cluster {
    const cluster = this.clusters.at(-1);
    if (cluster === undefined) {
      throw new Error('No cluster has started.');
    }
    return cluster;
  }

  /** Starts an empty cluster, which clients cannot reach yet. */
  async bootstrap(): Promise<Cluster> {
    // With the short history, watches that were away for a while have to start again.
    const historyBytesMax = this.dice.pick([2 ** 13, 2 ** 20]);
    // Without a disk, the id of the cluster follows from that of its node alone.
    const id = `node-${this.clusters.length}`;
    const server = await Server.start(this.clock, {
      id,
      storeBytesMax: quotaBytes,
      historyBytesMax,
      clientRequestsPerSecond: this.requestsPerSecond,
      clientOverrides: ['root:requests=0'],
    });
    const cluster = new Cluster(server, this.clusters.length, ({ generation }, change) => {
      this.report.trace(`store: ${change.type} ${change.key} ${change.type === 'put' ? change.modRevision : ''}`);
      this.locks.onChange(generation, change);
      this.writes.onChange(generation, change);
      this.lifetimes.onChange(change);
    });
    await cluster.provision(tokenNames);
    this.clusters.push(cluster);
    return cluster;
  }

  onSent(request: ServerRequest): void {
    this.calls.onSent(request);
    this.writes.onSent(request);
  }

  onServed(served: Served): void {
    this.calls.onServed(served);
    this.locks.onServed(served);
    this.writes.onServed(served);
  }
}
