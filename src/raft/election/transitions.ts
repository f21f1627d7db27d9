import { assert } from '../../shared/lib/assert.js';
import type { RaftState } from '../state/raft-state.js';
import { abandonForwardedReads, abandonLeaderReads } from '../replication/serve-reads.js';
import { appendNoop, recordCommitted } from '../replication/leader-log.js';
import { abandonHeld } from '../replication/propose.js';
import { broadcastHeartbeat, syncProgress } from '../replication/replicate.js';
import type { NodeId, RoleReason, Term } from '../state/types.js';

/** Follows `leaderId`, null where no leader is known; a higher term forgets the vote (Raft paper §5.1). */
export function becomeFollower(
  state: RaftState,
  { term, leaderId, reason }: { readonly term: Term; readonly leaderId: NodeId | null; readonly reason: RoleReason },
): void {
  assert(term >= state.currentTerm, 'the term never goes back');
  leaveRole(state);
  if (term > state.currentTerm) {
    state.currentTerm = term;
    state.votedFor = null;
  }
  state.role = 'follower';
  state.roleReason = reason;
  state.leaderId = leaderId;
  state.resetElectionTimer();
}

/** Starts a pre-vote, which asks whether an election can be won: the term stays (Ongaro 2014 §9.6). */
export function becomePreCandidate(state: RaftState, reason: RoleReason): void {
  assert(!state.isLeader, 'a leader does not campaign');
  leaveRole(state);
  state.role = 'preCandidate';
  state.roleReason = reason;
  state.leaderId = null;
  state.resetElectionTimer();
}

/** Starts a new term and votes for itself; the vote counts once it is durable. */
export function becomeCandidate(state: RaftState, reason: RoleReason): void {
  assert(!state.isLeader, 'a leader does not campaign');
  leaveRole(state);
  state.role = 'candidate';
  state.roleReason = reason;
  state.leaderId = null;
  state.currentTerm += 1;
  state.votedFor = state.config.nodeId;
  state.resetElectionTimer();
}

/** Leads the term: appends the first entry of the term and sends a heartbeat to all members (Figure 2, rules for leaders). */
export function becomeLeader(state: RaftState): void {
  assert(state.role === 'candidate', 'only a candidate is elected');
  state.votes.clear();
  state.role = 'leader';
  state.leaderId = state.config.nodeId;
  state.progress.clear();
  state.roundTicks.clear();
  state.quorumCheckTick = state.now;
  state.leaderClock = { tick: state.now, timeMs: state.lastEntryTimeMs };
  state.forwardLedger.open(state.currentTerm);
  syncProgress(state);
  appendNoop(state);
  recordCommitted(state);
  broadcastHeartbeat(state);
}

/** Becomes a follower without a leader in the same term. */
export function stepDown(state: RaftState, reason: RoleReason): void {
  becomeFollower(state, { term: state.currentTerm, leaderId: null, reason });
}

/** The leader is silent or refuses connections: this follower waits for another. */
export function forgetLeader(state: RaftState): void {
  state.leaderId = null;
  abandonForwardedReads(state);
}

function leaveRole(state: RaftState): void {
  if (state.isLeader) {
    abandonLeaderReads(state);
    abandonHeld(state);
    state.progress.clear();
    state.leadershipTransfer = null;
  }
  abandonForwardedReads(state);
  state.votes.clear();
  state.ownVoteWrite = null;
}
