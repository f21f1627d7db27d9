import type { StoredIdentity } from '../../consensus/ports/log-store.port.js';
import type { InstanceId, LogIndex, Term } from '../../raft/index.js';
import { isLaterEpoch } from '../../shared/rules/cluster-epoch.js';
import type { LogPosition } from './log-position.js';

/** How far the writes to a log have come. */
export interface LogReach {
  readonly instanceId: InstanceId;
  readonly clusterId: string | null;
  readonly currentTerm: Term;
  readonly hasVoted: boolean;
  readonly lastTerm: Term;
  readonly lastIndex: LogIndex;
}

export function reachOf(
  { instanceId, clusterId }: Pick<StoredIdentity, 'instanceId' | 'clusterId'>,
  { hardState, lastTerm, lastIndex }: LogPosition,
): LogReach {
  const [currentTerm, hasVoted] = [hardState?.currentTerm ?? 0, (hardState?.votedFor ?? null) !== null];
  return { instanceId, clusterId, currentTerm, hasVoted, lastTerm, lastIndex };
}

/**
 * Whether a log lacks writes that it had stored at some earlier time, given that it can only lose its latest ones.
 *
 * It compares only what never goes back, in any release: the epoch, the term within an epoch, and the vote and the entries of that term.
 * A log that ends in an earlier term can be cut by the leader, and no commit has counted on those entries (Ongaro 2014 §3.6.2).
 */
export function hasLostWrites(found: LogReach, earlier: LogReach): boolean {
  if (found.instanceId !== earlier.instanceId) {
    return false;
  }
  if (found.clusterId !== earlier.clusterId) {
    return earlier.clusterId !== null && !isLaterEpoch(found.clusterId ?? '', earlier.clusterId);
  }
  if (found.currentTerm !== earlier.currentTerm) {
    return found.currentTerm < earlier.currentTerm;
  }
  return (earlier.hasVoted && !found.hasVoted) || endInTerm(found) < endInTerm(earlier);
}

function endInTerm({ currentTerm, lastTerm, lastIndex }: LogReach): LogIndex {
  return lastTerm === currentTerm ? lastIndex : 0;
}
