import type { RaftState } from '../state/raft-state.js';
import { stepDown } from './transitions.js';

/**
 * A leader without contact with a quorum for an election timeout steps down, so that its clients look for another
 * (Ongaro 2014 §6.2).
 */
export function checkQuorum(state: RaftState): void {
  if (state.isRecent(state.quorumCheckTick)) {
    return;
  }
  state.quorumCheckTick = state.now;
  if (state.config.checkQuorum && !hasActiveQuorum(state)) {
    stepDown(state, 'quorumMissed');
    return;
  }
  for (const progress of state.progress.values()) {
    progress.isActiveSinceCheck = false;
  }
}

function hasActiveQuorum(state: RaftState): boolean {
  const active = state.configuration.voterIds.filter(
    (id) => id === state.config.nodeId || state.progress.get(id)?.isActiveSinceCheck === true,
  );
  return active.length >= state.configuration.quorumSize;
}
