import { assert } from '../../shared/lib/assert.js';
import type { Configuration } from '../state/configuration.js';
import { encodeConfiguration } from '../state/configuration.js';
import { releaseEarlyReads } from './serve-reads.js';
import type { RaftState } from '../state/raft-state.js';
import type { Entry, EntryKind, LogIndex, ProposalId } from '../state/types.js';
import { advanceCommitIndex } from './commit.js';
import { syncProgress } from './replicate.js';

const noData = new Uint8Array(0);

/** Appends one entry in the leader's own term and returns its index. Nothing is durable or sent yet. */
export function appendAsLeader(
  state: RaftState,
  content: { readonly kind: EntryKind; readonly data: Uint8Array; readonly proposal: ProposalId | null },
): LogIndex {
  assert(state.isLeader, 'only a leader appends');
  const timeMs = Math.max(state.lastEntryTimeMs, logTime(state));
  const { kind, data, proposal } = content;
  const entry: Entry = { index: state.log.lastIndex + 1, term: state.currentTerm, kind, timeMs, proposal, data };
  state.log.append(entry);
  state.lastEntryTimeMs = timeMs;
  return entry.index;
}

/** Opens the term: earlier entries can be committed through it, and reads served (Ongaro 2014 §6.4). */
export function appendNoop(state: RaftState): void {
  appendAsLeader(state, { kind: 'noop', data: noData, proposal: null });
}

/** Appends a configuration, which is in use from now on (Ongaro 2014 §4.1). */
export function appendConfiguration(
  state: RaftState,
  configuration: Configuration,
  proposal: ProposalId | null,
): LogIndex {
  const index = appendAsLeader(state, { kind: 'configuration', data: encodeConfiguration(configuration), proposal });
  syncProgress(state);
  return index;
}

/** Commits what a quorum stores, and lets the reads go on that waited for the first commit of the term. */
export function recordCommitted(state: RaftState): void {
  if (state.commitIndex < state.log.lastIndex && advanceCommitIndex(state)) {
    const nowMs = logTime(state);
    state.commitLatencyTicks = (nowMs - (state.log.entry(state.commitIndex)?.timeMs ?? nowMs)) / state.config.tickMs;
    releaseEarlyReads(state);
  }
}

/** The time of the log: continues from the last entry of earlier terms, and advances only while there is a leader. */
export function logTime(state: RaftState): number {
  return state.leaderClock.timeMs + (state.now - state.leaderClock.tick) * state.config.tickMs;
}

/**
 * Leaves the last `ticks` out of the time of the log if they came at once after a pause, or if no quorum was heard for an election
 * timeout. Another node may have led meanwhile, and keepalives wait in sockets that are still to be read, or did not come through.
 */
export function skipSilence(state: RaftState, ticks: number): void {
  const { electionTimeoutTicks, tickMs } = state.config;
  if (ticks > electionTimeoutTicks || !hearsQuorum(state)) {
    const { tick, timeMs } = state.leaderClock;
    state.leaderClock = { tick, timeMs: timeMs - ticks * tickMs };
  }
}

/** Whether a quorum was heard within the election timeout before `tick`. */
export function hearsQuorum(state: RaftState, tick = state.now): boolean {
  const { voterIds, quorumSize } = state.configuration;
  return voterIds.filter((id) => state.isRecentlyActive(id, tick)).length >= quorumSize;
}
