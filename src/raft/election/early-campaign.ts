import type { RaftState } from '../state/raft-state.js';
import type { NodeId } from '../state/types.js';
import { campaign } from './campaign.js';
import { forgetLeader, stepDown } from './transitions.js';

/** Election timeouts that an early campaign lasts. Voters that have seen no refusal grant pre-votes after the first. */
const earlyTimeouts = 2;

/**
 * The peer has refused a connection. If it is the leader, this node forgets it and so grants pre-votes, and the voters campaign in
 * turn, a heartbeat interval apart (ADR 38).
 *
 * A firewall refuses too. Pre-vote and check-quorum protect a leader that a majority still hears, so both are required.
 */
export function handleConnectionRefused(state: RaftState, peerId: NodeId): void {
  const { nodeId, preVote, checkQuorum, heartbeatIntervalTicks, electionTimeoutTicks } = state.config;
  if (!preVote || !checkQuorum || state.role !== 'follower' || state.leaderId !== peerId) {
    return;
  }
  forgetLeader(state);
  if (!state.isVoter) {
    return;
  }
  const rank = state.configuration.voterIds.filter((id) => id !== peerId).indexOf(nodeId);
  state.earlyCampaign = {
    term: state.currentTerm,
    nextTick: state.now + rank * heartbeatIntervalTicks,
    untilTick: state.now + earlyTimeouts * electionTimeoutTicks,
  };
  continueEarlyCampaign(state);
}

/** Starts a pre-vote in this node's turn. A real election raises the term, so it is never repeated early. */
export function continueEarlyCampaign(state: RaftState): void {
  const { earlyCampaign: early, now } = state;
  if (early === null) {
    return;
  }
  if (early.term !== state.currentTerm || state.leaderId !== null || now >= early.untilTick) {
    state.earlyCampaign = null;
  } else if (early.nextTick !== null && now >= early.nextTick) {
    early.nextTick = now + state.configuration.voterIds.length * state.config.heartbeatIntervalTicks;
    campaign(state);
  }
}

/**
 * This node has granted a pre-vote, so it gives up its turns. Of two pre-candidates whose requests cross, the later in rank withdraws:
 * otherwise both would start an election and split the vote.
 */
export function yieldEarlyCampaign(state: RaftState, candidateId: NodeId): void {
  if (state.earlyCampaign === null) {
    return;
  }
  state.earlyCampaign.nextTick = null;
  if (state.role === 'preCandidate' && candidateId < state.config.nodeId) {
    stepDown(state, 'notElected');
  }
}
