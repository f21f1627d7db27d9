import type { MembershipChange } from '../state/conf-change.js';
import type { ChangeMembership } from '../state/messages.js';
import type { RaftState } from '../state/raft-state.js';
import type { ProposalId } from '../state/types.js';
import { respond } from '../replication/propose.js';
import { changeMembership } from './change-membership.js';
import type { ChangeResult } from './change-membership.js';

/** Changes the members for a caller on this node, or forwards the change; its outcome is in the next Ready. */
export function proposeChange(state: RaftState, id: ProposalId, change: MembershipChange): void {
  const { sequence } = id;
  if (!state.isLeader && state.leaderId !== null) {
    state.send({ type: 'changeMembership', to: state.leaderId, id, change });
    state.proposalOutcomes.push({ kind: 'forwarded', sequence, term: state.currentTerm });
    return;
  }
  const result = changeMembership(state, change, id);
  state.proposalOutcomes.push(
    result.kind === 'appended'
      ? { kind: 'accepted', sequence, index: result.index, term: state.currentTerm }
      : { kind: 'refused', sequence, reason: result.reason },
  );
}

/** Another node forwards a change of the members. */
export function handleChangeMembership(state: RaftState, message: ChangeMembership): void {
  const { origin, sequence } = message.id;
  if (!state.forwardLedger.answersFor(message.term) || state.forwardLedger.record(origin, sequence) === 'seen') {
    return;
  }
  const leadsTerm = state.isLeader && message.term === state.currentTerm;
  const result: ChangeResult = leadsTerm
    ? changeMembership(state, message.change, message.id)
    : { kind: 'refused', reason: 'notLeader' };
  respond(state, message, {
    origin,
    accepted: result.kind === 'appended' ? [{ sequence, index: result.index }] : [],
    refused: result.kind === 'refused' ? [{ sequence, reason: result.reason }] : [],
  });
}
