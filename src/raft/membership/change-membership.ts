import type { ProposalRefusal } from '../state/messages.js';
import type { RaftState } from '../state/raft-state.js';
import { appendConfiguration, logTime } from '../replication/leader-log.js';
import type { InstanceId, LogIndex, NodeId, ProposalId, Term } from '../state/types.js';
import { nextConfiguration } from '../state/conf-change.js';
import type { ChangeCondition, MembershipChange } from '../state/conf-change.js';
import type { Configuration } from '../state/configuration.js';
import { voterLossRefusal } from './removal.js';

export type ChangeResult =
  | { readonly kind: 'appended'; readonly index: LogIndex }
  | { readonly kind: 'refused'; readonly reason: ProposalRefusal };

/** A member on the data directory that was admitted, and the term of the leader that has no contact with it. */
export interface SilentMember {
  readonly id: NodeId;
  readonly instanceId: InstanceId;
  readonly term: Term;
}

/** Appends a change of the members, where {@link changeRefusal} has nothing against it. */
export function changeMembership(
  state: RaftState,
  change: MembershipChange,
  proposal: ProposalId | null,
): ChangeResult {
  const next = decide(state, change);
  return typeof next === 'string'
    ? { kind: 'refused', reason: next }
    : { kind: 'appended', index: appendConfiguration(state, next, proposal) };
}

/**
 * The leader of that term removes a member without contact, by the rules of any removal.
 *
 * Another leader has to judge for itself: the request is not forwarded. A refused removal may be tried again.
 */
export function removeSilent(state: RaftState, { id, instanceId, term }: SilentMember): void {
  const isOwnJudgement = state.isLeader && state.currentTerm === term && state.configuration.knows(id, instanceId);
  if (isOwnJudgement && !state.isRecentlyActive(id)) {
    changeMembership(state, { kind: 'remove', id }, null);
  }
}

/** What this node would answer to the change at this moment; null: it would append it. Nothing is changed. */
export function changeRefusal(state: RaftState, change: MembershipChange): ProposalRefusal | null {
  const next = decide(state, change);
  return typeof next === 'string' ? next : null;
}

/**
 * The members after the change, or why there is none now. One change goes at a time.
 *
 * None before an entry of this term is committed: the configuration that this leader started with may still be
 * overwritten, and two changes that overlap in no quorum could both be in use (the bug of 2015).
 *
 * @see Ongaro 2014 §4.1 and its correction of 2015.
 */
function decide(state: RaftState, change: MembershipChange): Configuration | ProposalRefusal {
  if (!state.isLeader) {
    return 'notLeader';
  }
  if (!state.hasCommittedInTerm) {
    return 'notReady';
  }
  if (state.log.configurationIndex > state.commitIndex) {
    return 'changeInProgress';
  }
  if (state.leadershipTransfer !== null) {
    return 'transferring';
  }
  if (change.condition !== undefined && isOutdated(state, change.condition)) {
    return 'outdated';
  }
  if (change.kind === 'remove' && state.configuration.member(change.id) === undefined) {
    return 'unknownMember';
  }
  const next = nextConfiguration(state.configuration, change);
  return next === null ? 'conflict' : (voterLossRefusal(state, next) ?? next);
}

/** After a snapshot was loaded, `configurationIndex` is that of the snapshot. That can only cause a needless refusal. */
function isOutdated(state: RaftState, { unchangedSince, expiresMs }: ChangeCondition): boolean {
  return state.log.configurationIndex > unchangedSince || logTime(state) >= expiresMs;
}
