import type { Term } from './types.js';

/**
 * - `fresh`: seen for the first time.
 * - `seen`: a duplicate, or overtaken by a later proposal; no outcome may be reported for it.
 */
export type ForwardVerdict = 'fresh' | 'seen';

/**
 * Records which forwarded proposals this node has decided on in the last term that it led.
 *
 * A forwarded proposal is appended at most once, and only in its own term, even if the network duplicates it. A refusal
 * is final, so only a node that knows what it appended in that term may refuse. The ledger is lost on restart.
 */
export class ForwardLedger {
  private ledTerm: Term = 0;
  private readonly highestByOrigin = new Map<string, number>();

  /** Starts an empty ledger when this node becomes leader of `term`. */
  open(term: Term): void {
    this.ledTerm = term;
    this.highestByOrigin.clear();
  }

  /** Whether the ledger covers `term`, so that this process may report the outcome of that term's proposals. */
  answersFor(term: Term): boolean {
    return term === this.ledTerm;
  }

  /** Records `sequence` as decided. Later calls return `seen` for it and for all lower sequences of `origin`. */
  record(origin: string, sequence: number): ForwardVerdict {
    if (sequence <= (this.highestByOrigin.get(origin) ?? 0)) {
      return 'seen';
    }
    this.highestByOrigin.set(origin, sequence);
    return 'fresh';
  }
}
