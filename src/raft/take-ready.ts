import type { RaftState } from './state/raft-state.js';
import type { CoreWrite, Ready, StatusChange } from './state/ready.js';
import { forwardReads } from './replication/serve-reads.js';
import { appendHeld } from './replication/propose.js';
import { replicateToAll } from './replication/replicate.js';
import { startReadRound, stepDownIfRemoved } from './roles/leader.js';
import type { Entry, HardState } from './state/types.js';

/**
 * Behind this many writes, responses that bring nothing to store are dropped, as the network might drop them. A hung disk would
 * otherwise collect one for each probe of the leader.
 */
const outstandingWritesMax = 1024;

/** Empties the outbox: everything that has to be done for the inputs since the last Ready. */
export function takeReady(state: RaftState, lastChange: StatusChange | null): Ready {
  if (state.isLeader) {
    appendHeld(state);
    replicateToAll(state);
    startReadRound(state);
    stepDownIfRemoved(state);
  }
  forwardReads(state);
  const write = takeWrite(state);
  const { messages, proposalOutcomes: proposals, readOutcomes: reads, snapshotTasks } = state;
  state.messages = [];
  state.proposalOutcomes = [];
  state.readOutcomes = [];
  state.snapshotTasks = [];
  const committed = takeCommitted(state);
  return {
    write,
    messages,
    committed,
    proposals,
    reads,
    snapshotTasks,
    change: changeSince(state, lastChange),
  };
}

function takeWrite(state: RaftState): CoreWrite | null {
  const { reset, entries } = state.log.takeUnwritten();
  const hardState = takeHardState(state, entries.length > 0 || reset !== null);
  const messagesAfter = state.messagesAfterWrite;
  state.messagesAfterWrite = [];
  const queuesMessages = messagesAfter.length > 0 && state.log.writes.outstandingCount < outstandingWritesMax;
  if (reset === null && entries.length === 0 && hardState === null && !queuesMessages) {
    return null;
  }
  const sequence = state.log.writes.begin(state.log.lastIndex, state.now);
  if (state.role === 'candidate' && state.votes.size === 0 && state.ownVoteWrite === null) {
    state.ownVoteWrite = sequence;
  }
  return { sequence, reset, entries, hardState, messagesAfter };
}

/**
 * Term and vote must be durable at once. The commit index can wait, since it would add a page to each write: it is
 * stored with entries after half of `commitPersistTicks`, and alone after all of them. A batch with one small entry
 * thus writes 1.5 pages of 4 KiB on average, instead of 2.5.
 *
 * Raft needs no stored commit index (Ongaro 2014 §3.8). It lets a restarted node show its former state without a
 * leader, though a state that is up to `commitPersistTicks` older. A running node that reloads its data after an outage
 * makes stale reads wait for a leader rather than go back. `raftd recover` treats the entries of that last period as
 * possibly unacknowledged, and keeps them all.
 */
function takeHardState(state: RaftState, isWriting: boolean): HardState | null {
  const handed = state.handedHardState;
  if (handed.commitIndex === state.commitIndex) {
    state.commitHandedTick = state.now;
  }
  const isChanged = handed.currentTerm !== state.currentTerm || handed.votedFor !== state.votedFor;
  const dueTicks = state.config.commitPersistTicks / (isWriting ? 2 : 1);
  if (!isChanged && state.now - state.commitHandedTick < dueTicks) {
    return null;
  }
  const { currentTerm, votedFor, commitIndex } = state;
  state.handedHardState = { currentTerm, votedFor, commitIndex };
  state.commitHandedTick = state.now;
  return state.handedHardState;
}

function takeCommitted(state: RaftState): readonly Entry[] {
  const isApplying = state.applyingIndex > state.lastApplied;
  const isInstalling = state.receiving?.isInstalling === true;
  if (isApplying || isInstalling || state.commitIndex <= state.lastApplied) {
    return [];
  }
  const limits = { last: state.commitIndex, bytesMax: state.config.applyBytesMax };
  const committed = state.log.slice(state.lastApplied + 1, limits);
  state.applyingIndex = state.lastApplied + committed.length;
  return committed;
}

function changeSince(state: RaftState, last: StatusChange | null): StatusChange | null {
  const { role, roleReason: reason, currentTerm: term, leaderId, configuration } = state;
  const isSame =
    last?.role === role && last.term === term && last.leaderId === leaderId && last.configuration === configuration;
  return isSame ? null : { role, reason, term, leaderId, configuration };
}
