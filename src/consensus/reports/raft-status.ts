export { logLimits, unknownInstance } from '../../raft/index.js';
export type { Divergence, MemberProgress } from '../ports/member-messages.js';
export type { Configuration, MembershipChange, RemovalRefusal } from '../../raft/index.js';
import type { NodePhase } from '../../platform/lifecycle/node-lifecycle.js';
import type { ComparisonFindings, MemberProgress } from '../ports/member-messages.js';
import type { Configuration, LogIndex, NodeId, Role, Term } from '../../raft/index.js';

/** The phase as other nodes and people read it: `storageUnavailable` is called `recovering` there. */
export function shownPhase(phase: NodePhase): Exclude<NodePhase, 'storageUnavailable'> | 'recovering' {
  return phase === 'storageUnavailable' ? 'recovering' : phase;
}

/**
 * How the cluster excluded a node that still has its data.
 *
 * - `removed`: its id is not a member any more.
 * - `replaced`: its id belongs to another instance.
 * - `leftBehind`: the cluster was rescued from the data of another member, in a new epoch.
 */
export type Exclusion = 'removed' | 'replaced' | 'leftBehind';

export const exclusionWords: Readonly<Record<Exclusion, string>> = {
  removed: 'removed',
  replaced: 'replaced',
  leftBehind: 'left behind by a quorum recovery',
};

/** One moment of a node, for people, health checks and metrics. */
export interface RaftStatus {
  readonly nodeId: NodeId;
  readonly instanceId: string;
  readonly clusterId: string | null;
  readonly phase: NodePhase;
  readonly role: Role;
  readonly term: Term;
  readonly leaderId: NodeId | null;
  readonly commitIndex: LogIndex;
  readonly appliedIndex: LogIndex;
  /** Entries that the leader reports as committed and that are not applied here, whether they were received or not. */
  readonly lagEntries: number;
  readonly firstLogIndex: LogIndex;
  readonly lastLogIndex: LogIndex;
  /** The last entry that is durable here, and its term. */
  readonly durableIndex: LogIndex;
  readonly durableTerm: Term;
  readonly snapshotIndex: LogIndex;
  /** Bytes of the entries held in memory. */
  readonly logBytes: number;
  /** Of the replicated state: which commands and forms every member can read. */
  readonly level: number;
  readonly revision: number;
  readonly checksum: string;
  /** Milliseconds since the last contact with a leader; 0 on the leader, null if there was none since the start. */
  readonly lastContactMs: number | null;
  readonly configuration: Configuration;
  /** Index of the entry with these members; above `commitIndex` it may still be overwritten. */
  readonly configurationIndex: LogIndex;
  /** Null: a member, as far as this node knows. */
  readonly exclusion: Exclusion | null;
  /**
   * Whether a leader has listed this instance as a member since the node started. Its stored configuration may be outdated, and
   * heartbeats prove nothing: they name a node id, so they also reach an instance that was replaced.
   */
  readonly isMembershipConfirmed: boolean;
  /** A write takes longer than an election timeout. */
  readonly isStorageStalled: boolean;
  /** Less than the reserve is free, or too little for the snapshot that the log needs. */
  readonly isStorageFull: boolean;
  /** The last snapshot found no space. */
  readonly hasSnapshotFailed: boolean;
  /** The other members that have reported a full storage. Only a leader knows any. */
  readonly fullMemberIds: readonly NodeId[];
  /** The leader is sending its snapshot, so this node cannot serve requests until that is installed. */
  readonly isReceivingSnapshot: boolean;
  /** Results of the latest comparison of the members' states that this node knows of. */
  readonly findings: ComparisonFindings;
  /** Why the storage failed or is unavailable; null if it works. */
  readonly failure: string | null;
}

/** How many healthy voters can fail before no majority is left; null if the leader was not asked. */
export function failuresTolerated(
  configuration: Configuration,
  progress: readonly MemberProgress[] | null,
): number | null {
  if (progress === null) {
    return null;
  }
  const healthy = progress.filter((member) => member.healthy && configuration.isVoter(member.id)).length;
  return Math.max(0, healthy - configuration.quorumSize);
}
