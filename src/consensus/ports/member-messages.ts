import type { Envelope, InstanceId, LogIndex, Message, MessageType, NodeId } from '../../raft/index.js';

/** Everything that nodes send each other: the messages of Raft and the other messages between members. */
export type PeerMessage = Message | MemberMessage;

export type PeerMessageType = MessageType | MemberMessage['type'];

/** Requests and responses about the cluster. The order of entries does not depend on them. */
export type MemberMessage =
  ProgressRequest | ProgressResponse | ComparisonMessage | LeadershipTransferRequest | ScrubRequest | ScrubResponse;

/** The members compare their states with these (ADR 6). */
export type ComparisonMessage = CompareState | CompareStateResponse | StateDiverged;

/** Asks the leader for its {@link MemberProgress}. */
export interface ProgressRequest extends Envelope {
  readonly type: 'progressRequest';
  /** Identifies the request on the sender. */
  readonly request: number;
}

export interface ProgressResponse extends Envelope {
  readonly type: 'progressResponse';
  readonly request: number;
  /** Null: the sender does not lead. */
  readonly members: readonly MemberProgress[] | null;
}

/** What the leader knows of one member. */
export interface MemberProgress {
  readonly id: NodeId;
  readonly matchIndex: LogIndex;
  /** Milliseconds since the leader received a message from the member; 0 for the leader; null: none in this term. */
  readonly lastContactMs: number | null;
  /** The leader had contact within the last election timeout, and the member still has all entries it acknowledged. */
  readonly healthy: boolean;
}

/** The leader asks for the checksum of the state at `index`, its commit index: no member has applied more. */
export interface CompareState extends Envelope {
  readonly type: 'compareState';
  /** Counts the comparisons of the leader's process: identifies the request in its term. */
  readonly round: number;
  readonly index: LogIndex;
  /** The findings of earlier comparisons, so that each member can show them. */
  readonly findings: ComparisonFindings;
}

/** Sent once the member has applied exactly the entries up to `index`. */
export interface CompareStateResponse extends Envelope {
  readonly type: 'compareStateResponse';
  readonly round: number;
  readonly index: LogIndex;
  /** Null: the member no longer has the state at `index`, because it installed a later snapshot. */
  readonly checksum: string | null;
}

/** Reports the members whose states differ, as the comparison `round` of the sender's term has found. */
export interface StateDiverged extends Envelope {
  readonly type: 'stateDiverged';
  readonly round: number;
  readonly divergence: Divergence;
}

/** Asks the leader to transfer leadership. There is no answer: the sender sees who leads afterwards. */
export interface LeadershipTransferRequest extends Envelope {
  readonly type: 'leadershipTransferRequest';
  /** Null: the leader chooses. */
  readonly target: NodeId | null;
}

/** A member waits for its turn to scrub, has it, or has no further use for it. */
export type ScrubStep = 'wait' | 'hold' | 'release';

/** With `refused`, the other voters are no healthy majority. */
export type ScrubVerdict = 'granted' | 'queued' | 'refused';

/** Sent to the leader, from feature level 10 on (ADR 41). */
export interface ScrubRequest extends Envelope {
  readonly type: 'scrubRequest';
  readonly step: ScrubStep;
}

export interface ScrubResponse extends Envelope {
  readonly type: 'scrubResponse';
  readonly verdict: ScrubVerdict;
}

/** What a leader knows of the states of the members. */
export interface ComparisonFindings {
  /** Highest index at which the states of all members were equal; 0: none yet. */
  readonly comparedIndex: LogIndex;
  /** Each member is in at most one of them. */
  readonly divergences: readonly Divergence[];
}

/** Members whose states differ at one index. */
export interface Divergence {
  readonly index: LogIndex;
  /** The checksum of a majority of the voters; null: no majority agrees. */
  readonly majorityChecksum: string | null;
  /** The members with another checksum or, without a majority, all that answered. Never empty. */
  readonly members: readonly DivergedMember[];
  /** Milliseconds since the states of these members were first found to differ. */
  readonly ageMs: number;
}

export interface DivergedMember {
  readonly id: NodeId;
  readonly instanceId: InstanceId;
  readonly checksum: string;
}
