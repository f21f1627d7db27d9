import { once } from 'node:events';
import { Inject, Injectable, Logger } from '@nestjs/common';
import { assert } from '../shared/lib/assert.js';
import { Deferred } from '../shared/lib/deferred.js';
import { NodeLifecycle } from '../platform/lifecycle/node-lifecycle.js';
import { LogStore } from './ports/log-store.port.js';
import type { StoredIdentity } from './ports/log-store.port.js';
import { isOutage } from './ports/outage.js';
import { PeerTransport } from './ports/peer-transport.port.js';
import type { ForeignGreeting } from './ports/peer-transport.port.js';
import { emptyHardState } from '../raft/index.js';
import { FoundingRefusedError } from './callers/consensus.errors.js';
import { withinTime } from './callers/within-time.js';
import { CONSENSUS_SETTINGS } from './consensus.config.js';
import type { ConsensusSettings } from './consensus.config.js';
import { Replica } from './replica.js';
import { SecondClusterGuard } from './second-cluster-guard.js';
import { bootstrapClusterId, bootstrapWrite } from './start/bootstrap.js';
import type { InitialMember } from './start/bootstrap.js';
import type { LoadedState } from './start/load-state.js';
import { StateLoader } from './start/state-loader.js';

/** A lone node waits this many times the longest dial back-off for peers of a cluster that knows its id. */
const greetingWindowFactor = 1.5;

/** Stores which cluster an empty node belongs to, and then starts its replica. Each method rejects if the node stops meanwhile. */
@Injectable()
export class Enrollment {
  private readonly logger = new Logger('Node');
  private readonly signal: AbortSignal;
  private readonly greeted = new Deferred<void>();
  /** From clusters that list the id of this node while it has no cluster. */
  private readonly greetings: ForeignGreeting[] = [];

  constructor(
    @Inject(CONSENSUS_SETTINGS) private readonly settings: ConsensusSettings,
    private readonly lifecycle: NodeLifecycle,
    private readonly replica: Replica,
    private readonly loader: StateLoader,
    private readonly log: LogStore,
    transport: PeerTransport,
    guard: SecondClusterGuard,
  ) {
    this.signal = lifecycle.createSignal();
    transport.onForeignGreeting((greeting) => {
      if (replica.clusterId === null) {
        this.greetings.push(greeting);
        this.greeted.resolve();
      } else {
        void guard.judge(greeting);
      }
    });
  }

  /**
   * Makes this node a cluster of one, unless a cluster that knows its id contacts it first: then its disk was wiped, and it must not
   * start a second cluster.
   *
   * @throws FoundingRefusedError in that case; nothing was changed.
   */
  async bootstrapAlone(commands: readonly Uint8Array[]): Promise<void> {
    const { nodeId: id, instanceId } = this.requireJoining();
    const { haddr: httpAddr, raddr: raftAddr, dialBackoffMaxMs } = this.settings;
    const interrupted = Promise.race([this.greeted.promise, once(this.signal, 'abort')]);
    await withinTime(interrupted, greetingWindowFactor * dialBackoffMaxMs);
    await this.bootstrap([{ id, instanceId, httpAddr, raftAddr }], commands);
  }

  /**
   * Makes this node one of the first members of a cluster, which all store the same entry. The entry is durable before the node takes
   * part.
   *
   * @param commands - See {@link bootstrapWrite}.
   * @throws FoundingRefusedError if a cluster that knows the id of this node has contacted it; nothing was changed.
   */
  async bootstrap(members: readonly InitialMember[], commands: readonly Uint8Array[]): Promise<void> {
    const identity = this.requireJoining();
    // Another member of the same cluster may be running already.
    const clusterId = bootstrapClusterId(members);
    const greeting = this.greetings.find((each) => each.clusterId !== clusterId);
    if (greeting !== undefined) {
      throw new FoundingRefusedError(bootstrapRefusal(this.settings.id, greeting));
    }
    const write = bootstrapWrite(members, commands);
    await this.log.setClusterId(clusterId, write);
    const names = members.map(({ id }) => id).join(', ');
    this.logger.log(`bootstrapped cluster ${clusterId} with ${names}: there were no data in ${this.loader.place}`);
    const durable = { hardState: write.hardState ?? emptyHardState, snapshot: null, entries: write.entries };
    this.replica.run({ identity, durable, isEmpty: false }, clusterId);
  }

  /** Makes this node, which the cluster has added, wait for the leader. It retries during an outage, since the cluster counts on it. */
  async join(clusterId: string): Promise<void> {
    const durable = { hardState: emptyHardState, snapshot: null, entries: [] };
    let loaded: LoadedState = { identity: this.requireJoining(), durable, isEmpty: true };
    while (!(await this.tryStore(clusterId))) {
      loaded = await this.loader.loadAtStart();
    }
    this.logger.log(`admitted to cluster ${clusterId}, waiting for its leader`);
    this.replica.run(loaded, clusterId);
  }

  private requireJoining(): StoredIdentity {
    this.signal.throwIfAborted();
    const { identity } = this.replica;
    assert(identity !== null && this.lifecycle.phase === 'joining', 'only an empty node enters a cluster');
    return identity;
  }

  /** @returns False if the storage is unavailable. */
  private async tryStore(clusterId: string): Promise<boolean> {
    try {
      await this.log.setClusterId(clusterId);
      return true;
    } catch (error) {
      if (isOutage(error)) {
        return false;
      }
      throw error;
    }
  }
}

function bootstrapRefusal(nodeId: string, greeting: ForeignGreeting): string {
  return (
    `cluster ${greeting.clusterId} lists ${nodeId} with other data and its member ${greeting.fromNodeId} is calling: ` +
    `this node does not bootstrap a second cluster. Start it once with --join ADDRESS of a member and --replace, ` +
    `or let it join under a new id.`
  );
}
