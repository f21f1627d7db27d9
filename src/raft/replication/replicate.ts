import { assert } from '../../shared/lib/assert.js';
import type { RaftState } from '../state/raft-state.js';
import type { InstanceId, LogIndex, NodeId } from '../state/types.js';
import { Progress } from '../state/progress.js';

/** Sends every follower what its window has room for, or the new commit index where it has to learn it. */
export function replicateToAll(state: RaftState): void {
  state.configuration.members.forEach(({ id }) => {
    if (id !== state.config.nodeId) {
      replicateTo(state, id);
    }
  });
}

/** Asks a follower where its log ends, or sends the next batches, or moves it to a snapshot. */
export function replicateTo(state: RaftState, id: NodeId): void {
  const progress = progressOf(state, id);
  while (!progress.isPaused && (progress.state === 'probe' || progress.nextIndex <= state.log.lastIndex)) {
    sendAppend(state, id, state.log.lastIndex);
  }
  announceCommit(state, id, progress);
}

/**
 * Sends the follower an AppendEntries without entries, whose response tells whether a batch was lost. The batch itself is not repeated,
 * because it may only be waiting for the follower's disk.
 */
export function sendProbe(state: RaftState, id: NodeId): void {
  const progress = progressOf(state, id);
  if (progress.state !== 'snapshot') {
    sendAppend(state, id, progress.nextIndex - 1);
  }
}

/**
 * Starts a new heartbeat round: it goes to every member, and the answers confirm the waiting reads (§6.4).
 *
 * The number is never used again, so that an old answer confirms nothing new.
 */
export function broadcastHeartbeat(state: RaftState): void {
  state.round += 1;
  state.isRoundNarrow = false;
  state.heartbeatTick = state.now;
  recordRound(state);
  for (const id of state.otherMembers) {
    sendHeartbeat(state, id, state.round);
  }
}

/**
 * Starts a round for reads that goes only to as many voters as it needs: those that answered their latest round first. If reads still
 * wait at the next tick, a round to every member follows, so a voter that has just stalled delays them by one tick at most.
 */
export function sendNarrowRound(state: RaftState): void {
  const { voterIds, quorumSize } = state.configuration;
  const fastest = voterIds
    .filter((id) => id !== state.config.nodeId)
    .sort(
      (left, right) =>
        ackedRoundOf(state, right) - ackedRoundOf(state, left) ||
        progressOf(state, left).ackRank - progressOf(state, right).ackRank,
    )
    .slice(0, quorumSize - Number(state.isVoter));
  state.round += 1;
  state.isRoundNarrow = true;
  for (const id of fastest) {
    sendHeartbeat(state, id, state.round);
  }
}

export function progressOf(state: RaftState, id: NodeId): Progress {
  const progress = state.progress.get(id);
  assert(progress !== undefined, 'the leader keeps the progress of each member');
  return progress;
}

/** The highest heartbeat round that it answered in this term; 0 of a stranger, and of one that lost what it had stored. */
export function ackedRoundOf(state: RaftState, id: NodeId): number {
  const progress = state.progress.get(id);
  return progress === undefined || progress.isWiped ? 0 : progress.ackedRound;
}

/** Makes the followed members those of the configuration in use; a new instance of a member starts with nothing. */
export function syncProgress(state: RaftState): void {
  const others = state.configuration.members.filter((member) => member.id !== state.config.nodeId);
  const otherIds = new Set(others.map((member) => member.id));
  for (const id of [...state.progress.keys()].filter((known) => !otherIds.has(known))) {
    state.progress.delete(id);
  }
  for (const { id, instanceId } of others) {
    if (state.progress.get(id)?.instanceId !== instanceId) {
      state.progress.set(id, newProgress(state, instanceId));
    }
  }
}

function newProgress(state: RaftState, instanceId: InstanceId): Progress {
  return new Progress({
    instanceId,
    lastIndex: state.log.lastIndex,
    tick: state.now,
    inflightBatchesMax: state.config.inflightBatchesMax,
  });
}

/** Sends one batch of the entries up to `last`, or starts a snapshot if the entry before them was compacted. */
function sendAppend(state: RaftState, id: NodeId, last: LogIndex): void {
  const progress = progressOf(state, id);
  const prevLogIndex = progress.nextIndex - 1;
  const prevLogTerm = state.log.termAt(prevLogIndex);
  if (prevLogTerm === undefined) {
    startSnapshot(state, id, progress);
    return;
  }
  const entries =
    progress.nextIndex > last
      ? []
      : state.log.slice(progress.nextIndex, { last, bytesMax: state.config.appendBytesMax });
  state.send({ type: 'appendEntries', to: id, leaderCommit: state.commitIndex, prevLogIndex, prevLogTerm, entries });
  progress.recordSent(prevLogIndex + entries.length);
  progress.announcedCommit = Math.max(
    progress.announcedCommit,
    Math.min(state.commitIndex, prevLogIndex + entries.length),
  );
}

/** Callers on the member wait until it has applied `index`: it learns at once that this is committed. */
export function recordAwaited(state: RaftState, id: NodeId, index: LogIndex): void {
  const progress = state.progress.get(id);
  if (progress !== undefined) {
    progress.awaitedIndex = Math.max(progress.awaitedIndex, index);
  }
}

/**
 * Announces a new commit index to a follower. Raft leaves open when to do that. A message for each commit would be two
 * of the six messages of a lone write on three nodes, and would wake a process for an entry that nobody awaits there.
 *
 * A follower is therefore told at once only if somebody waits there: for a forwarded write, a read index, a watch or a
 * membership change. The leader sees the first two, and a node with watchers says so in its responses to heartbeats.
 * The first commit of a term is also announced at once, because it decides the entries of earlier leaders. Otherwise
 * the next entries carry the index, or a heartbeat does after at most two ticks.
 *
 * Stale reads at a follower, and reads that wait there for a `min-revision`, can thus see a write two ticks later. If
 * the leader is lost, a few more entries wait for the first commit of the next one.
 *
 * Entries themselves are never held back. Collecting larger batches, or sending them to one follower first, would save
 * processor time on one machine. Between machines, a commit would wait for a slower link or disk.
 */
function announceCommit(state: RaftState, id: NodeId, progress: Progress): void {
  if (!hasUnannouncedCommit(state, progress)) {
    return;
  }
  const { announcedCommit } = progress;
  const isAwaited =
    state.now < progress.watchedUntilTick ||
    Math.max(progress.awaitedIndex, state.log.configurationIndex) > announcedCommit;
  if (isAwaited || state.now > state.commitTick) {
    sendHeartbeat(state, id, 0);
  }
}

export function hasUnannouncedCommit(state: RaftState, progress: Progress): boolean {
  return progress.state === 'replicate' && Math.min(state.commitIndex, progress.matchIndex) > progress.announcedCommit;
}

/** @param round - 0: only announces the commit index and needs no answer. */
function sendHeartbeat(state: RaftState, to: NodeId, round: number): void {
  const progress = progressOf(state, to);
  const leaderCommit = Math.min(state.commitIndex, progress.matchIndex);
  progress.announcedCommit = Math.max(progress.announcedCommit, leaderCommit);
  state.send({ type: 'heartbeat', to, leaderCommit, round });
}

function startSnapshot(state: RaftState, id: NodeId, progress: Progress): void {
  const metadata = state.log.snapshot;
  assert(metadata !== null, 'only entries below a snapshot are compacted');
  progress.becomeSnapshot(metadata, state.now);
  state.snapshotTasks.push({ kind: 'readChunk', to: id, index: metadata.lastIncludedIndex, chunk: 0 });
}

/** Remembers when the round was sent, as long as an answer can still prove a recent contact. */
function recordRound(state: RaftState): void {
  state.roundTicks.set(state.round, state.now);
  for (const [round, tick] of state.roundTicks) {
    if (state.now - tick <= state.config.electionTimeoutTicks) {
      return;
    }
    state.roundTicks.delete(round);
  }
}
