import type { Progress } from '../facts/progress.js';
import type { RaftState } from '../facts/raft-state.js';

/** Bulk writes leave the rest of the log to other commands. Snapshots begin at half of it. */
const bulkLogPart = 3 / 4;

/** A follower delays bulk writes for at most this many election timeouts in a row. */
const busyTimeoutsMax = 30;

/** Whether this leader may append a bulk write now, without making small ones wait on any voter (ADR 29). */
export function hasBulkRoom(state: RaftState): boolean {
  return (
    !isLogCrowded(state) &&
    state.bulk.costAfter(state.lastApplied) < state.config.bulkCostMax &&
    !state.configuration.voterIds.some((id) => isWaitedFor(state, state.progress.get(id)))
  );
}

/** Whether this follower needs a pause in bulk writes. Call it for each heartbeat: that is how it notices slow applying. */
export function needsPause(state: RaftState): boolean {
  if (state.lastApplied >= state.applyMark.index) {
    state.applyMark = { index: state.commitIndex, tick: state.now };
  }
  const isApplyingLate = state.now - state.applyMark.tick >= state.config.heartbeatIntervalTicks;
  // No pause would shorten the log of a node whose disk is full.
  return isApplyingLate || (isLogCrowded(state) && !state.isStorageFull);
}

function isLogCrowded({ log, config }: RaftState): boolean {
  return log.bytes > config.logBytesMax * bulkLogPart;
}

function isWaitedFor(state: RaftState, progress: Progress | undefined): boolean {
  if (progress?.busySinceTick === undefined || progress.busySinceTick === null) {
    return false;
  }
  const ticksMax = busyTimeoutsMax * state.config.electionTimeoutTicks;
  return state.isRecent(progress.lastHeardTick) && state.now - progress.busySinceTick < ticksMax;
}
