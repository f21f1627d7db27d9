import { Pool } from './pool.js';
import type { Waiter } from './pool.js';

/** Reads that pass others may raise the connections of the pool to this multiple of its size. */
const sizeFactorMax = 4;

/**
 * A pool for reads that wait at a node for a revision. A read waits here only behind reads of the same or a lower revision, whose wait
 * ends no later than its own would. So reads of a revision that never comes hold up no others.
 */
export class RevisionPool extends Pool {
  /** Of the reads that have a connection. */
  private readonly revisions: number[] = [];
  private isSorted = true;

  protected override enqueue(waiter: Waiter): void {
    this.isSorted &&= waiter.revision >= (this.waiters.last?.revision ?? 0);
    super.enqueue(waiter);
    // Once the whole burst is known, only its lowest revisions pass.
    void Promise.resolve().then(this.admit.bind(this));
  }

  protected override occupy<Result>(send: () => Promise<Result>, revision: number): Promise<Result> {
    const { revisions } = this;
    revisions.push(revision);
    return super.occupy(() => send().finally(() => revisions.splice(revisions.indexOf(revision), 1)), revision);
  }

  protected override next(): Waiter | null {
    if (!this.isSorted) {
      this.waiters.sort((left, right) => left.revision - right.revision);
      this.isSorted = true;
    }
    const { first } = this.waiters;
    if (first === null || this.used >= this.size * sizeFactorMax) {
      return null;
    }
    return this.revisions.filter((revision) => revision <= first.revision).length < this.size ? first : null;
  }
}
