import { assert } from '../../shared/lib/assert.js';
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

export interface BulkEntry {
  readonly index: LogIndex;
  readonly cost: number;
  /** Tick at which the entry was appended. */
  readonly tick: number;
}

/** Tracks a leader's bulk proposals from their arrival until it has applied them and its voters have stored them. */
export class BulkWindow {
  /** Oldest first. */
  readonly held = new Set<HeldProposal>();
  /** The size of the data of {@link held}. */
  heldBytes = 0;
  /** Tick at which the latest bulk entry was appended. */
  appendedTick = 0;
  /** The cost of the entries that are appended and not released. */
  appendedCost = 0;
  /** The last entry that was released. */
  releasedIndex: LogIndex = 0;
  private readonly appended: BulkEntry[] = [];

  hold(held: HeldProposal): void {
    this.held.add(held);
    this.heldBytes += held.proposal.data.length;
  }

  take(held: HeldProposal): void {
    const wasHeld = this.held.delete(held);
    assert(wasHeld, 'only a held proposal is counted in heldBytes');
    this.heldBytes -= held.proposal.data.length;
  }

  recordAppended(index: LogIndex, cost: number, tick: number): void {
    this.appendedTick = tick;
    this.appended.push({ index, cost, tick });
    this.appendedCost += cost;
  }

  /** Releases entries from the window, oldest first, and stops at the first pending one. */
  releaseUntil(isPending: (entry: BulkEntry) => boolean): void {
    for (let entry = this.appended[0]; entry !== undefined && !isPending(entry); entry = this.appended[0]) {
      this.appended.shift();
      this.appendedCost -= entry.cost;
      this.releasedIndex = entry.index;
    }
  }

  /** Empties the window. @returns The proposals that were held. */
  clear(): HeldProposal[] {
    this.appended.length = 0;
    this.appendedCost = 0;
    this.releasedIndex = 0;
    const held = [...this.held];
    this.held.clear();
    this.heldBytes = 0;
    return held;
  }
}
