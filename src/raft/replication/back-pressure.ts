import type { Progress } from '../facts/progress.js';
import type { RaftState } from '../facts/raft-state.js';
import type { Entry } from '../facts/types.js';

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

/** Call it for each entry that a follower appends. */
export function noteReceived(state: RaftState, { kind, data, index }: Entry): void {
  if (kind === 'command' && state.config.bulkCostOf(data) >= state.config.bulkCostMax) {
    state.wideEntryIndex = index;
  }
}

/** Whether this follower needs a pause in bulk writes. Call it for each heartbeat: that is how it notices slow applying. */
export function needsPause(state: RaftState): boolean {
  if (state.lastApplied >= state.applyMark.index) {
    state.applyMark = { index: state.commitIndex, tick: state.now };
  }
  const isApplyingLate = state.now - state.applyMark.tick >= state.config.heartbeatIntervalTicks;
  const hasWideEntry = state.lastApplied < Math.min(state.wideEntryIndex, state.log.lastIndex);
  // No pause would shorten the log of a node whose disk is full.
  return isApplyingLate || hasWideEntry || (isLogCrowded(state) && !state.isStorageFull);
}

function isLogCrowded({ log, config }: RaftState): boolean {
  return log.bytes > config.logBytesMax * bulkLogPart;
}

function isWaitedFor(state: RaftState, progress: Progress | undefined): boolean {
  const { busySinceTick = null, lastHeardTick = null } = progress ?? {};
  const ticksMax = busyTimeoutsMax * state.config.electionTimeoutTicks;
  return busySinceTick !== null && state.isRecent(lastHeardTick) && state.now - busySinceTick < ticksMax;
}
