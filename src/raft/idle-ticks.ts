import type { RaftState } from './state/raft-state.js';
import { hearsQuorum } from './replication/leader-log.js';
import { hasUnannouncedCommit } from './replication/replicate.js';

/**
 * How many of the next ticks only advance the time, unless another input arrives. Call it after a Ready.
 *
 * Only the timers of a node without work are computed. Any work in progress gives 0, so a new rule that depends on time needs no more
 * than a condition here.
 */
export function idleTicks(state: RaftState): number {
  if (hasWork(state) || (state.isLeader && hasLeaderWork(state))) {
    return 0;
  }
  const { heartbeatIntervalTicks, electionTimeoutTicks } = state.config;
  const deadlineTick = state.isLeader
    ? Math.min(state.heartbeatTick + heartbeatIntervalTicks, state.quorumCheckTick + electionTimeoutTicks)
    : state.electionTimerTick + state.electionDeadlineTicks;
  // Without a quorum the time of the log stands still.
  return state.isLeader && !hearsQuorum(state, deadlineTick) ? 0 : Math.max(0, deadlineTick - state.now - 1);
}

function hasWork(state: RaftState): boolean {
  return (
    state.log.writes.oldestTick !== null ||
    state.handedHardState.commitIndex !== state.commitIndex ||
    state.isStorageFull ||
    state.earlyCampaign !== null ||
    !state.forwardedReads.isEmpty
  );
}

function hasLeaderWork(state: RaftState): boolean {
  return (
    state.leadershipTransfer !== null ||
    !state.leaderReads.isEmpty ||
    state.bulk.held.size > 0 ||
    state.configuration.members.some(({ id, role, promote }) => {
      const progress = state.progress.get(id);
      const isOwed = progress !== undefined && (progress.snapshot !== null || hasUnannouncedCommit(state, progress));
      return isOwed || (role === 'learner' && promote);
    })
  );
}
