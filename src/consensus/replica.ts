import { Inject, Injectable, Logger } from '@nestjs/common';
import type { BeforeApplicationShutdown, OnApplicationShutdown } from '@nestjs/common';
import { NodeLifecycle } from '../platform/lifecycle/node-lifecycle.js';
import { LogStore } from './ports/log-store.port.js';
import type { Protection, StoredIdentity } from './ports/log-store.port.js';
import { isOutage } from './ports/outage.js';
import type { Outage } from './ports/outage.js';
import { PeerTransport } from './ports/peer-transport.port.js';
import { StateMachine } from './ports/state-machine.port.js';
import { damagedData } from './callers/consensus.errors.js';
import { CONSENSUS_SETTINGS } from './consensus.config.js';
import type { ConsensusSettings } from './consensus.config.js';
import { RaftNodeFactory } from './raft-node-factory.js';
import type { RaftNode } from './raft-node.js';
import type { Exclusion } from './reports/raft-status.js';
import { ReloadRequired } from './snapshots/snapshot-memory.js';
import { entriesAfterRestore } from './start/bootstrap.js';
import type { LoadedState } from './start/load-state.js';
import { secondCluster } from './start/second-cluster.js';
import { StateLoader } from './start/state-loader.js';

/** The store revision up to which a process may have shown the data of a cluster. */
export interface Shown {
  readonly clusterId: string | null;
  readonly revision: number;
}

/** Keeps a {@link RaftNode} running on the data of this node, and replaces it whenever the data must be loaded again. */
@Injectable()
export class Replica implements BeforeApplicationShutdown, OnApplicationShutdown {
  /** How the cluster excluded this node; set by whoever finds out. */
  exclusion: Exclusion | null = null;
  /** Called when the state of this node has changed by entries or a snapshot. */
  readonly onApplied: (() => void)[] = [];
  /** Called when there is a new {@link node}. */
  onRunning: () => void = () => undefined;
  private readonly logger = new Logger('Node');
  private currentNode: RaftNode | null = null;
  private currentIdentity: StoredIdentity | null = null;
  private isConfirmed = false;
  private shownBefore: Shown = { clusterId: null, revision: 0 };

  constructor(
    @Inject(CONSENSUS_SETTINGS) private readonly settings: ConsensusSettings,
    private readonly lifecycle: NodeLifecycle,
    private readonly loader: StateLoader,
    private readonly nodes: RaftNodeFactory,
    private readonly log: LogStore,
    private readonly transport: PeerTransport,
    private readonly stateMachine: StateMachine,
  ) {
    log.onOutage = (error) => this.currentNode?.fail(error);
    void lifecycle.whenFailed.then(() => this.currentNode?.stop());
  }

  /** Null while the node loads its data or has no cluster. */
  get node(): RaftNode | null {
    return this.currentNode;
  }

  /** Null before the data are loaded. */
  get identity(): StoredIdentity | null {
    return this.currentIdentity;
  }

  /** Null while the node belongs to no cluster. */
  get clusterId(): string | null {
    return this.currentIdentity?.clusterId ?? null;
  }

  /** See `LogStore.protection`. */
  get protection(): Protection | null {
    return this.log.protection;
  }

  /** See `LogStore.hasAsyncStandby`. */
  get hasAsyncStandby(): boolean {
    return this.log.hasAsyncStandby();
  }

  /** Why the storage is unavailable; null if it is not. */
  get outage(): Outage | null {
    return this.loader.outage;
  }

  /**
   * The store revision that this process may have shown before it loaded its data again. A load returns to the last snapshot, so stale
   * reads are refused until the log is replayed this far. Otherwise a client could see a value go back.
   */
  get shownRevision(): number {
    return this.shownBefore.revision;
  }

  /** What this process may have shown so far, for the next instance of the node in it: see {@link continueFrom}. */
  shown(): Shown {
    return { clusterId: this.clusterId, revision: Math.max(this.shownRevision, this.stateMachine.revision()) };
  }

  /** Sets {@link shownRevision} to what an earlier instance of the node in this process has shown, within one cluster. */
  continueFrom(shown: Shown): void {
    this.shownBefore = shown;
  }

  /** See `RaftStatus.isMembershipConfirmed`. Once true it stays so: a broken connection disproves nothing. */
  isMembershipConfirmed(): boolean {
    const leaderId = this.currentNode?.core.state.leaderId ?? null;
    this.isConfirmed ||= leaderId !== null && (leaderId === this.settings.id || this.transport.isDialledBy(leaderId));
    return this.isConfirmed;
  }

  confirmMembership(): void {
    this.isConfirmed = true;
  }

  /**
   * Loads the data and, if they belong to a cluster, takes part in it.
   *
   * @param commandsAfterRestore - Stored before restored data runs for the first time, so that no crash can skip them.
   * @returns False if the node is empty. `Enrollment` gives it a cluster then.
   * @throws StorageError or CorruptStateError if the data cannot be used; FoundingRefusedError if they are of a second cluster.
   */
  async resume(commandsAfterRestore: readonly Uint8Array[]): Promise<boolean> {
    const loaded = await this.loader.loadAtStart();
    const { identity, durable, isEmpty } = loaded;
    const { nodeId, instanceId, bootNumber, clusterId } = identity;
    const keyId = this.log.protection?.encryptionKey ?? null;
    const place = `${this.loader.place}${keyId === null ? '' : `, encrypted with key ${keyId}`}`;
    this.logger.log(`data of ${nodeId}, instance ${instanceId}, start ${bootNumber}, in ${place}`);
    if (clusterId === null) {
      requireEmpty(isEmpty);
      this.lifecycle.enter('joining');
      this.identify(identity);
      return false;
    }
    if (this.log.rival !== null) {
      if (this.settings.bootstrapExpect !== 1) {
        throw secondCluster(nodeId, this.log.rival);
      }
      await this.log.setRival(null);
    }
    const entries = entriesAfterRestore(durable, commandsAfterRestore);
    if (entries.length > 0) {
      await this.log.write({ reset: null, entries, hardState: null });
    }
    this.run(entries.length > 0 ? { ...loaded, durable: { ...durable, entries } } : loaded, clusterId);
    return true;
  }

  /** Takes part in a cluster. @param loaded - Equals what is stored. @throws AbortError if the node has stopped or failed. */
  run(loaded: LoadedState, clusterId: string): void {
    this.lifecycle.enter('running');
    if (this.shownBefore.clusterId !== clusterId) {
      // The revisions of two clusters have nothing to do with each other.
      this.shownBefore = { clusterId, revision: 0 };
    }
    this.identify({ ...loaded.identity, clusterId });
    this.currentNode = this.nodes.start(loaded, {
      onFailure: (error) => {
        this.handleFailure(error, clusterId);
      },
      onApplied: () => {
        for (const listener of this.onApplied) {
          listener();
        }
      },
    });
    this.onRunning();
  }

  /** Transfers leadership, so that the others need no election. Requests are still served. */
  async beforeApplicationShutdown(): Promise<void> {
    const node = this.currentNode;
    if (!node?.core.state.isLeader) {
      return;
    }
    node.submit({ type: 'transferLeadership', target: null });
    if (node.core.state.leadershipTransfer === null) {
      return;
    }
    const isDone = await node.waitUntil(() => !node.core.state.isLeader, this.settings.electionTimeoutMs);
    this.logger.log(isDone ? 'leadership was transferred' : 'no other node took over leadership in time');
  }

  /** Closes the connections and the storage itself, because the order of global modules is up to Nest. */
  async onApplicationShutdown(): Promise<void> {
    this.currentNode?.stop();
    await this.transport.close();
    await this.log.close();
  }

  private identify(identity: StoredIdentity): void {
    const { nodeId, instanceId, clusterId } = identity;
    this.currentIdentity = identity;
    this.transport.requireLevel(this.stateMachine.level);
    this.transport.identify({ nodeId, instanceId, clusterId });
  }

  private handleFailure(error: Error, clusterId: string): void {
    const { lifecycle } = this;
    if (error instanceof ReloadRequired || isOutage(error)) {
      if (lifecycle.isActive) {
        void lifecycle.supervise(this.reload(clusterId, isOutage(error) ? error : null));
      }
    } else if (lifecycle.isActive || !('code' in error && error.code === 'CLOSED')) {
      // A write that meets the closed storage is part of a shutdown, since nobody waits for it any more.
      lifecycle.fail(error);
    }
  }

  /**
   * Drops the core, and starts a new one from the stored data. After an outage, only they tell whether the last write is durable. To
   * the other members, this looks like a restart.
   *
   * @param outage - Null if the reason is a snapshot from the leader.
   */
  private async reload(clusterId: string, outage: Outage | null): Promise<void> {
    this.shownBefore = this.shown();
    this.currentNode = null;
    let result = outage ?? (await this.loadReceivedSnapshot());
    if (isOutage(result)) {
      this.lifecycle.enter('storageUnavailable');
      result = await this.loader.loadAfterOutage(result);
    }
    this.run(result, clusterId);
  }

  /** The old state and the new one are never in memory together. */
  private async loadReceivedSnapshot(): Promise<LoadedState | Outage> {
    this.lifecycle.enter('starting');
    this.logger.log("the leader's snapshot does not fit beside the old data: the node reloads from its storage");
    // The old handlers keep the old log in memory.
    this.transport.onMessage(() => undefined);
    this.transport.onConnectionRefused(() => undefined);
    await this.loader.unload();
    return this.loader.tryLoad();
  }
}

/** Founders store the cluster id together with their first entry, other nodes before it. */
function requireEmpty(isEmpty: boolean): void {
  if (!isEmpty) {
    throw damagedData('the data do not say which cluster they belong to');
  }
}
