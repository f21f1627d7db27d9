import type { RaftdbError } from '../../errors.js';
import type { Scope } from '../../lifetime/scope.js';
import { Pool } from './pool.js';
import type { Waiter } from './pool.js';
import { RevisionPool } from './revision-pool.js';
import { SheddingPool } from './shedding-pool.js';

/**
 * How many calls of each kind use a connection at a time. A lane has its own queue, so nothing waits behind calls of another kind.
 *
 * A call keeps its place during its retries, so an outage or a rate limit is met by few calls, however many the program has made.
 */
export const laneSizes = {
  /** Reads and writes. */
  calls: 96,
  /** Batches of such calls. While all are in use, further calls join the batch that waits. */
  writeBatches: 16,
  readBatches: 16,
  /** Reads that name a revision, and so may be waiting for one of those writes. */
  waitingReads: 96,
  /** Renewals of leases and locks. */
  renewals: 256,
  releases: 128,
  /** Health checks. */
  probes: 16,
  /** Lock requests that do not wait. */
  locks: 64,
  /** Watches, lock waits and transfers, which last until the program ends them, and the calls of `Requester.runRenewal`. */
  streams: Infinity,
} as const;

export type Lane = keyof typeof laneSizes;

/** Serves the most urgent call first. */
class DeadlinePool extends Pool {
  protected override enqueue(waiter: Waiter): void {
    let previous = this.waiters.last;
    while (previous !== null && previous.deadline.leaveQueueByMs > waiter.deadline.leaveQueueByMs) {
      ({ previous } = previous);
    }
    super.enqueue(waiter, previous);
  }
}

const poolClasses: Readonly<Partial<Record<Lane, typeof Pool>>> = {
  calls: SheddingPool,
  writeBatches: SheddingPool,
  readBatches: SheddingPool,
  waitingReads: RevisionPool,
  renewals: DeadlinePool,
};

/** @param obstacle - Why the client reaches no node; null if it does. */
export function newPool(lane: Lane, scope: Scope, obstacle: () => RaftdbError | null): Pool {
  return new (poolClasses[lane] ?? Pool)(scope, laneSizes[lane], obstacle);
}
