import type { HeldProposal } from '../state/bulk-window.js';
import { proposalOrigin } from '../state/core-config.js';
import type { Proposal, ProposalRefusal, Propose, ProposeResponse } from '../state/messages.js';
import type { RaftState } from '../state/raft-state.js';
import type { LogIndex } from '../state/types.js';
import { bulkAllowance } from './window.js';
import { appendAsLeader } from './leader-log.js';
import { hasLogCapacity } from './log-capacity.js';
import { recordAwaited } from './replicate.js';
import { hasStorageCapacity } from './storage-capacity.js';

/** Appends proposals of this node's callers, or forwards them to the leader. Each has an outcome in the next Ready, unless it is held. */
export function propose(state: RaftState, proposals: readonly Proposal[]): void {
  if (state.isLeader) {
    const hasCapacity = hasStorageCapacity(state);
    for (const proposal of proposals) {
      if (!hasCapacity || !holdIfBulk(state, proposal, null)) {
        reportOwn(state, proposal, appendProposal(state, proposal, hasCapacity));
      }
    }
    return;
  }
  if (state.leaderId === null) {
    for (const { id } of proposals) {
      state.proposalOutcomes.push({ kind: 'refused', sequence: id.sequence, reason: 'notLeader' });
    }
    return;
  }
  for (const batch of batchesOf(proposals, state.config.appendBytesMax)) {
    state.send({ type: 'propose', to: state.leaderId, proposals: batch });
  }
  for (const { id } of proposals) {
    state.proposalOutcomes.push({ kind: 'forwarded', sequence: id.sequence, term: state.currentTerm });
  }
}

/**
 * Another node forwards its callers' proposals: each is appended in the message's term or never.
 *
 * Nothing is said about what this process cannot know: whether an earlier start of it, or a copy of the message,
 * had them appended.
 */
export function handlePropose(state: RaftState, message: Propose): void {
  if (!state.forwardLedger.answersFor(message.term)) {
    return;
  }
  const leadsTerm = state.isLeader && message.term === state.currentTerm;
  const hasCapacity = leadsTerm && hasStorageCapacity(state);
  const sender = { from: message.from, term: message.term };
  const accepted: { sequence: number; index: LogIndex }[] = [];
  const refused: { sequence: number; reason: ProposalRefusal }[] = [];
  for (const proposal of message.proposals) {
    const { origin, sequence } = proposal.id;
    if (
      state.forwardLedger.record(origin, sequence) === 'seen' ||
      (hasCapacity && holdIfBulk(state, proposal, sender))
    ) {
      continue;
    }
    const decided: Decided = leadsTerm
      ? appendProposal(state, proposal, hasCapacity)
      : { kind: 'refused', reason: 'notLeader' };
    if (decided.kind === 'accepted') {
      accepted.push({ sequence, index: decided.index });
    } else {
      refused.push({ sequence, reason: decided.reason });
    }
  }
  respond(state, message, { origin: message.proposals[0]?.id.origin ?? '', accepted, refused });
}

/**
 * Appends the held bulk proposals that there is room for. The others go back to their senders after an election timeout, or at once if
 * they take more memory than half of the log.
 */
export function appendHeld(state: RaftState): void {
  const { bulk } = state;
  if (bulk.held.size === 0) {
    return;
  }
  const hasCapacity = hasStorageCapacity(state);
  const currentAllowance = (): number => (hasCapacity ? bulkAllowance(state) : Infinity);
  let allowance = currentAllowance();
  for (const held of bulk.held) {
    const decided =
      held.cost <= allowance ? appendProposal(state, held.proposal, hasCapacity) : refusalToHold(state, held);
    if (decided === null) {
      continue;
    }
    bulk.take(held);
    reportHeld(state, held, decided);
    if (decided.kind === 'accepted') {
      bulk.recordAppended(decided.index, held.cost, state.now);
      allowance = currentAllowance();
    }
  }
}

/** This node stops leading: the held proposals go back to their senders, for the next leader. */
export function abandonHeld(state: RaftState): void {
  for (const held of state.bulk.clear()) {
    reportHeld(state, held, { kind: 'refused', reason: 'notLeader' });
  }
}

/** The leader says what became of forwarded proposals of this process. */
export function handleProposeResponse(state: RaftState, message: ProposeResponse): void {
  if (message.origin !== proposalOrigin(state.config)) {
    return;
  }
  for (const { sequence, index } of message.accepted) {
    state.proposalOutcomes.push({ kind: 'accepted', sequence, index, term: message.proposedTerm });
  }
  for (const { sequence, reason } of message.refused) {
    state.proposalOutcomes.push({ kind: 'refused', sequence, reason });
  }
}

type Decided =
  | { readonly kind: 'accepted'; readonly index: LogIndex }
  | { readonly kind: 'refused'; readonly reason: ProposalRefusal };

/** @param hasCapacity - As {@link hasStorageCapacity} says: it is the same for all proposals of one input. */
function appendProposal(state: RaftState, proposal: Proposal, hasCapacity: boolean): Decided {
  if (state.leadershipTransfer !== null) {
    return { kind: 'refused', reason: 'transferring' };
  }
  if (!hasCapacity && !state.config.mayUseReserve(proposal.data)) {
    return { kind: 'refused', reason: 'storageFull' };
  }
  if (!hasLogCapacity(state, proposal.data, hasCapacity)) {
    return { kind: 'refused', reason: 'overloaded' };
  }
  return {
    kind: 'accepted',
    index: appendAsLeader(state, { kind: 'command', data: proposal.data, proposal: proposal.id }),
  };
}

/** @returns Whether the proposal is left to {@link appendHeld}. */
function holdIfBulk(state: RaftState, proposal: Proposal, forwarded: HeldProposal['forwarded']): boolean {
  const cost = state.config.bulkCostOf(proposal.data);
  if (cost > 0) {
    state.bulk.hold({ proposal, cost, forwarded, sinceTick: state.now });
  }
  return cost > 0;
}

function refusalToHold(state: RaftState, { sinceTick }: HeldProposal): Decided | null {
  if (state.bulk.heldBytes > state.config.logBytesMax / 2) {
    return { kind: 'refused', reason: 'overloaded' };
  }
  return state.isRecent(sinceTick) ? null : { kind: 'refused', reason: 'notReady' };
}

function reportOwn(state: RaftState, { id: { sequence } }: Proposal, decided: Decided): void {
  // Spelled out: V8 11 gives each object that a spread begins and other names follow a hidden class of its own.
  state.proposalOutcomes.push(
    decided.kind === 'accepted'
      ? { kind: 'accepted', sequence, index: decided.index, term: state.currentTerm }
      : { kind: 'refused', sequence, reason: decided.reason },
  );
}

function reportHeld(state: RaftState, { proposal, forwarded }: HeldProposal, decided: Decided): void {
  const { origin, sequence } = proposal.id;
  if (forwarded === null) {
    reportOwn(state, proposal, decided);
  } else if (decided.kind === 'accepted') {
    respond(state, forwarded, { origin, accepted: [{ sequence, index: decided.index }], refused: [] });
  } else {
    respond(state, forwarded, { origin, accepted: [], refused: [{ sequence, reason: decided.reason }] });
  }
}

/** Cuts proposals into messages of at most `bytesMax`; a larger one travels alone. */
function batchesOf(proposals: readonly Proposal[], bytesMax: number): Proposal[][] {
  const batches: Proposal[][] = [];
  let current: Proposal[] = [];
  let bytes = 0;
  for (const proposal of proposals) {
    if (current.length > 0 && bytes + proposal.data.length > bytesMax) {
      batches.push(current);
      current = [];
      bytes = 0;
    }
    current.push(proposal);
    bytes += proposal.data.length;
  }
  return current.length === 0 ? batches : [...batches, current];
}

/** Answers a node that forwarded proposals. */
export function respond(
  state: RaftState,
  request: Pick<Propose, 'from' | 'term'>,
  outcome: Pick<ProposeResponse, 'origin' | 'accepted' | 'refused'>,
): void {
  recordAwaited(state, request.from, outcome.accepted.at(-1)?.index ?? 0);
  if (outcome.accepted.length > 0 || outcome.refused.length > 0) {
    state.send({ type: 'proposeResponse', to: request.from, proposedTerm: request.term, ...outcome });
  }
}
