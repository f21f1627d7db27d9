import type { LockCommand, QueueEntryId } from '../commands/commands.js';
import { batchLimitsLevel, chainedGrantsLevel, lockAttemptsLevel } from '../commands/levels.js';
import type { IdempotencyTable } from '../idempotency/idempotency-table.js';
import type { Keyspace, Mutation } from '../keyspace/index.js';
import type { Leases } from '../leases/leases.js';
import type { LogContext } from '../tables/log-context.js';
import { attemptsBefore, withoutAttempt } from './attempts.js';
import type { Holders } from './holders.js';
import { waiterKeptMs, waitersMax } from './wait-queue.js';
import type { Waiter, WaitQueue } from './wait-queue.js';

type Acquire = Extract<LockCommand, { step: 'acquire' }>;

/** The idempotency key of a request is remembered at least this long after its wait ends, in milliseconds of the log. */
const retryWindowMs = 40_000;

/** What one command expires or grants, from {@link batchLimitsLevel} on. Finding expired waiters reads all, so it must not be small. */
const batchMax = 2000;

interface Dependencies {
  readonly keyspace: Keyspace;
  readonly idempotency: IdempotencyTable;
  readonly leases: Leases;
  readonly holders: Holders;
}

/** The life of a waiter: how it joins the queue, stays in it, gets its lock and leaves (ADR 24). */
export class Waiters {
  constructor(
    private readonly context: LogContext,
    private readonly queue: WaitQueue,
    private readonly features: Dependencies,
  ) {}

  /** The waiter of a request. One that had the lock and lost it is removed: it queues behind the others if it asks again. */
  current(name: QueueEntryId): Waiter | undefined {
    const waiter = this.queue.find(name);
    if (waiter?.phase !== 'granted' || this.holds(name)) {
      return waiter;
    }
    this.queue.delete(name);
    return undefined;
  }

  holds({ name, lease }: QueueEntryId): boolean {
    return this.features.holders.find(name)?.lease === lease;
  }

  /** Queues a request unless it is queued already. @returns False if the queue is full. */
  enqueue(mutation: Mutation, command: Acquire): boolean {
    const { queue } = this;
    if (queue.find(command) !== undefined) {
      return true;
    }
    const hasCapacity = (this.hasAttempts ? queue.queuedCount : queue.size) < waitersMax;
    if (hasCapacity) {
      this.add(mutation, command, 'waiting');
    }
    return hasCapacity;
  }

  /** Records a grant without a wait, so that the node can withdraw it if its client has disconnected. */
  recordGranted(mutation: Mutation, command: Acquire): void {
    if (this.hasAttempts && this.queue.size < waitersMax) {
      this.add(mutation, command, 'granted');
    }
  }

  /** Makes the command the latest attempt of its waiter, if it has one. */
  beginAttempt(mutation: Mutation, command: Acquire): void {
    const waiter = this.current(command);
    if (waiter === undefined) {
      return;
    }
    if (this.hasAttempts && waiter.phase === 'granted' && waiter.attemptId !== command.asker) {
      // Either attempt may deliver the grant to the client. Without a waiter, neither can withdraw it.
      this.queue.delete(waiter);
      return;
    }
    this.set(mutation, command, {
      entryIndex: waiter.entryIndex,
      earlier: this.hasAttempts ? attemptsBefore(command.asker, waiter, mutation.timeMs) : [],
      phase: waiter.phase === 'granted' ? 'granted' : 'waiting',
      requestKey: mutation.requestKey || waiter.requestKey,
    });
  }

  /** A waiter without attempts gets no lock, but keeps its turn for a while. @returns Whether this was its last attempt. */
  endAttempt({ timeMs }: Mutation, attempt: QueueEntryId & { readonly asker: number }): boolean {
    const waiter = this.current(attempt);
    if (waiter === undefined) {
      return false;
    }
    const remaining = withoutAttempt(attempt.asker, waiter, timeMs);
    this.queue.set(remaining ?? { ...waiter, earlier: [], phase: 'left', renewedMs: timeMs });
    return remaining === null;
  }

  /** Ends a request permanently. Its idempotency key stays, so that a late attempt gets `lockLost`. */
  cancel({ requestKey, timeMs }: Mutation, name: QueueEntryId): void {
    this.queue.delete(name);
    this.features.idempotency.keepUntil(requestKey, timeMs + retryWindowMs);
  }

  /** @returns Whether the request still has its waiter, or the lock. */
  renew({ timeMs }: Mutation, name: QueueEntryId): boolean {
    const waiter = this.current(name);
    if (waiter === undefined) {
      return this.holds(name);
    }
    if (waiter.ttlMs === 0 && this.features.leases.find(name.lease) === undefined) {
      this.drop(waiter);
      return false;
    }
    if (waiter.phase === 'waiting') {
      this.queue.set({ ...waiter, renewedMs: timeMs });
      // A client that waits across several requests finds its waiter by the idempotency key.
      this.features.idempotency.keepUntil(waiter.requestKey, timeMs + waiterKeptMs);
    }
    return true;
  }

  /** Removes a batch of abandoned waiters. @returns Whether some are left. */
  expire({ timeMs }: Mutation): boolean {
    for (const waiter of this.queue.expired(timeMs, this.batchSize)) {
      this.drop(waiter);
    }
    return this.queue.hasMoreExpired;
  }

  /** Grants a lock, if it is free, to the first request that still waits. */
  grantNext(mutation: Mutation, name: string): void {
    const { queue } = this;
    const { holders, idempotency } = this.features;
    const { timeMs } = mutation;
    if (holders.find(name) !== null) {
      return;
    }
    for (let waiter = queue.next(name, timeMs); waiter !== undefined; waiter = queue.next(name, timeMs)) {
      if (holders.grant(mutation, waiter)) {
        queue.set({ ...waiter, phase: 'granted', renewedMs: timeMs });
        if (this.hasAttempts) {
          // If the response is lost, the retry must find this grant rather than queue behind it.
          idempotency.keepUntil(waiter.requestKey, timeMs + retryWindowMs);
        }
        return;
      }
      this.drop(waiter);
    }
  }

  /** Calls {@link grantNext} for one batch of these locks. */
  grantEach(mutation: Mutation, names: Iterable<string>): void {
    let budget = this.batchSize;
    for (const name of names) {
      if (budget > 0) {
        budget -= this.grantCounted(mutation, name);
      }
    }
  }

  /** Passes on the locks that lost their holders. Those beyond one batch stay free until a renewal or a request serves their queue. */
  grantFreed(mutation: Mutation): void {
    const { holders } = this.features.keyspace;
    let budget = this.batchSize;
    // A grant can free further locks. No snapshot lists freed locks, so none may be left for the next command.
    do {
      for (const former of holders.takeFreed()) {
        if (budget > 0 && this.queue.hasLock(former.name)) {
          this.current(former);
          budget -= this.grantCounted(mutation, former.name);
        }
      }
    } while (holders.hasFreed && this.context.level >= chainedGrantsLevel);
  }

  private get hasAttempts(): boolean {
    return this.context.level >= lockAttemptsLevel;
  }

  private get batchSize(): number {
    return this.context.level >= batchLimitsLevel ? batchMax : Infinity;
  }

  /** @returns The work of {@link grantNext}: 1, or the number of keys that an expired lease took along. */
  private grantCounted(mutation: Mutation, name: string): number {
    const { keyspace } = this.features;
    const { keyCount } = keyspace;
    this.grantNext(mutation, name);
    return Math.max(1, keyCount - keyspace.keyCount);
  }

  /** A request that never got its lock can start again with the same idempotency key. */
  private drop(waiter: Waiter): void {
    this.queue.delete(waiter);
    if (waiter.phase !== 'granted') {
      this.features.idempotency.forgetLease(waiter.requestKey, waiter.lease);
    }
  }

  private add(mutation: Mutation, command: Acquire, phase: Waiter['phase']): void {
    this.set(mutation, command, { entryIndex: mutation.index, earlier: [], phase, requestKey: mutation.requestKey });
  }

  private set(
    { timeMs: renewedMs, tokenName: owner }: Mutation,
    { name, lease, ttlMs, value, asker: attemptId }: Acquire,
    progress: Pick<Waiter, 'entryIndex' | 'earlier' | 'phase' | 'requestKey'>,
  ): void {
    this.queue.set({ name, lease, ttlMs, value: value.slice(), attemptId, renewedMs, owner, ...progress });
  }
}
