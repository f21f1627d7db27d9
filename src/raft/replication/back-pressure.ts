import { smallWriteBytesMax } from '../../lib/write-cost.js';
import type { BulkEntry } from '../facts/bulk-queue.js';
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
  bulk.releaseUntil((entry) => entry.index > state.lastApplied || isInTransit(state, entry));
  const isBusy =
    bulk.appendedCost >= config.unappliedCostMax ||
    state.configuration.voterIds.some((id) => isWaitedFor(state, state.progress.get(id)));
  followWideEntry(state, isBusy);
  if (!isBusy && state.now >= bulk.restUntilTick && logPart(state) <= logLimits.bulk) {
    return Infinity;
  }
  const timeouts = (state.now - bulk.appendedTick) / config.electionTimeoutTicks;
  const roomPart = logLimits.trickle - logPart(state);
  return Math.min(timeouts * tricklePart, roomPart) * config.logBytesMax;
}

/** Call it for each entry that a follower appends. */
export function noteReceived(state: RaftState, { kind, data, index }: Entry): void {
  const { bulkCostOf, bulkCostMax } = state.config;
  if (kind === 'command' && data.length > smallWriteBytesMax && bulkCostOf(data) >= bulkCostMax) {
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
  return isApplyingLate || state.hasWideEntry || logPart(state) > logLimits.bulk;
}

/**
 * Begins one rest when the voters have applied a wide entry. They parse the next bodies, collect garbage and continue their snapshots
 * then. Beside the next entry, that work would double the time for which small writes wait.
 */
function followWideEntry({ bulk, config, now }: RaftState, isBusy: boolean): void {
  const { wide } = bulk;
  if (wide === null) {
    return;
  }
  if (isBusy) {
    wide.busyTick = now;
  } else {
    bulk.restUntilTick =
      wide.busyTick + Math.min(wide.busyTick - wide.sinceTick, config.electionTimeoutTicks) * restPart;
    bulk.wide = null;
  }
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
