import { assert } from '../shared/lib/assert.js';
import type { RaftState } from './state/raft-state.js';

/**
 * Checks what must hold after every input.
 *
 * A failure means that this node's state can no longer be trusted: the process stops before it sends or stores it.
 */
export function checkInvariants(state: RaftState): void {
  const { log } = state;
  assert(log.snapshotIndex <= state.lastApplied, 'a snapshot holds applied entries only');
  assert(state.lastApplied <= state.applyingIndex, 'entries are handed out before they are applied');
  assert(state.applyingIndex <= state.commitIndex, 'only committed entries are applied');
  assert(state.commitIndex <= log.lastIndex, 'committed entries are in the log');
  assert(log.firstIndex - 1 <= log.snapshotIndex, 'only entries below a snapshot are forgotten');
  assert(log.lastTerm <= state.currentTerm, 'no entry is of a term to come');
  assert(log.writes.durableIndex <= log.lastIndex, 'what is durable is in the log');
  assert(state.handedHardState.currentTerm <= state.currentTerm, 'the stored term does not run ahead');
  checkRole(state);
}

function checkRole(state: RaftState): void {
  switch (state.role) {
    case 'leader':
      checkLeader(state);
      return;
    case 'candidate':
      assert(state.votedFor === state.config.nodeId, 'a candidate votes for itself');
      assert(state.leaderId === null, 'a candidate knows no leader');
      return;
    case 'preCandidate':
      assert(state.leaderId === null, 'a candidate knows no leader');
      return;
    case 'follower':
      assert(state.leaderId !== state.config.nodeId, 'a follower follows somebody else');
  }
}

function checkLeader(state: RaftState): void {
  assert(state.leaderId === state.config.nodeId, 'a leader knows that it leads');
  assert(state.receiving?.isInstalling !== true, 'a leader receives no snapshot');
  state.progress.forEach(({ nextIndex, matchIndex }) => {
    assert(nextIndex > matchIndex, 'nextIndex follows matchIndex');
    assert(matchIndex <= state.log.lastIndex, 'a follower stores no more than its leader');
  });
}
