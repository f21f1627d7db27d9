import type { BulkEntry } from '../state/bulk-window.js';
import type { Progress } from '../state/progress.js';
import type { RaftState } from '../state/raft-state.js';
import { logLimits, logPart } from './log-capacity.js';

/** A follower delays bulk writes for at most this many election timeouts in a row. */
const busyTimeoutsMax = 30;

/** During a pause, bulk writes may cost this part of the log in each election timeout. */
const tricklePart = 1 / 128;

/**
 * The highest cost of a bulk write that this leader may append now, without making small ones wait on any voter (ADR 29). During a
 * pause it grows with the time since the last one, so that a write of moderate size still passes.
 */
export function bulkAllowance(state: RaftState): number {
  const { bulk, config } = state;
  bulk.releaseUntil((entry) => entry.index > state.lastApplied || isInTransit(state, entry));
  const isBusy =
    bulk.appendedCost >= config.unappliedCostMax ||
    state.configuration.voterIds.some((id) => isWaitedFor(state, state.progress.get(id)));
  if (!isBusy && logPart(state) <= logLimits.bulk) {
    return Infinity;
  }
  const timeouts = (state.now - bulk.appendedTick) / config.electionTimeoutTicks;
  const capacityPart = logLimits.trickle - logPart(state);
  return Math.min(timeouts * tricklePart, capacityPart) * config.logBytesMax;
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
  return isApplyingLate || logPart(state) > logLimits.bulk;
}

/**
 * Whether a voter that keeps up has yet to store the entry. It cannot ask for a pause, because heartbeats queue behind the entry. One that
 * takes an election timeout is not waited for until it has caught up.
 */
function isInTransit(state: RaftState, { index, tick }: BulkEntry): boolean {
  const isReceiving = (progress: Progress | undefined): boolean =>
    progress?.state === 'replicate' && progress.matchIndex >= state.bulk.releasedIndex && progress.matchIndex < index;
  return state.isRecent(tick) && state.configuration.voterIds.some((id) => isReceiving(state.progress.get(id)));
}

/** No pause helps a follower whose disk is full. */
function isWaitedFor(state: RaftState, progress: Progress | undefined): boolean {
  const { busySinceTick = null, lastHeardTick = null, isStorageFull = false } = progress ?? {};
  const ticksMax = busyTimeoutsMax * state.config.electionTimeoutTicks;
  return (
    busySinceTick !== null && !isStorageFull && state.isRecent(lastHeardTick) && state.now - busySinceTick < ticksMax
  );
}
