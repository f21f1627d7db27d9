import type { Progress } from '../facts/progress.js';
import type { RaftState } from '../facts/raft-state.js';
import type { Entry } from '../facts/types.js';
import { logLimits, logPart } from './log-room.js';

/** A follower delays bulk writes for at most this many election timeouts in a row. */
const busyTimeoutsMax = 30;

/** During a pause, bulk writes may cost this part of the log in each election timeout. */
const tricklePart = 1 / 128;

/** The rest after a wide entry, as a part of the time that it took, or of an election timeout. */
const restPart = 3 / 4;

/**
 * The highest cost of a bulk write that this leader may append now, without making small ones wait on any voter (ADR 29). During a
 * pause it grows with the time since the last one, so that a write of moderate size still passes.
 */
export function bulkAllowance(state: RaftState): number {
  const { bulk, config } = state;
  const isBusy =
    bulk.costAfter(state.lastApplied) >= config.bulkCostMax ||
    state.configuration.voterIds.some((id) => isWaitedFor(state, state.progress.get(id)));
  if (isBusy && bulk.wideBusyTick !== null) {
    bulk.wideBusyTick = state.now;
  }
  if (!isBusy && !isResting(state) && logPart(state) <= logLimits.bulk) {
    return Infinity;
  }
  const timeouts = (state.now - bulk.appendedTick) / config.electionTimeoutTicks;
  const roomPart = logLimits.trickle - logPart(state);
  return Math.min(timeouts * tricklePart, roomPart) * config.logBytesMax;
}

/** Call it for each entry that a follower appends. */
export function noteReceived(state: RaftState, { kind, data, index }: Entry): void {
  if (kind === 'command' && state.config.bulkCostOf(data) >= state.config.bulkCostMax) {
    state.wideEntryIndex = index;
  }
}

/**
 * Whether this follower needs a pause in bulk writes or, with a full disk, in all commands but remedies. Call it for each heartbeat:
 * that is how it notices slow applying.
 */
export function needsPause(state: RaftState): boolean {
  if (state.lastApplied >= state.applyMark.index) {
    state.applyMark = { index: state.commitIndex, tick: state.now };
  }
  if (state.isStorageFull) {
    return logPart(state) > logLimits.urgent;
  }
  const isApplyingLate = state.now - state.applyMark.tick >= state.config.heartbeatIntervalTicks;
  const hasWideEntry = state.lastApplied < Math.min(state.wideEntryIndex, state.log.lastIndex);
  return isApplyingLate || hasWideEntry || logPart(state) > logLimits.bulk;
}

/**
 * After a wide entry the nodes parse the next bodies, collect garbage and continue their snapshots. Beside the next entry, that work
 * would double the time for which small writes wait.
 */
function isResting({ bulk: { wideBusyTick, appendedTick }, config, now }: RaftState): boolean {
  return (
    wideBusyTick !== null &&
    now - wideBusyTick < Math.min(wideBusyTick - appendedTick, config.electionTimeoutTicks) * restPart
  );
}

/** No pause helps a follower whose disk is full. */
function isWaitedFor(state: RaftState, progress: Progress | undefined): boolean {
  const { busySinceTick = null, lastHeardTick = null, isStorageFull = false } = progress ?? {};
  const ticksMax = busyTimeoutsMax * state.config.electionTimeoutTicks;
  return (
    busySinceTick !== null && !isStorageFull && state.isRecent(lastHeardTick) && state.now - busySinceTick < ticksMax
  );
}
