import type { InstallSnapshotResponse } from '../state/messages.js';
import type { RaftState } from '../state/raft-state.js';
import type { LogIndex, NodeId } from '../state/types.js';
import { recordCommitted } from './leader-log.js';
import type { Progress, SnapshotTransfer } from '../state/progress.js';
import { progressOf, replicateTo } from './replicate.js';

/** A follower may be silent for one election timeout for each so many bytes of a snapshot that it loads. */
const loadedBytesPerTimeout = 16 * 2 ** 20;

/** The log is kept for a transfer until it has not advanced for this many election timeouts. */
const stalledTimeouts = 5;

/** The slowest link that a transfer waits for carries this many bytes in an election timeout. */
const sentBytesPerTimeoutMin = 8 * 1024;

/** A chunk that the store was asked for. `data` null: there is no such snapshot any more. */
export interface ReadChunk {
  readonly to: NodeId;
  readonly index: LogIndex;
  readonly chunk: number;
  readonly data: Uint8Array | null;
}

/** Sends a chunk on, unless the follower has moved on meanwhile. */
export function handleChunkRead(state: RaftState, read: ReadChunk): void {
  const progress = state.isLeader ? state.progress.get(read.to) : undefined;
  const transfer = progress?.snapshot ?? null;
  if (progress === undefined || transfer?.metadata.lastIncludedIndex !== read.index) {
    return;
  }
  if (read.data === null) {
    progress.becomeProbe();
    return;
  }
  if (transfer.nextChunk === read.chunk) {
    transfer.sentTick = state.now;
    transfer.sentBytes = read.data.length;
    state.send({
      type: 'installSnapshot',
      to: read.to,
      snapshot: transfer.metadata,
      chunk: read.chunk,
      data: read.data,
    });
  }
}

/** The follower stored a chunk, or installed the whole snapshot. */
export function handleInstallSnapshotResponse(state: RaftState, message: InstallSnapshotResponse): void {
  const progress = progressOf(state, message.from);
  if (message.installed) {
    finish(state, message, progress);
    return;
  }
  const transfer = progress.snapshot;
  const isCurrent =
    transfer?.metadata.lastIncludedIndex === message.snapshotIndex &&
    transfer.metadata.lastIncludedTerm === message.snapshotTerm;
  if (isCurrent && message.nextChunk !== transfer.nextChunk && message.nextChunk < transfer.metadata.chunkCount) {
    if (message.nextChunk > transfer.nextChunk) {
      transfer.waitTicks = 2 * (state.now - transfer.advancedTick);
      transfer.advancedTick = state.now;
    }
    transfer.nextChunk = message.nextChunk;
    askForChunk(state, message.from, progress);
  }
}

/**
 * Asks again for chunks that were not acknowledged in time: they may be lost, or the follower may have restarted.
 *
 * On a slow link each copy delays the chunks behind it. So a chunk gets twice the time that the one before took, and twice as much
 * after each copy.
 */
export function resendOverdueChunks(state: RaftState): void {
  for (const [id, progress] of state.progress) {
    if (progress.snapshot !== null && isOverdue(state, id, progress.snapshot)) {
      if (state.isRecentlyActive(id)) {
        progress.snapshot.waitTicks = 2 * Math.max(progress.snapshot.waitTicks, state.config.electionTimeoutTicks);
      }
      askForChunk(state, id, progress);
    }
  }
}

/** A silent follower is down or its link is congested. It gets the time of the slowest link, or a copy as soon as it responds again. */
function isOverdue(state: RaftState, id: NodeId, { sentTick, sentBytes, waitTicks }: SnapshotTransfer): boolean {
  const slowestTicks = Math.floor(sentBytes / sentBytesPerTimeoutMin) * state.config.electionTimeoutTicks;
  const dueTicks = state.isRecentlyActive(id) ? Math.min(waitTicks, slowestTicks) : slowestTicks;
  return !state.isRecent(sentTick) && state.now - sentTick >= dueTicks;
}

/**
 * The lowest index that the log must keep for snapshots that are being sent; null where there is none.
 *
 * A follower that is silent or accepts no chunk does not count: it may never finish, and the log would fill up for its sake.
 */
export function lowestTransferIndex(state: RaftState): LogIndex | null {
  const indexes = [...state.progress].flatMap(([id, { snapshot }]) =>
    snapshot === null || !(isAdvancing(state, id) || mayBeLoading(state, id))
      ? []
      : [snapshot.metadata.lastIncludedIndex],
  );
  return indexes.length === 0 ? null : Math.min(...indexes);
}

function isAdvancing(state: RaftState, id: NodeId): boolean {
  const advancedTick = progressOf(state, id).snapshot?.advancedTick ?? -Infinity;
  return state.isRecentlyActive(id) && state.now - advancedTick < stalledTimeouts * state.config.electionTimeoutTicks;
}

/** A follower without memory for two states restarts from the snapshot after its last chunk, and needs the entries that follow. */
function mayBeLoading(state: RaftState, id: NodeId): boolean {
  const { snapshot, lastHeardTick } = progressOf(state, id);
  if (snapshot === null || lastHeardTick === null || snapshot.nextChunk < snapshot.metadata.chunkCount - 1) {
    return false;
  }
  const timeouts = snapshot.metadata.byteCount / loadedBytesPerTimeout;
  const { now, config } = state;
  const sinceTick = Math.min(lastHeardTick, snapshot.advancedTick + stalledTimeouts * config.electionTimeoutTicks);
  return now - sinceTick < timeouts * config.electionTimeoutTicks;
}

function finish(state: RaftState, message: InstallSnapshotResponse, progress: Progress): void {
  if (message.snapshotIndex > state.log.lastIndex) {
    return;
  }
  const moved = progress.maybeAdvance(message.snapshotIndex, state.round);
  const isCurrent = progress.snapshot !== null && progress.matchIndex >= progress.snapshot.metadata.lastIncludedIndex;
  if (isCurrent) {
    progress.becomeProbe();
  }
  if (moved) {
    recordCommitted(state);
  }
  replicateTo(state, message.from);
}

function askForChunk(state: RaftState, to: NodeId, progress: Progress): void {
  const transfer = progress.snapshot;
  if (transfer === null) {
    return;
  }
  const { snapshot: newest } = state.log;
  // A transfer that starts again takes the newest snapshot, which may be small enough, and needs less of the log.
  if (transfer.nextChunk === 0 && newest !== null) {
    transfer.metadata = newest;
  }
  transfer.sentTick = state.now;
  const index = transfer.metadata.lastIncludedIndex;
  state.snapshotTasks.push({ kind: 'readChunk', to, index, chunk: transfer.nextChunk });
}
