import type { Proposal } from './messages.js';
import type { LogIndex, NodeId, Term } from './types.js';

/** A bulk proposal that the leader has not appended yet. */
export interface HeldProposal {
  readonly proposal: Proposal;
  readonly cost: number;
  /** The node that forwarded it, and the term of that message; null if it is the leader's own. */
  readonly forwarded: { readonly from: NodeId; readonly term: Term } | null;
  readonly sinceTick: number;
}

/** The bulk proposals of a leader, from their arrival until it has applied them. */
export class BulkQueue {
  /** Oldest first. */
  readonly held = new Set<HeldProposal>();
  heldBytes = 0;
  /** When the last one was appended. */
  appendedTick = 0;
  /** The end of the rest after the latest wide entry. */
  restUntilTick = 0;
  /** A wide entry that the voters may still be applying: when it was appended, and when they were last seen busy. */
  wide: { readonly sinceTick: number; busyTick: number } | null = null;
  private readonly appended: { readonly index: LogIndex; readonly cost: number }[] = [];
  private appendedCost = 0;

  hold(held: HeldProposal): void {
    this.held.add(held);
    this.heldBytes += held.proposal.data.length;
  }

  take(held: HeldProposal): void {
    this.held.delete(held);
    this.heldBytes -= held.proposal.data.length;
  }

  noteAppended(index: LogIndex, cost: number, tick: number): void {
    this.appendedTick = tick;
    this.appended.push({ index, cost });
    this.appendedCost += cost;
  }

  /** The cost of the bulk entries after `lastApplied`, which must not decrease from call to call. */
  costAfter(lastApplied: LogIndex): number {
    while ((this.appended[0]?.index ?? Infinity) <= lastApplied) {
      this.appendedCost -= this.appended.shift()?.cost ?? 0;
    }
    return this.appendedCost;
  }

  /** Forgets everything. @returns The proposals that were held. */
  clear(): HeldProposal[] {
    this.appended.length = 0;
    this.appendedCost = 0;
    this.wide = null;
    this.restUntilTick = 0;
    const held = [...this.held];
    this.held.clear();
    this.heldBytes = 0;
    return held;
  }
}
