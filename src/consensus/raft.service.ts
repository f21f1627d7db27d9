import { Inject, Injectable } from '@nestjs/common';
import { NodeLifecycle } from '../platform/lifecycle/node-lifecycle.js';
import { Metrics } from '../platform/metrics/metrics.js';
import { Clock } from './ports/clock.port.js';
import { FreeSpace } from './ports/free-space.port.js';
import type { Protection } from './ports/log-store.port.js';
import { PeerTransport } from './ports/peer-transport.port.js';
import { StateMachine } from './ports/state-machine.port.js';
import { StoredSize } from './ports/stored-size.port.js';
import { Configuration } from '../raft/index.js';
import type { MemberProgress } from './ports/member-messages.js';
import type { InstanceId, MembershipChange, NodeId, ReadConfirmation, SilentMember } from '../raft/index.js';
import {
  AwaitingStorageError,
  NoLeaderError,
  NoMemberError,
  LeadershipNotTransferredError,
  OutdatedChangeError,
  ShuttingDownError,
  StartingError,
} from './callers/consensus.errors.js';
import type { ConsensusError } from './callers/consensus.errors.js';
import { CONSENSUS_SETTINGS } from './consensus.config.js';
import type { ConsensusSettings } from './consensus.config.js';
import { EventLog } from './reports/event-log.js';
import type { ClusterEvent } from './reports/event-log.js';
import { Replica } from './replica.js';
import { lastContactMs, nodeStatus } from './node-status.js';
import type { NodeStatus } from './node-status.js';
import type { Caller, Content, ProposalObserver } from './callers/pending-proposals.js';
import type { RaftNode } from './raft-node.js';
import { exclusionWords } from './reports/raft-status.js';
import { refusalError } from './callers/refusal-error.js';
import { RequestMeter } from './callers/request-meter.js';
import type { Exclusion, RaftStatus } from './reports/raft-status.js';
import { StorageCheck } from './reports/storage-sizes.js';
import type { StorageSizes } from './reports/storage-sizes.js';
import { TurnEnd } from './loop/turn-end.js';

/** How fresh a read must be: see docs/internals/architecture.md, read levels. */
export type ReadLevel = 'stale' | 'default' | 'consistent';

export interface RequestOptions {
  /** Milliseconds from now after which the caller no longer waits. */
  readonly timeoutMs: number;
  /** Milliseconds from now for which the leader may hold a bulk write back. Default: `timeoutMs`. */
  readonly queueMs?: number;
  /** How many writes or reads of clients the metrics count for it. Default: 1. */
  readonly operations?: number;
}

/** What clients wait for: changes of keys, or a lock. */
export type Watched = 'keys' | 'locks';

/** The result of a committed change of the members. */
export interface MembershipOutcome {
  readonly clusterId: string;
  /** The members after the change. */
  readonly configuration: Configuration;
}

/** The interface of consensus for other modules. */
@Injectable()
export class RaftService {
  private readonly meter: RequestMeter;
  private readonly storage: StorageCheck;
  private readonly turnEnd = new TurnEnd();
  private readonly watched = new Set<Watched>();

  constructor(
    @Inject(CONSENSUS_SETTINGS) private readonly settings: ConsensusSettings,
    private readonly lifecycle: NodeLifecycle,
    private readonly replica: Replica,
    private readonly transport: PeerTransport,
    private readonly stateMachine: StateMachine,
    private readonly clock: Clock,
    private readonly eventLog: EventLog,
    storedSize: StoredSize,
    freeSpace: FreeSpace,
    metrics: Metrics,
  ) {
    this.meter = new RequestMeter(metrics);
    this.storage = new StorageCheck({ storedSize, freeSpace, clock }, settings.electionTimeoutMs);
  }

  /** The latest events of the cluster, oldest first. */
  get events(): readonly ClusterEvent[] {
    return this.eventLog.latest;
  }

  /**
   * Replicates one command and resolves with the state machine's result, once it is committed and applied here.
   * Works on any node: a follower forwards to the leader.
   *
   * @throws OutcomeUnknownError when the command may or may not be applied; after every other ConsensusError it is not.
   */
  propose(command: Uint8Array, options: RequestOptions, observer?: ProposalObserver): Promise<unknown> {
    return this.replicate({ kind: 'command', data: command, observer }, options, (caller) =>
      this.meter.proposal(caller, options.operations),
    );
  }

  /** Like {@link propose}, for a command that no client asked for: it counts in no metric of writes. */
  proposeOwn(command: Uint8Array, options: RequestOptions): Promise<unknown> {
    return this.replicate({ kind: 'command', data: command }, options);
  }

  /**
   * Whether {@link propose} would refuse a further write because too many wait. A caller that checks this before it parses a write
   * spends little time on refused writes.
   */
  get isFull(): boolean {
    return this.replica.node?.loop.proposals.isFull === true;
  }

  /** Counts a write that a caller refused because of {@link isFull}. */
  recordRefusal(operations = 1): void {
    this.meter.recordOverload(operations);
  }

  /**
   * Resolves when the state machine of this node may answer a read of this level, synchronously in the same turn.
   *
   * @throws StartingError, NoLeaderError (also where no quorum confirmed it in time), ReadTimeoutError,
   *   OverloadedError, ShuttingDownError.
   */
  read(level: ReadLevel, options: RequestOptions): Promise<void> {
    if (level === 'stale') {
      return this.readStale();
    }
    const confirmation = level === 'consistent' ? 'quorum' : 'contact';
    return this.ask((node, caller: Caller<void>, deadlineMs) => {
      node.loop.reads.add(confirmation, this.meter.read(caller, confirmation, options.operations), deadlineMs);
    }, options);
  }

  /** Like {@link read}, for the few reads that check this node itself. They count in no metric, and are accepted under overload. */
  readOwn(options: RequestOptions, confirmation: ReadConfirmation = 'contact'): Promise<void> {
    return this.ask((node, caller: Caller<void>, deadlineMs) => {
      node.loop.reads.addOwn(confirmation, caller, deadlineMs);
    }, options);
  }

  /** Resolves once this node has applied store revision `revision`. @throws ReadTimeoutError, StartingError. */
  waitForRevision(revision: number, options: RequestOptions): Promise<void> {
    return this.ask((node, caller: Caller<void>, deadlineMs) => {
      node.loop.reads.addRevision(revision, caller, deadlineMs);
    }, options);
  }

  /** Whether this node has loaded its data again, and its state is still behind what it had before. */
  get isReplaying(): boolean {
    return this.stateMachine.revision() < this.replica.shownRevision;
  }

  /** Calls `listener` whenever the state of this node has changed. */
  onApplied(listener: () => void): void {
    this.replica.onApplied.push(listener);
  }

  /** Says whether clients wait for changes on this node, and for which: it learns of each commit at once while any do. */
  recordWatched(what: Watched, isWatched: boolean): void {
    if (isWatched) {
      this.watched.add(what);
    } else {
      this.watched.delete(what);
    }
    this.replica.node?.submit({ type: 'watched', isWatched: this.watched.size > 0 });
  }

  /** Changes the members and resolves once the change is committed and applied here. Any node will do. */
  async changeMembership(change: MembershipChange, options: RequestOptions): Promise<MembershipOutcome> {
    const configuration = await this.replicate({ kind: 'change', change }, options);
    const clusterId = this.replica.clusterId ?? '';
    // A change of the members is settled by its configuration entry, whose result is the configuration.
    return { clusterId, configuration: configuration as Configuration };
  }

  /**
   * The error with which {@link changeMembership} would end now if this node leads; null: the change is possible. Changes nothing, and
   * the answer can differ a moment later.
   */
  objectionTo(change: MembershipChange): ConsensusError | null {
    const reason = this.runningNode().core.changeRefusal(change);
    return reason === null ? null : refusalError(reason);
  }

  /** Lets this node remove a member that it has no contact with, where it still leads that term. Does not wait for the result. */
  removeSilent(member: SilentMember): void {
    this.replica.node?.submit({ type: 'removeSilent', ...member });
  }

  /** Adds to {@link events}. */
  recordEvent(text: string): void {
    this.eventLog.record(text);
  }

  /** Adds a warning to {@link events}. */
  recordWarning(text: string): void {
    this.eventLog.warn(text);
  }

  /** The cluster is known to have removed or replaced this node; null: it is a member after all. */
  recordExclusion(exclusion: Exclusion | null): void {
    this.replica.exclusion = exclusion;
    const { id } = this.settings;
    this.eventLog.record(exclusion === null ? `${id} is a member again` : `${id} was ${exclusionWords[exclusion]}`);
  }

  /** The leader has said that this instance is a member. */
  confirmMembership(): void {
    this.replica.confirmMembership();
  }

  /** The present status of this node; computed on each call and cheap. */
  status(): RaftStatus {
    const { node, outage, exclusion } = this.replica;
    const { phase, failure } = this.lifecycle;
    const isMembershipConfirmed = this.replica.isMembershipConfirmed();
    const shell = {
      phase,
      clusterId: this.clusterId,
      failure: (failure ?? outage)?.message ?? null,
      exclusion,
      isMembershipConfirmed,
    };
    return Object.assign(node === null ? this.idleStatus() : nodeStatus(node, this.stateMachine), shell);
  }

  /**
   * Highest level of the replicated state that the program of a member reads; null if this node has no connection to that instance and
   * was not refused for its program.
   */
  readableLevel(id: NodeId, instanceId: InstanceId): number | null {
    return this.transport.readableLevel(id, instanceId);
  }

  /** Whether this node has a connection to a member, whichever of the two has opened it. */
  isConnectedTo(id: NodeId): boolean {
    return this.transport.isConnectedTo(id);
  }

  /** See `LogStore.protection`. */
  get protection(): Protection | null {
    return this.replica.protection;
  }

  /** See `LogStore.hasAsyncStandby`. */
  get hasAsyncStandby(): boolean {
    return this.replica.hasAsyncStandby;
  }

  /** Asks the storage; sizes that it does not report within an election timeout are null. Never rejects. */
  storageSizes(): Promise<StorageSizes> {
    return this.storage.sizes();
  }

  /**
   * What the leader knows of the members; asks it where this node follows. Never rejects: null where no leader
   * answers within half an election timeout.
   */
  memberProgress(): Promise<readonly MemberProgress[] | null> {
    const { node } = this.replica;
    if (node === null || this.leaderId === null) {
      return Promise.resolve(null);
    }
    return new Promise((resolve) => {
      node.loop.progress.add(resolve, this.clock.nowMs() + this.settings.electionTimeoutMs / 2);
      node.scheduleFlush();
    });
  }

  /**
   * Asks the leader to transfer leadership to `target`, or to the voter that stores most, and resolves with the new leader.
   * Writes wait meanwhile. Works on any node.
   *
   * @param term - In any other term, it throws OutdatedChangeError.
   * @throws LeadershipNotTransferredError where that took longer than two election timeouts or the deadline; NoLeaderError.
   */
  async transferLeadership(target: NodeId | null, options: RequestOptions, term?: number): Promise<NodeId> {
    const node = this.runningNode();
    const sinceMs = this.clock.nowMs();
    const before = await this.waitForLeader(options);
    if (before === target) {
      return before;
    }
    if (term !== undefined && term !== node.core.state.currentTerm) {
      throw new OutdatedChangeError('the leader has changed since');
    }
    node.submit({ type: 'transferLeadership', target });
    const leftMs = options.timeoutMs - (this.clock.nowMs() - sinceMs);
    const isDone = (): boolean => {
      const { leaderId } = this;
      return target === null ? leaderId !== null && leaderId !== before : leaderId === target;
    };
    await node.waitUntil(isDone, Math.min(leftMs, 2 * this.settings.electionTimeoutMs));
    const { leaderId } = this;
    if (leaderId === null || !isDone()) {
      throw new LeadershipNotTransferredError(`${before} did not transfer leadership in time`);
    }
    return leaderId;
  }

  /**
   * Resolves with the leader, as soon as one is known.
   *
   * @throws NoLeaderError when none is in time; StartingError.
   */
  async waitForLeader(options: RequestOptions): Promise<NodeId> {
    await this.runningNode().waitUntil(() => this.leaderId !== null, options.timeoutMs);
    const { leaderId } = this;
    if (leaderId === null) {
      throw new NoLeaderError('no leader was found in time');
    }
    return leaderId;
  }

  /**
   * The log's time now, and the revision of the state at the begin of the term; null if this node does not lead, or has not applied an
   * entry of its term yet.
   */
  get leaderTime(): { readonly logMs: number; readonly sinceRevision: number } | null {
    const { node } = this.replica;
    const logMs = node?.core.logTimeMs ?? null;
    if (node === null || logMs === null || node.loop.termStart.term !== node.core.state.currentTerm) {
      return null;
    }
    return { logMs, sinceRevision: node.loop.termStart.revision };
  }

  /** Null while this node belongs to no cluster. */
  get clusterId(): string | null {
    return this.replica.clusterId;
  }

  /** Null unless the cluster is known to have excluded this node. */
  get exclusion(): Exclusion | null {
    return this.replica.exclusion;
  }

  /** Level of the state that this node has applied. */
  get level(): number {
    return this.stateMachine.level;
  }

  /** Size of the log in memory. */
  get logBytes(): number {
    return this.replica.node?.core.state.log.bytes ?? 0;
  }

  /** The members as far as this node knows. */
  get configuration(): Configuration {
    return this.replica.node?.core.state.configuration ?? Configuration.empty;
  }

  /** Whether {@link configuration} includes this instance of the node. */
  get isInConfiguration(): boolean {
    const state = this.replica.node?.core.state;
    return state?.configuration.knows(state.config.nodeId, state.config.instanceId) === true;
  }

  /** The leader as far as this node knows, null where none is known. */
  get leaderId(): NodeId | null {
    return this.replica.node?.core.state.leaderId ?? null;
  }

  /** Milliseconds since the last message of the leader: 0 on the leader, null where there was none. */
  get lastContactMs(): number | null {
    const { node } = this.replica;
    return node === null ? null : lastContactMs(node.core);
  }

  private replicate(
    content: Content,
    options: RequestOptions,
    metered = (caller: Caller<unknown>): Caller<unknown> => caller,
  ): Promise<unknown> {
    return this.ask((node, caller: Caller<unknown>, deadlineMs) => {
      const queueUntilMs = this.clock.nowMs() + (options.queueMs ?? options.timeoutMs);
      node.loop.proposals.add(content, metered(caller), deadlineMs, queueUntilMs);
    }, options);
  }

  private ask<T>(
    add: (node: RaftNode, caller: Caller<T>, deadlineMs: number) => void,
    options: RequestOptions,
  ): Promise<T> {
    return new Promise<T>((resolve, reject) => {
      const node = this.runningNode();
      add(node, { resolve, reject }, this.clock.nowMs() + options.timeoutMs);
      node.scheduleFlush();
    });
  }

  private async readStale(): Promise<void> {
    await this.turnEnd.wait();
    if (this.lifecycle.phase !== 'storageUnavailable' && this.replica.exclusion === null) {
      this.runningNode();
    }
    if (this.isReplaying) {
      throw this.startingError('this node is replaying its log');
    }
  }

  private runningNode(): RaftNode {
    const { node, exclusion } = this.replica;
    const { phase } = this.lifecycle;
    if (phase === 'failed') {
      throw new ShuttingDownError('the storage of this node failed; it is stopping');
    }
    if (exclusion !== null) {
      throw new NoMemberError(`this node was ${exclusionWords[exclusion]}`);
    }
    if (node === null) {
      throw this.startingError(phase === 'joining' ? 'this node has no cluster yet' : 'this node is loading its data');
    }
    return node;
  }

  private startingError(reason: string): StartingError {
    return this.replica.outage === null
      ? new StartingError(reason)
      : new AwaitingStorageError('the storage of this node is unavailable');
  }

  private idleStatus(): NodeStatus {
    return {
      nodeId: this.settings.id,
      instanceId: this.replica.identity?.instanceId ?? '',
      role: 'follower',
      term: 0,
      leaderId: null,
      commitIndex: 0,
      appliedIndex: 0,
      lagEntries: 0,
      firstLogIndex: 1,
      lastLogIndex: 0,
      durableIndex: 0,
      durableTerm: 0,
      snapshotIndex: 0,
      logBytes: 0,
      level: this.stateMachine.level,
      revision: this.stateMachine.revision(),
      checksum: this.stateMachine.checksum(),
      lastContactMs: null,
      configuration: Configuration.empty,
      configurationIndex: 0,
      isStorageStalled: false,
      isStorageFull: this.replica.outage?.isFull === true,
      hasSnapshotFailed: false,
      fullMemberIds: [],
      isReceivingSnapshot: false,
      findings: { comparedIndex: 0, divergences: [] },
    };
  }
}
