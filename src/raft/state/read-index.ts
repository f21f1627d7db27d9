import type { ReadConfirmation } from './messages.js';
import type { LogIndex, NodeId } from './types.js';

/** Where the reads come from: callers on this node, or a batch of another node. */
export type ReadOrigin =
  | { readonly kind: 'local'; readonly ids: readonly number[]; readonly confirmation: ReadConfirmation }
  | { readonly kind: 'remote'; readonly from: NodeId; readonly batch: number };

interface LeaderRead {
  readonly origin: ReadOrigin;
  readonly readIndex: LogIndex;
  /** The read is confirmed by a quorum's responses to this round or a later one. */
  readonly round: number;
}

/**
 * The leader's reads that wait for a proof of its leadership (Ongaro 2014 §6.4).
 *
 * A read takes the commit index as it arrives and waits for a heartbeat round that starts afterwards. One round is
 * in progress at a time and confirms all reads that wait for it; the next periodic heartbeat replaces a lost one.
 */
export class LeaderReads {
  /** Reads that arrived before this leader committed an entry of its own term, when its commit index may be too low. */
  private early: ReadOrigin[] = [];
  private waiting: LeaderRead[] = [];

  get isEmpty(): boolean {
    return this.early.length === 0 && this.waiting.length === 0;
  }

  addEarly(origin: ReadOrigin): void {
    this.early.push(origin);
  }

  takeEarly(): ReadOrigin[] {
    const taken = this.early;
    this.early = [];
    return taken;
  }

  /** @param lastRound - The latest round that was sent: it may have been acknowledged before the read arrived. */
  add(origin: ReadOrigin, position: { readonly readIndex: LogIndex; readonly lastRound: number }): void {
    this.waiting.push({ origin, readIndex: position.readIndex, round: position.lastRound + 1 });
  }

  /** Whether to send a round: reads wait for one above `lastRound`, and none is in progress. */
  wantsRound(rounds: { readonly last: number; readonly confirmed: number }): boolean {
    return rounds.confirmed >= rounds.last && this.waiting.some((read) => read.round > rounds.last);
  }

  /** Takes the reads that are confirmed once a quorum has acknowledged `round`. */
  takeConfirmed(round: number): LeaderRead[] {
    const confirmed = this.waiting.filter((read) => read.round <= round);
    this.waiting = this.waiting.filter((read) => read.round > round);
    return confirmed;
  }

  /** Removes and returns all pending reads. Called when leadership is lost. */
  takeAll(): ReadOrigin[] {
    const all = [...this.takeEarly(), ...this.waiting.map((read) => read.origin)];
    this.waiting = [];
    return all;
  }
}
