import { campaign } from '../election/campaign.js';
import { handleTimeoutNow } from '../election/leadership-transfer.js';
import type { AppendEntries, Heartbeat, InstallSnapshot, Message } from '../state/messages.js';
import type { RaftState } from '../state/raft-state.js';
import { abandonForwardedReads } from '../replication/serve-reads.js';
import { handleAppendEntries, handleHeartbeat } from '../replication/append-entries.js';
import { handleInstallSnapshot } from '../replication/install-snapshot.js';
import { becomeFollower } from '../election/transitions.js';

/** The messages that only a leader sends, to followers of its term. */
export type LeaderMessage = AppendEntries | Heartbeat | InstallSnapshot;

export function isFromLeader(message: Message): message is LeaderMessage {
  return message.type === 'appendEntries' || message.type === 'heartbeat' || message.type === 'installSnapshot';
}

/** The election timer ran out: tries to lead (Raft paper §5.2). */
export function tickFollower(state: RaftState): void {
  if (state.now - state.electionTimerTick >= state.electionDeadlineTicks) {
    campaign(state);
  }
}

/** Messages of the own term as a follower or learner. */
export function stepFollower(state: RaftState, message: Message): void {
  if (isFromLeader(message)) {
    follow(state, message);
  } else if (message.type === 'timeoutNow') {
    handleTimeoutNow(state, message);
  }
}

/** A message of the term's leader: the sender leads, and a candidate of this term lost. */
export function follow(state: RaftState, message: LeaderMessage): void {
  if (state.role !== 'follower') {
    becomeFollower(state, { term: state.currentTerm, leaderId: message.from, reason: 'leaderHeard' });
  }
  if (state.leaderId !== message.from) {
    abandonForwardedReads(state);
    state.leaderId = message.from;
  }
  state.electionTimerTick = state.now;
  state.leaderHeardTick = state.now;
  switch (message.type) {
    case 'appendEntries':
      handleAppendEntries(state, message);
      return;
    case 'heartbeat':
      handleHeartbeat(state, message);
      return;
    case 'installSnapshot':
      handleInstallSnapshot(state, message);
  }
}
