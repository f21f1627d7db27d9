import { majorityValue } from '../state/majority-quorum.js';
import type { AppendEntriesResponse, HeartbeatResponse } from '../state/messages.js';
import { answerLeaderReads } from './serve-reads.js';
import type { RaftState } from '../state/raft-state.js';
import type { NodeId } from '../state/types.js';
import { recordCommitted } from './leader-log.js';
import type { Progress } from '../state/progress.js';
import { ackedRoundOf, progressOf, replicateTo, sendProbe } from './replicate.js';

/** Moves the follower's progress and, with it, the commit index (Figure 2, rules for leaders). */
export function handleAppendEntriesResponse(state: RaftState, message: AppendEntriesResponse): void {
  const progress = progressOf(state, message.from);
  if (!message.success) {
    stepBack(state, message, progress);
    return;
  }
  const moved = progress.maybeAdvance(Math.min(message.matchIndex, state.log.lastIndex), state.round);
  if (progress.state === 'probe') {
    progress.becomeReplicate();
  } else if (progress.state === 'snapshot' && reachedSnapshot(progress)) {
    progress.becomeReplicate();
  }
  if (moved) {
    recordCommitted(state);
  }
  replicateTo(state, message.from);
}

/** Confirms waiting reads, and finds out when a batch was lost on the way. */
export function handleHeartbeatResponse(state: RaftState, message: HeartbeatResponse): void {
  const progress = progressOf(state, message.from);
  if (message.round === 0) {
    progress.hasAskedForPause = true;
    return;
  }
  progress.busySinceTick = progress.hasAskedForPause ? (progress.busySinceTick ?? state.now) : null;
  progress.hasAskedForPause = false;
  progress.isStorageFull = message.storageFull;
  if (message.round > progress.matchRound && message.durableIndex < progress.matchIndex) {
    progress.isWiped = true;
    return;
  }
  if (message.round > progress.ackedRound) {
    progress.ackRank = state.otherMembers.filter((id) => ackedRoundOf(state, id) >= message.round).length;
    progress.ackedRound = message.round;
  }
  progress.contactTick = Math.max(progress.contactTick ?? -1, state.roundTicks.get(message.round) ?? -1);
  resume(state, message.from, progress);
  answerLeaderReads(state, confirmedRound(state));
}

/** The highest round that a quorum of this leader's voters has answered in this term, the leader included. */
export function confirmedRound(state: RaftState): number {
  return majorityValue(state.configuration.voterIds, (id) =>
    id === state.config.nodeId ? state.round : ackedRoundOf(state, id),
  );
}

function stepBack(state: RaftState, message: AppendEntriesResponse, progress: Progress): void {
  const possibleMatch = state.log.lastPossibleMatch({ index: message.hintIndex, term: message.hintTerm });
  if (progress.maybeStepBack(message.prevLogIndex, possibleMatch)) {
    replicateTo(state, message.from);
  }
}

/** The follower answers: resends what a lost message may have held up. */
function resume(state: RaftState, id: NodeId, progress: Progress): void {
  if (progress.state === 'replicate' && progress.inflights.isFull) {
    progress.inflights.freeFirst();
  }
  if (progress.state === 'probe' || progress.matchIndex < state.log.lastIndex) {
    sendProbe(state, id);
    replicateTo(state, id);
  }
}

function reachedSnapshot(progress: Progress): boolean {
  return progress.snapshot !== null && progress.matchIndex >= progress.snapshot.metadata.lastIncludedIndex;
}
