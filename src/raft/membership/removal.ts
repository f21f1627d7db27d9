import type { ProposalRefusal } from '../state/messages.js';
import type { RaftState } from '../state/raft-state.js';
import type { Configuration } from '../state/configuration.js';

/**
 * Why the members may not become `next`, which has a voter less; null: they may, or no voter leaves.
 *
 * The leader must have had contact with a majority of the remaining voters within an election timeout: without a quorum
 * nothing can be committed, the reversal of this change included. This holds for a voter that is removed, replaced by an
 * instance that starts as a learner, or made a learner. A leader may remove itself (Ongaro 2014 §4.2.2).
 */
export function voterLossRefusal(state: RaftState, next: Configuration): ProposalRefusal | null {
  if (state.configuration.voterIds.every((id) => next.isVoter(id))) {
    return null;
  }
  if (next.voterIds.length === 0) {
    return 'lastVoter';
  }
  const healthy = next.voterIds.filter((id) => state.isHealthy(id));
  if (healthy.length >= next.quorumSize) {
    return null;
  }
  // A new leader has not had contact with all healthy members yet.
  return state.isRecent(state.leaderClock.tick) ? 'notReady' : 'quorumAtRisk';
}
