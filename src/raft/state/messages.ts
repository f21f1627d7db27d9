import type { MembershipChange } from './conf-change.js';
import type { SnapshotMetadata } from './snapshot-metadata.js';
import type { Entry, InstanceId, LogIndex, NodeId, ProposalId, Term } from './types.js';

/**
 * What every message between nodes carries.
 *
 * Messages are one-way: a response is a separate message. They may be lost, duplicated and reordered.
 */
export interface Envelope {
  readonly from: NodeId;
  /** The sender's instance id. Its votes and confirmations count only if the configuration lists this instance. */
  readonly fromInstance: InstanceId;
  readonly to: NodeId;
  /** The sender's `currentTerm`; for a pre-vote request and its grant the term that would be campaigned for. */
  readonly term: Term;
}

/** Asks for a vote (§3.4) or, with `preVote`, whether it would be given (§9.6). */
export interface RequestVote extends Envelope {
  readonly type: 'requestVote';
  readonly preVote: boolean;
  readonly lastLogIndex: LogIndex;
  readonly lastLogTerm: Term;
  /** The leader requested this election, so voters may vote even while in contact with a leader (§4.2.3, §3.10). */
  readonly leadershipTransfer: boolean;
}

export interface RequestVoteResponse extends Envelope {
  readonly type: 'requestVoteResponse';
  readonly preVote: boolean;
  readonly granted: boolean;
}

/** Appends `entries` after (prevLogIndex, prevLogTerm) (§3.5). */
export interface AppendEntries extends Envelope {
  readonly type: 'appendEntries';
  readonly prevLogIndex: LogIndex;
  readonly prevLogTerm: Term;
  readonly entries: readonly Entry[];
  readonly leaderCommit: LogIndex;
}

/** Sent once everything it claims is durable on the sender. */
export interface AppendEntriesResponse extends Envelope {
  readonly type: 'appendEntriesResponse';
  readonly success: boolean;
  /** The `prevLogIndex` of the request: distinguishes a stale refusal from a current one. */
  readonly prevLogIndex: LogIndex;
  /** On success: the sender's log matches the leader's up to this index, and is durable. */
  readonly matchIndex: LogIndex;
  /**
   * On failure: the highest index at which the logs can still match, and the sender's term at that index (§3.5, fast
   * backtracking).
   */
  readonly hintIndex: LogIndex;
  readonly hintTerm: Term;
}

/** Maintains leadership, announces the commit index, and carries a round of read confirmation (§6.4). */
export interface Heartbeat extends Envelope {
  readonly type: 'heartbeat';
  /** Never above what the receiver is known to store. */
  readonly leaderCommit: LogIndex;
  /** Grows with every broadcast of this leader and is never used twice in a term. */
  readonly round: number;
}

export interface HeartbeatResponse extends Envelope {
  readonly type: 'heartbeatResponse';
  /** 0 requests a pause (`needsPause`), and is sent before the response to the actual round. */
  readonly round: number;
  /** The sender's free storage is below its reserve. */
  readonly storageFull: boolean;
  /** Last index that is durable on the sender: a voter that reports less than it acknowledged was wiped. */
  readonly durableIndex: LogIndex;
}

/** One chunk of a snapshot (§5.1); the next one follows when this one is acknowledged. */
export interface InstallSnapshot extends Envelope {
  readonly type: 'installSnapshot';
  readonly snapshot: SnapshotMetadata;
  /** Number of this chunk, counting from 0. */
  readonly chunk: number;
  readonly data: Uint8Array;
}

export interface InstallSnapshotResponse extends Envelope {
  readonly type: 'installSnapshotResponse';
  readonly snapshotIndex: LogIndex;
  readonly snapshotTerm: Term;
  /** The chunk that is wanted next; `chunkCount` once the whole snapshot is installed. */
  readonly nextChunk: number;
  readonly installed: boolean;
}

/** Asks the leader for the index that must be applied before a read may be served (§6.4). */
export interface ReadIndexRequest extends Envelope {
  readonly type: 'readIndexRequest';
  /** Identifies the batch of waiting reads on the sender; never used twice by a process. */
  readonly batch: number;
  readonly confirmation: ReadConfirmation;
}

export interface ReadIndexResponse extends Envelope {
  readonly type: 'readIndexResponse';
  readonly batch: number;
  /** Null if the node that was asked is not the leader. */
  readonly readIndex: LogIndex | null;
}

/**
 * How the leader confirms its leadership for a read.
 *
 * - `quorum` (`consistent` reads): by a heartbeat round that starts after the read arrived, or by the request itself if
 *   it comes from a voter that forms a majority with the leader.
 * - `contact` (`default` reads): by contact with a quorum within the last election timeout; otherwise as `quorum`.
 */
export type ReadConfirmation = 'quorum' | 'contact';

/** A command proposed for the log. */
export interface Proposal {
  readonly id: ProposalId;
  readonly data: Uint8Array;
}

/** Forwards proposals. The leader appends each in the message's term or never. */
export interface Propose extends Envelope {
  readonly type: 'propose';
  readonly proposals: readonly Proposal[];
}

/** The outcomes of forwarded proposals. The outcome of a sequence that is in neither list remains unknown. */
export interface ProposeResponse extends Envelope {
  readonly type: 'proposeResponse';
  /** The term in which the proposals were to be appended. */
  readonly proposedTerm: Term;
  readonly origin: string;
  readonly accepted: readonly { readonly sequence: number; readonly index: LogIndex }[];
  readonly refused: readonly { readonly sequence: number; readonly reason: ProposalRefusal }[];
}

/** Why a proposal certainly was not, and never will be, appended. */
export type ProposalRefusal =
  | 'notLeader'
  | 'overloaded'
  | 'transferring'
  | 'changeInProgress'
  | 'conflict'
  | 'notReady'
  | 'storageFull'
  | 'outdated'
  | RemovalRefusal;

/**
 * Why a member cannot be removed or replaced.
 *
 * - `unknownMember`: no member has that id.
 * - `lastVoter`: no voter would be left.
 * - `quorumAtRisk`: the leader has no contact with a majority of the remaining voters.
 */
export type RemovalRefusal = 'unknownMember' | 'lastVoter' | 'quorumAtRisk';

/** Forwards a change of the configuration. The response is a `proposeResponse`. */
export interface ChangeMembership extends Envelope {
  readonly type: 'changeMembership';
  readonly id: ProposalId;
  readonly change: MembershipChange;
}

/** Tells the receiver to campaign at once (§3.10). */
export interface TimeoutNow extends Envelope {
  readonly type: 'timeoutNow';
}

/**
 * Asks the leader to announce each commit immediately for one election timeout, because clients are watching changes on
 * the sender. Sent again with each heartbeat response.
 */
export interface WatchCommits extends Envelope {
  readonly type: 'watchCommits';
}

export type Message =
  | RequestVote
  | RequestVoteResponse
  | AppendEntries
  | AppendEntriesResponse
  | Heartbeat
  | HeartbeatResponse
  | InstallSnapshot
  | InstallSnapshotResponse
  | ReadIndexRequest
  | ReadIndexResponse
  | Propose
  | ProposeResponse
  | ChangeMembership
  | TimeoutNow
  | WatchCommits;

export type MessageType = Message['type'];
