import { handleRequestVote } from './election/vote.js';
import type { Message } from './state/messages.js';
import type { RaftState } from './state/raft-state.js';
import { handleReadIndexRequest, handleReadIndexResponse } from './replication/serve-reads.js';
import { handlePropose, handleProposeResponse } from './replication/propose.js';
import { handleChangeMembership } from './membership/propose-change.js';
import { stepCandidate } from './roles/candidate.js';
import { isFromLeader, stepFollower } from './roles/follower.js';
import { stepLeader } from './roles/leader.js';
import { becomeFollower } from './election/transitions.js';

/** Takes one message: first its term (Raft paper §5.1), then its content. */
export function step(state: RaftState, message: Message): void {
  if (message.to !== state.config.nodeId || message.from === state.config.nodeId) {
    return;
  }
  if (isUnwantedCampaign(state, message)) {
    return;
  }
  if (message.term > state.currentTerm && !namesFutureTerm(message)) {
    const leaderId = isFromLeader(message) ? message.from : null;
    const reason = leaderId === null ? 'termRaised' : 'leaderHeard';
    becomeFollower(state, { term: message.term, leaderId, reason });
  }
  if (stepInAnyTerm(state, message)) {
    return;
  }
  if (message.term < state.currentTerm) {
    informOldLeader(state, message);
    return;
  }
  stepByRole(state, message);
}

/**
 * A node ignores a real request for a vote while it has contact with a leader, so that a node that was removed or cut
 * off cannot depose it with a higher term (Ongaro 2014 §4.2.3).
 */
function isUnwantedCampaign(state: RaftState, message: Message): boolean {
  const isCampaign = message.type === 'requestVote' && !message.preVote && !message.leadershipTransfer;
  return isCampaign && message.term > state.currentTerm && state.hearsLeader;
}

/** A pre-vote and its grant carry the term of the possible campaign: no node is in it yet (§9.6). */
function namesFutureTerm(message: Message): boolean {
  switch (message.type) {
    case 'requestVote':
      return message.preVote;
    case 'requestVoteResponse':
      return message.preVote && message.granted;
    default:
      return false;
  }
}

/** Takes messages that count in any term. @returns False for all other messages. */
function stepInAnyTerm(state: RaftState, message: Message): boolean {
  switch (message.type) {
    case 'requestVote':
      handleRequestVote(state, message);
      return true;
    case 'propose':
      handlePropose(state, message);
      return true;
    case 'proposeResponse':
      handleProposeResponse(state, message);
      return true;
    case 'changeMembership':
      handleChangeMembership(state, message);
      return true;
    case 'readIndexRequest':
      handleReadIndexRequest(state, message);
      return true;
    case 'readIndexResponse':
      handleReadIndexResponse(state, message);
      return true;
    default:
      return false;
  }
}

/** A leader of an earlier term learns from the refusal that there is a later term. */
function informOldLeader(state: RaftState, message: Message): void {
  if (!isFromLeader(message)) {
    return;
  }
  state.send({
    type: 'appendEntriesResponse',
    to: message.from,
    success: false,
    prevLogIndex: 0,
    matchIndex: 0,
    hintIndex: 0,
    hintTerm: 0,
  });
}

function stepByRole(state: RaftState, message: Message): void {
  switch (state.role) {
    case 'follower':
      stepFollower(state, message);
      return;
    case 'preCandidate':
    case 'candidate':
      stepCandidate(state, message);
      return;
    case 'leader':
      stepLeader(state, message);
  }
}
