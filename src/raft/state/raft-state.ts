import type { Random } from '../../shared/lib/random.js';
import { BulkWindow } from './bulk-window.js';
import type { CoreConfig } from './core-config.js';
import { RaftLog } from './raft-log.js';
import type { Configuration } from './configuration.js';
import type { Message } from './messages.js';
import { ForwardedReads } from './forwarded-reads.js';
import { LeaderReads } from './read-index.js';
import type { ProposalOutcome, ReadOutcome, SnapshotTask } from './ready.js';
import { ForwardLedger } from './forward-ledger.js';
import type { Progress } from './progress.js';
import type { SnapshotMetadata } from './snapshot-metadata.js';
import type { Entry, HardState, LogIndex, NodeId, Role, RoleReason, Term } from './types.js';

/** The state loaded from storage at startup. */
export interface DurableState {
  readonly hardState: HardState;
  readonly snapshot: SnapshotMetadata | null;
  readonly entries: readonly Entry[];
}

/** A message without the envelope fields that {@link RaftState} fills in. */
export type OutgoingMessage = Message extends infer Each
  ? Each extends Message
    ? Omit<Each, 'from' | 'fromInstance' | 'term'> & { readonly term?: Term }
    : never
  : never;

/** A snapshot that this follower receives (Raft paper §7). */
export interface ReceivingSnapshot {
  readonly from: NodeId;
  readonly term: Term;
  readonly metadata: SnapshotMetadata;
  nextChunk: number;
  /** A chunk is being stored; further ones are ignored until then. */
  isStoring: boolean;
  /** All chunks are stored and the state is being replaced: the log must not move. */
  isInstalling: boolean;
}

/** Leadership is being transferred to `target` (Ongaro 2014 §3.10). */
export interface LeadershipTransfer {
  readonly target: NodeId;
  readonly sinceTick: number;
  isTimeoutNowSent: boolean;
}

/** The leader of `term` has refused a connection, so this voter does not wait for its election timeout (ADR 38). */
interface EarlyCampaign {
  readonly term: Term;
  /** When its next pre-vote starts; null: it has yielded to another voter. */
  nextTick: number | null;
  readonly untilTick: number;
}

/** All variables of Figure 2, and the outbox. The functions in the other folders of `raft/` operate on it. */
export class RaftState {
  // Persistent on all servers.
  currentTerm: Term;
  votedFor: NodeId | null;
  readonly log: RaftLog;

  // Volatile on all servers.
  role: Role = 'follower';
  roleReason: RoleReason = 'started';
  leaderId: NodeId | null = null;
  commitIndex: LogIndex;
  /** Highest commit index that a leader announced; entries up to it may not have arrived yet. */
  heardCommitIndex: LogIndex = 0;
  /** Highest index whose effect is in the state machine. */
  lastApplied: LogIndex;
  /** Highest index that was passed to the driver to be applied. */
  applyingIndex: LogIndex;

  // Time, in ticks since the process began.
  now = 0;
  /** When a message of a leader last arrived, a vote was given or a campaign began. */
  electionTimerTick = 0;
  electionDeadlineTicks = 0;
  /** When a message of a leader last arrived; null: not since the start. */
  leaderHeardTick: number | null = null;
  heartbeatTick = 0;
  quorumCheckTick = 0;
  /**
   * Last tick at which `commitIndex` equaled the one in `handedHardState`. The delay of persisting it counts from here.
   */
  commitHandedTick = 0;
  /** When this node, as leader, last moved its commit index. */
  commitTick = 0;
  /** How long a quorum took to store the entry that it committed then. */
  commitLatencyTicks = 0;
  /** Its storage is expected to stall, while it removes erased values. */
  isScrubbing = false;
  /** Free storage on this node is below the reserve, or too low for the snapshot that is needed to compact its log. */
  isStorageFull = false;
  /** When this node last transferred leadership because its storage stalled or was full; null: never. */
  storageTransferTick: number | null = null;

  // Candidates.
  readonly votes = new Map<NodeId, boolean>();
  /** Sequence of the write that stores this node's vote for itself. The vote counts once that write is durable. */
  ownVoteWrite: number | null = null;
  earlyCampaign: EarlyCampaign | null = null;

  // Leaders.
  readonly progress = new Map<NodeId, Progress>();
  readonly leaderReads = new LeaderReads();
  /** Number of the last heartbeat round; grows through all terms of this process. */
  round = 0;
  /** That round went only to the voters that a quorum needs. */
  isRoundNarrow = false;
  readonly roundTicks = new Map<number, number>();
  leadershipTransfer: LeadershipTransfer | null = null;
  /**
   * The tick at which this node became leader, and the log time at that tick. `timeMs` is reduced by the periods that
   * do not count as log time (`skipSilence`).
   */
  leaderClock = { tick: 0, timeMs: 0 };
  readonly forwardLedger = new ForwardLedger();
  readonly bulk = new BulkWindow();

  // Followers.
  /** Clients are watching changes on this node. */
  isWatched = false;
  readonly forwardedReads: ForwardedReads;
  receiving: ReceivingSnapshot | null = null;
  /** A sample of the commit index and its tick, to measure apply lag (`needsPause`). Resampled once it is applied. */
  applyMark = { index: 0, tick: 0 };
  /** `timeMs` of the last entry of the log. Survives compaction. */
  lastEntryTimeMs: number;

  // Outbox: taken by the next Ready.
  messages: Message[] = [];
  messagesAfterWrite: Message[] = [];
  proposalOutcomes: ProposalOutcome[] = [];
  readOutcomes: ReadOutcome[] = [];
  snapshotTasks: SnapshotTask[] = [];
  handedHardState: HardState;

  constructor(
    readonly config: CoreConfig,
    readonly random: Random,
    durable: DurableState,
  ) {
    this.forwardedReads = new ForwardedReads(config);
    this.log = new RaftLog(durable.snapshot, durable.entries);
    // A snapshot can become durable before the term of its last entry does. In that case no vote was cast in that term.
    this.currentTerm = Math.max(durable.hardState.currentTerm, durable.snapshot?.lastIncludedTerm ?? 0);
    this.votedFor = this.currentTerm > durable.hardState.currentTerm ? null : durable.hardState.votedFor;
    const snapshotIndex = this.log.snapshotIndex;
    this.commitIndex = Math.max(durable.hardState.commitIndex, snapshotIndex);
    this.lastApplied = snapshotIndex;
    this.applyingIndex = snapshotIndex;
    this.lastEntryTimeMs = this.log.entry(this.log.lastIndex)?.timeMs ?? durable.snapshot?.lastIncludedTimeMs ?? 0;
    this.handedHardState = durable.hardState;
    this.resetElectionTimer();
    if (this.isVoter && this.configuration.voterIds.length === 1) {
      // A sole voter needs no other vote.
      this.electionDeadlineTicks = 0;
    }
  }

  get configuration(): Configuration {
    return this.log.configuration;
  }

  /** Whether this node, on this data directory, is a voter of the configuration in use. */
  get isVoter(): boolean {
    const { nodeId, instanceId } = this.config;
    return this.configuration.isVoter(nodeId) && this.configuration.knows(nodeId, instanceId);
  }

  /**
   * Whether this node may campaign: it is a voter, or the change that removes it as a voter is not known to be
   * committed. The cluster may need it as leader to commit that change; it then counts in no quorum
   * (Ongaro 2014 §4.2.2).
   */
  get mayCampaign(): boolean {
    const { log, commitIndex, config } = this;
    if (this.isVoter || log.configurationIndex <= commitIndex) {
      return this.isVoter;
    }
    const committed = log.configurationAsOf(commitIndex);
    return committed.isVoter(config.nodeId) && committed.knows(config.nodeId, config.instanceId);
  }

  get isLeader(): boolean {
    return this.role === 'leader';
  }

  /** Whether the leader committed an entry of its own term, so that its commit index is no longer behind. */
  get hasCommittedInTerm(): boolean {
    return this.log.termAt(this.commitIndex) === this.currentTerm;
  }

  /** Whether this node had contact with a leader within the shortest election timeout, or leads (§4.2.3). */
  get hearsLeader(): boolean {
    if (!this.config.checkQuorum || this.leaderId === null) {
      return false;
    }
    return this.isLeader || this.isRecent(this.electionTimerTick);
  }

  /** Age of the oldest write that is not durable yet, in ticks; 0 where there is none. */
  get storageDelayTicks(): number {
    const { oldestTick } = this.log.writes;
    return oldestTick === null ? 0 : this.now - oldestTick;
  }

  /** Whether a write takes longer than an election timeout: such a node can neither vote nor win. */
  get isStorageStalled(): boolean {
    return this.storageDelayTicks >= this.config.electionTimeoutTicks;
  }

  /** Number of entries known to be committed that have not been passed to the driver to be applied yet. */
  get lagEntries(): number {
    return Math.max(this.heardCommitIndex, this.commitIndex) - this.applyingIndex;
  }

  /** Whether less than an election timeout has passed since `tick`; false for null. */
  isRecent(tick: number | null, now = this.now): boolean {
    return tick !== null && now - tick < this.config.electionTimeoutTicks;
  }

  /** Whether this leader received a message from the member within an election timeout, in its term; true for itself. */
  isRecentlyActive(id: NodeId, now = this.now): boolean {
    return id === this.config.nodeId || this.isRecent(this.progress.get(id)?.lastHeardTick ?? null, now);
  }

  /** Whether the member was recently active and has not lost entries that it acknowledged. */
  isHealthy(id: NodeId): boolean {
    return this.isRecentlyActive(id) && this.progress.get(id)?.isWiped !== true;
  }

  get otherMembers(): NodeId[] {
    return this.configuration.members.map((member) => member.id).filter((id) => id !== this.config.nodeId);
  }

  /** Queues a message that may be sent before the changes of the current input are durable. */
  send(message: OutgoingMessage): void {
    this.messages.push(this.complete(message));
  }

  /** Queues a message that is sent only once all changes so far are durable. */
  sendAfterWrite(message: OutgoingMessage): void {
    this.messagesAfterWrite.push(this.complete(message));
  }

  /** Restarts the election timer with a timeout drawn from [T, 2T). */
  resetElectionTimer(): void {
    const { electionTimeoutTicks } = this.config;
    this.electionTimerTick = this.now;
    this.electionDeadlineTicks = this.random.between({ from: electionTimeoutTicks, until: 2 * electionTimeoutTicks });
  }

  private complete(message: OutgoingMessage): Message {
    const { nodeId, instanceId } = this.config;
    return { term: this.currentTerm, from: nodeId, fromInstance: instanceId, ...message };
  }
}
