import { at } from '../../shared/lib/assert.js';
import type { NodeId } from './types.js';

/** The smallest number of voters that is a majority of `voterCount`. */
export function quorumSize(voterCount: number): number {
  return Math.floor(voterCount / 2) + 1;
}

/**
 * The highest value that a majority of the voters has reached; 0 where there is no voter.
 *
 * With match indexes it is the index that a majority stores (Raft paper §5.3, rules for leaders).
 */
export function majorityValue(voterIds: readonly NodeId[], valueOf: (id: NodeId) => number): number {
  if (voterIds.length === 0) {
    return 0;
  }
  const descending = voterIds.map(valueOf).sort((left, right) => right - left);
  return at(descending, quorumSize(voterIds.length) - 1);
}

export type VoteResult = 'won' | 'lost' | 'pending';

/** The result of the votes so far; a missing response counts for neither side. */
export function voteResult(voterIds: readonly NodeId[], votes: ReadonlyMap<NodeId, boolean>): VoteResult {
  const quorum = quorumSize(voterIds.length);
  const granted = voterIds.filter((id) => votes.get(id) === true).length;
  const refused = voterIds.filter((id) => votes.get(id) === false).length;
  if (voterIds.length > 0 && granted >= quorum) {
    return 'won';
  }
  return refused > voterIds.length - quorum ? 'lost' : 'pending';
}
