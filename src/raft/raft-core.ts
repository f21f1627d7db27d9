import type { Random } from '../shared/lib/random.js';
import { countOwnVote } from './election/campaign.js';
import { continueEarlyCampaign, handleConnectionRefused } from './election/early-campaign.js';
import { transferLeadership } from './election/leadership-transfer.js';
import type { CoreConfig } from './state/core-config.js';
import { validateCoreConfig } from './state/core-config.js';
import { idleTicks } from './idle-ticks.js';
import { checkInvariants } from './invariants.js';
import { changeRefusal, removeSilent } from './membership/change-membership.js';
import type { SilentMember } from './membership/change-membership.js';
import type { MembershipChange } from './state/conf-change.js';
import type { Message, Proposal, ProposalRefusal, ReadConfirmation } from './state/messages.js';
import type { DurableState } from './state/raft-state.js';
import { RaftState } from './state/raft-state.js';
import { readIndex } from './replication/serve-reads.js';
import type { Ready, StatusChange } from './state/ready.js';
import { handleChunkStored, handleSnapshotInstalled, handleSnapshotRejected } from './replication/install-snapshot.js';
import { askForCommits } from './replication/append-entries.js';
import { logTime, recordCommitted, skipSilence } from './replication/leader-log.js';
import { proposeChange } from './membership/propose-change.js';
import { propose } from './replication/propose.js';
import type { ReadChunk } from './replication/send-snapshot.js';
import { handleChunkRead, lowestTransferIndex } from './replication/send-snapshot.js';
import { tickCandidate } from './roles/candidate.js';
import { tickFollower } from './roles/follower.js';
import { tickLeader } from './roles/leader.js';
import { step } from './step.js';
import { takeReady } from './take-ready.js';
import type { SnapshotMetadata } from './state/snapshot-metadata.js';
import type { LogIndex, NodeId, ProposalId, Term } from './state/types.js';

/**
 * Raft as a deterministic machine: inputs in, {@link Ready} out.
 *
 * It has no clock, no randomness of its own and does no I/O; its driver takes a `Ready` after each input and
 * carries it out in the documented order. The same inputs give the same outputs.
 *
 * @see Ongaro 2014, chapters 3, 4 and 6.
 */
export class RaftCore {
  /** Every variable of the node; read it, and change it by inputs alone. */
  readonly state: RaftState;
  private lastChange: StatusChange | null = null;

  /**
   * @param config - Checked with `validateCoreConfig`.
   * @param random - Draws the election timeouts.
   * @param durable - What the stores hold; all zero for a new node.
   */
  constructor(config: CoreConfig, random: Random, durable: DurableState) {
    validateCoreConfig(config);
    this.state = new RaftState(config, random, durable);
  }

  /** The time that this node would write into an entry now, in milliseconds; null if it does not lead. */
  get logTimeMs(): number | null {
    return this.state.isLeader ? logTime(this.state) : null;
  }

  /** See {@link idleTicks}. */
  get idleTicks(): number {
    return idleTicks(this.state);
  }

  /** At most {@link idleTicks} ticks have passed. No Ready follows. */
  skip(ticks: number): void {
    this.state.now += ticks;
    this.state.commitHandedTick = this.state.now;
  }

  /** `ticks` ticks have passed. Many at once mean that the process was suspended. */
  tick(ticks: number): void {
    this.state.now += ticks;
    continueEarlyCampaign(this.state);
    switch (this.state.role) {
      case 'follower':
        tickFollower(this.state);
        return;
      case 'preCandidate':
      case 'candidate':
        tickCandidate(this.state);
        return;
      case 'leader':
        skipSilence(this.state, ticks);
        tickLeader(this.state);
    }
  }

  /** Moves the time of the log forward by whole milliseconds, without any timeout of Raft elapsing. For test servers, on the leader. */
  advanceLogTime(ms: number): void {
    const { tick, timeMs } = this.state.leaderClock;
    this.state.leaderClock = { tick, timeMs: timeMs + ms };
  }

  /** A message arrived. */
  step(message: Message): void {
    step(this.state, message);
  }

  /** A peer has refused a new connection, and there is no other to it. */
  connectionRefused(peerId: NodeId): void {
    handleConnectionRefused(this.state, peerId);
  }

  /** Proposes commands of callers on this node; the ids are of this process and grow. */
  propose(proposals: readonly Proposal[]): void {
    propose(this.state, proposals);
  }

  /** Proposes a change of the members. */
  changeMembership(id: ProposalId, change: MembershipChange): void {
    proposeChange(this.state, id, change);
  }

  /** Why this node would refuse the change if it were proposed to it now; null: it would append it. */
  changeRefusal(change: MembershipChange): ProposalRefusal | null {
    return changeRefusal(this.state, change);
  }

  /** Removes a member that this leader has no contact with; see `removeSilent`. */
  removeSilent(member: SilentMember): void {
    removeSilent(this.state, member);
  }

  /** Asks for the index from which on the reads `ids` may be answered here. */
  readIndex(ids: readonly number[], confirmation: ReadConfirmation): void {
    readIndex(this.state, ids, confirmation);
  }

  /** Free storage fell below the reserve, or rose above it: decides which proposals this node accepts as leader. */
  recordStorage(isFull: boolean): void {
    this.state.isStorageFull = isFull;
  }

  /** This node has begun or ended a scrub of its storage. */
  recordScrubbing(isScrubbing: boolean): void {
    this.state.isScrubbing = isScrubbing;
  }

  /** Clients follow the changes on this node, or the last one has left. */
  recordWatched(isWatched: boolean): void {
    this.state.isWatched = isWatched;
    askForCommits(this.state);
  }

  /** Transfers leadership to `target`, or to the voter that stores most. @returns The target, null where nobody can lead. */
  transferLeadership(target: NodeId | null): NodeId | null {
    return transferLeadership(this.state, target);
  }

  /** The write `sequence` is durable, and all before it. */
  persisted(sequence: number): void {
    const { state } = this;
    state.log.writes.complete(sequence);
    if (state.ownVoteWrite !== null && sequence >= state.ownVoteWrite) {
      countOwnVote(state);
    } else if (state.isLeader) {
      recordCommitted(state);
    }
  }

  /** Only the entries up to `index` of the latest `Ready.committed` are applied now. The rest follows {@link applied}. */
  endSliceAt(index: LogIndex): void {
    this.state.applyingIndex = index;
  }

  /** The state machine has applied all entries up to `index`. */
  applied(index: LogIndex): void {
    this.state.lastApplied = Math.max(this.state.lastApplied, index);
  }

  /** A chunk of an own snapshot was read for a follower. */
  chunkRead(read: ReadChunk): void {
    handleChunkRead(this.state, read);
  }

  /** A received chunk is in the draft. */
  chunkStored(stored: { readonly index: LogIndex; readonly term: Term; readonly chunk: number }): void {
    handleChunkStored(this.state, stored);
  }

  /** The received snapshot is durable and the state machine was restored from it. */
  snapshotInstalled(metadata: SnapshotMetadata): void {
    handleSnapshotInstalled(this.state, metadata);
  }

  /** The received snapshot is not valid, or there was no space for it; the state is unchanged. */
  snapshotRejected(): void {
    handleSnapshotRejected(this.state);
  }

  /** A snapshot of this node's own state is durable: the log may be compacted up to it. */
  snapshotTaken(metadata: SnapshotMetadata): void {
    if (metadata.lastIncludedIndex > this.state.log.snapshotIndex) {
      this.state.log.recordSnapshot(metadata);
    }
  }

  /**
   * Removes entries up to `index`, but none above the snapshot, and none that a follower needs after the one that it receives.
   *
   * @returns The index up to which the stored log may be compacted, null where nothing changed.
   */
  compact(index: LogIndex): LogIndex | null {
    const floor = lowestTransferIndex(this.state) ?? index;
    return this.state.log.compact(Math.min(index, floor)) ? this.state.log.firstIndex - 1 : null;
  }

  /** Takes what has to be done for the inputs since the last call. */
  ready(): Ready {
    const ready = takeReady(this.state, this.lastChange);
    this.lastChange = ready.change ?? this.lastChange;
    checkInvariants(this.state);
    return ready;
  }
}
