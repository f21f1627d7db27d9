import { randomUUID } from 'node:crypto';
import {
  NoLeaderError,
  LeadershipNotTransferredError,
  ReadTimeoutError,
  RemovalRefusedError,
  StartingError,
} from '../../../src/consensus/callers/consensus.errors.js';
import type { ConsensusError } from '../../../src/consensus/callers/consensus.errors.js';
import type {
  MembershipOutcome,
  RaftService,
  ReadLevel,
  RequestOptions,
  Watched,
} from '../../../src/consensus/raft.service.js';
import type { Exclusion, RaftStatus } from '../../../src/consensus/reports/raft-status.js';
import type { StorageSizes } from '../../../src/consensus/reports/storage-sizes.js';
import type { NodePhase } from '../../../src/platform/lifecycle/node-lifecycle.js';
import { unprotected } from '../../../src/consensus/ports/log-store.port.js';
import { Configuration } from '../../../src/raft/index.js';
import type { ComparisonFindings, MemberProgress } from '../../../src/consensus/ports/member-messages.js';
import type { Member, MembershipChange, NodeId } from '../../../src/raft/index.js';
import { decodeCommand } from '../../../src/state-machine/index.js';
import type { CommandEnvelope, KeyValueStore } from '../../../src/state-machine/index.js';

/** Stands in for consensus where HTTP is tested: one node that leads and applies each command at once. */
export class SingleNodeRaft implements Pick<
  RaftService,
  | 'propose'
  | 'proposeOwn'
  | 'readOwn'
  | 'clusterId'
  | 'isConnectedTo'
  | 'isFull'
  | 'recordRefusal'
  | 'read'
  | 'waitForRevision'
  | 'changeMembership'
  | 'objectionTo'
  | 'memberProgress'
  | 'transferLeadership'
  | 'waitForLeader'
  | 'status'
  | 'storageSizes'
  | 'protection'
  | 'leaderId'
  | 'lastContactMs'
  | 'level'
  | 'logBytes'
  | 'configuration'
  | 'isInConfiguration'
  | 'onApplied'
  | 'recordWatched'
  | 'recordEvent'
> {
  /** Settable: what `status()` says. */
  phase: NodePhase = 'running';
  failure: string | null = null;
  isStorageStalled = false;
  exclusion: Exclusion | null = null;
  isMembershipConfirmed = true;
  lagEntries = 0;
  logBytes = 0;
  sizes: StorageSizes = { usedBytes: 4096, freeBytes: 1_000_000 };
  protection: RaftService['protection'] = unprotected;
  leaderId: string | null;
  leaderTime: RaftService['leaderTime'] = null;
  configuration: Configuration;
  /** Thrown instead of the next answer, once. */
  failWith: Error | null = null;
  /** Settable: why the members cannot be changed, or leadership not be transferred. */
  failOnChange: ConsensusError | null = null;
  failOnLeadershipTransfer: Error | null = null;
  /** Settable: every call waits for it. */
  gate = Promise.resolve();
  /** Settable: too many writes wait. */
  isFull = false;
  /** How many writes were refused as {@link isFull}. */
  refusals = 0;
  /** What the last call was told. */
  lastTimeoutMs: number | null = null;
  readonly levels: ReadLevel[] = [];
  /** Settable: what the leader knows of the members; undefined: itself alone. */
  progress: readonly MemberProgress[] | null | undefined;
  /** Settable: what the comparisons of states found. */
  findings: ComparisonFindings = { comparedIndex: 0, divergences: [] };
  /** Called when a request begins to wait for a revision or a leader. */
  onWait: () => void = () => undefined;
  readonly changes: MembershipChange[] = [];
  readonly handOvers: (NodeId | null)[] = [];
  /** The last command that was proposed. */
  lastCommand: CommandEnvelope | null = null;
  /** What was said last. */
  isWatched = false;
  private readonly applied: (() => void)[] = [];
  private index = 0;
  private readonly waiting: { readonly revision: number; readonly resolve: () => void }[] = [];

  constructor(
    readonly self: Member,
    private readonly store: KeyValueStore,
  ) {
    this.leaderId = self.id;
    this.configuration = new Configuration([self]);
  }

  get level(): number {
    return this.store.level;
  }

  get isInConfiguration(): boolean {
    return this.configuration.knows(this.self.id, this.self.instanceId);
  }

  onApplied(listener: () => void): void {
    this.applied.push(listener);
  }

  recordWatched(_what: Watched, isWatched: boolean): void {
    this.isWatched = isWatched;
  }

  recordRefusal(): void {
    this.refusals += 1;
  }

  propose(command: Uint8Array, options: RequestOptions): Promise<unknown> {
    return this.run(options, () => {
      if (this.leaderId === null) {
        throw new NoLeaderError('no leader');
      }
      this.index += 1;
      this.lastCommand = decodeCommand(command);
      const result = this.store.apply({ index: this.index, timeMs: this.index, data: command });
      this.applied.forEach((listener) => {
        listener();
      });
      for (const { revision, resolve } of this.waiting) {
        if (revision <= this.store.revision()) {
          resolve();
        }
      }
      return result;
    });
  }

  proposeOwn(command: Uint8Array, options: RequestOptions): Promise<unknown> {
    return this.propose(command, options);
  }

  read(level: ReadLevel, options: RequestOptions): Promise<void> {
    return this.run(options, () => {
      this.levels.push(level);
      if (this.phase === 'starting') {
        throw new StartingError('starting');
      }
      if (level !== 'stale' && this.leaderId === null) {
        throw new NoLeaderError('no leader');
      }
    });
  }

  async waitForRevision(revision: number, options: RequestOptions): Promise<void> {
    if (this.store.revision() >= revision) {
      return;
    }
    await new Promise<void>((resolve, reject) => {
      const timer = setTimeout(() => {
        reject(new ReadTimeoutError('too late'));
      }, options.timeoutMs);
      const settle = (): void => {
        clearTimeout(timer);
        resolve();
      };
      this.waiting.push({ revision, resolve: settle });
      this.onWait();
    });
  }

  /** What speaks against any removal: that there is no such member, or no other voter. Else what a test has set. */
  objectionTo(change: MembershipChange): ConsensusError | null {
    const { configuration, failOnChange } = this;
    if (change.kind === 'remove' && configuration.member(change.id) === undefined) {
      return new RemovalRefusedError('unknownMember');
    }
    const isLastVoter = change.kind === 'remove' && configuration.voterIds.join() === change.id;
    return isLastVoter ? new RemovalRefusedError('lastVoter') : failOnChange;
  }

  changeMembership(change: MembershipChange, options: RequestOptions): Promise<MembershipOutcome> {
    return this.run(options, () => {
      const objection = this.objectionTo(change);
      if (objection !== null) {
        throw objection;
      }
      this.changes.push(change);
      if (change.kind === 'join') {
        const { member } = change;
        const instanceId = member.instanceId ?? randomUUID();
        this.configuration = this.configuration.with({ ...member, instanceId, role: 'learner' });
      }
      if (change.kind === 'remove') {
        this.configuration = this.configuration.without(change.id);
      }
      return { clusterId: 'cluster-1', configuration: this.configuration };
    });
  }

  transferLeadership(target: NodeId | null, options: RequestOptions): Promise<NodeId> {
    return this.run(options, () => {
      if (this.failOnLeadershipTransfer !== null) {
        throw this.failOnLeadershipTransfer;
      }
      this.handOvers.push(target);
      const next = target ?? this.configuration.voterIds.find((id) => id !== this.leaderId);
      if (next === undefined) {
        throw new LeadershipNotTransferredError('nobody can');
      }
      this.leaderId = next;
      return next;
    });
  }

  waitForLeader(options: RequestOptions): Promise<string> {
    return this.run(options, () => {
      this.onWait();
      if (this.leaderId === null) {
        throw new NoLeaderError('no leader');
      }
      return this.leaderId;
    });
  }

  failOnOwnRead: ConsensusError | null = null;
  readonly clusterId = 'cluster-1';
  unconnectedIds: NodeId[] = [];
  configurationIndex = 0;
  events = [{ time: '2026-01-02T03:04:05.678Z', text: 'role leader in term 3, leader: node01' }];

  memberProgress(): Promise<readonly MemberProgress[] | null> {
    const own = { id: this.self.id, matchIndex: this.index, lastContactMs: 0, healthy: true };
    const known = this.leaderId === this.self.id ? [own] : null;
    return Promise.resolve(this.progress === undefined ? known : this.progress);
  }

  storageSizes(): Promise<StorageSizes> {
    return Promise.resolve(this.sizes);
  }

  readOwn(): Promise<void> {
    return this.failOnOwnRead === null ? Promise.resolve() : Promise.reject(this.failOnOwnRead);
  }

  isConnectedTo(id: NodeId): boolean {
    return !this.unconnectedIds.includes(id);
  }

  recordEvent(): void {
    // Nobody reads the events here.
  }

  /** See `RaftService.readableLevel`: there is no other member. */
  readableLevel(): number | null {
    return null;
  }

  status(): RaftStatus {
    const leads = this.leaderId === this.self.id;
    return {
      level: this.level,
      nodeId: this.self.id,
      instanceId: this.self.instanceId,
      clusterId: 'cluster-1',
      phase: this.phase,
      role: leads ? 'leader' : 'follower',
      term: 3,
      leaderId: this.leaderId,
      commitIndex: this.index,
      appliedIndex: this.index,
      lagEntries: this.lagEntries,
      firstLogIndex: 1,
      lastLogIndex: this.index,
      durableIndex: this.index,
      durableTerm: 3,
      snapshotIndex: 0,
      logBytes: this.logBytes,
      revision: this.store.revision(),
      checksum: this.store.checksum(),
      lastContactMs: this.lastContactMs,
      configuration: this.configuration,
      configurationIndex: this.configurationIndex,
      exclusion: this.exclusion,
      isMembershipConfirmed: this.isMembershipConfirmed,
      isStorageStalled: this.isStorageStalled,
      isStorageFull: false,
      hasSnapshotFailed: false,
      fullMemberIds: [],
      isReceivingSnapshot: false,
      failure: this.failure,
      findings: this.findings,
    };
  }

  get lastContactMs(): number | null {
    return this.leaderId === this.self.id ? 0 : this.leaderId === null ? null : 12.4;
  }

  private run<Result>(options: RequestOptions, action: () => Result): Promise<Result> {
    return this.gate.then(() => {
      this.lastTimeoutMs = options.timeoutMs;
      const { failWith } = this;
      this.failWith = null;
      if (failWith !== null) {
        throw failWith;
      }
      return action();
    });
  }
}
