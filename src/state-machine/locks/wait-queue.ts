import type { QueueEntryId } from '../commands/commands.js';
import type { LeaseId } from '../commands/lifetimes.js';
import { SortedTree } from '../tables/sorted-tree.js';
import { Checksum, EntryHasher } from '../tables/state-checksum.js';
import type { Hash64 } from '../tables/state-checksum.js';

/** Distinguishes the hash of a waiter from those of the other parts of the state. */
const hashDomain = 8;

/** A waiter that was not renewed for this long gets no lock, in milliseconds of the log. */
export const waiterFreshMs = 2000;

/** For how long after that a new attempt still continues its turn. */
const waiterOutlivesMs = 10_000;

/** A waiter that was not renewed for this long is abandoned. */
export const waiterKeptMs = waiterFreshMs + waiterOutlivesMs;

/** Most waiters of a cluster. From `lockAttemptsLevel` on, granted ones take no room from the others. */
export const waitersMax = 100_000;

/** Most changes that {@link WaitQueue.takeChanged} lists. */
const changedWaitersMax = 4096;

/** One try of a lock request, through one node. It counts for {@link waiterFreshMs} after its renewal. */
export interface Attempt {
  readonly attemptId: number;
  /** Time of the log at which its node last said that it waits, or at which it got the lock. */
  readonly renewedMs: number;
}

/** A request that waits for a lock, or got it a moment ago, with its latest attempt. */
export interface Waiter extends QueueEntryId, Attempt {
  /** The TTL of the lease that it gets with the lock, in milliseconds; 0: it has a lease already. */
  readonly ttlMs: number;
  /** The value of the holder's key, a JSON text in UTF-8. */
  readonly value: Uint8Array;
  /** Of the entry with which it began. Waiters are served in this order. */
  readonly entryIndex: number;
  /** Other attempts that may still wait, oldest first. Empty below `lockAttemptsLevel`. */
  readonly earlier: readonly Attempt[];
  readonly phase: WaiterPhase;
  /** The idempotency key of the request; empty if it had none. */
  readonly requestKey: string;
  /** Name of the token of the request; empty if it had none. */
  readonly owner: string;
}

/**
 * - `waiting`: an attempt waits.
 * - `left`: none does. The next attempt with this lease continues its turn.
 * - `granted`: the request got the lock, and may not know it yet.
 */
export type WaiterPhase = (typeof waiterPhases)[number];

/** Snapshots have the index of a phase. */
export const waiterPhases = ['waiting', 'left', 'granted'] as const;

/** Orders waiters by lock, then by arrival. The numbers are local to this node; the order at one lock is not. */
interface Turn {
  readonly lock: number;
  readonly arrival: number;
}

interface Entry extends Turn {
  waiter: Waiter;
  /** Has hashed the fields that a renewal keeps, among them a value of up to 4 KiB. */
  head: EntryHasher;
  isCandidate: boolean;
}

interface Queue extends Pick<Turn, 'lock'> {
  readonly entries: Map<LeaseId, Entry>;
}

/** The waiters of all locks, in the order of arrival at each. */
export class WaitQueue {
  /** Whether the latest {@link expired} left some out. A hint for the leader, not part of the replicated state. */
  hasMoreExpired = false;
  /** A Map keeps the order in which its keys came first. */
  private readonly byName = new Map<string, Queue>();
  /** The waiters in phase `waiting`, except those that {@link next} has found stale since their latest renewal. */
  private readonly candidates = new SortedTree<Turn, Entry>(undefined, compareTurns);
  private arrivals = 0;
  /** No waiter has a lower `renewedMs`. */
  private oldestMs = Infinity;
  private changed: QueueEntryId[] | null = null;
  private sum = new Checksum();
  private count = 0;
  private grantedCount = 0;
  /** Total length of the names, values, idempotency keys and owners. */
  bytes = 0;

  get size(): number {
    return this.count;
  }

  /** The number of waiters whose request has not got its lock. */
  get queuedCount(): number {
    return this.count - this.grantedCount;
  }

  /** Covers all waiters with every field. */
  get checksum(): Hash64 {
    return this.sum.value();
  }

  find({ name, lease }: QueueEntryId): Waiter | undefined {
    return this.byName.get(name)?.entries.get(lease)?.waiter;
  }

  /** Adds a waiter behind all others of its lock, or changes the one of this lease. */
  set(waiter: Waiter): void {
    let entry = this.byName.get(waiter.name)?.entries.get(waiter.lease);
    if (entry === undefined) {
      entry = this.enqueue(waiter);
    } else {
      this.account(entry, -1);
      entry.head =
        entry.waiter.value === waiter.value && entry.waiter.ttlMs === waiter.ttlMs ? entry.head : hashHead(waiter);
      entry.waiter = waiter;
    }
    this.account(entry, 1);
    this.setCandidate(entry, waiter.phase === 'waiting');
    this.oldestMs = Math.min(this.oldestMs, waiter.renewedMs);
    if (waiter.phase !== 'waiting') {
      this.recordChanged(waiter);
    }
  }

  delete({ name, lease }: QueueEntryId): void {
    const entries = this.byName.get(name)?.entries;
    const entry = entries?.get(lease);
    if (entries === undefined || entry === undefined) {
      return;
    }
    entries.delete(lease);
    this.account(entry, -1);
    this.setCandidate(entry, false);
    this.recordChanged(entry.waiter);
    if (entries.size === 0) {
      this.byName.delete(name);
    }
  }

  /** Whether a lock has any waiter. */
  hasLock(name: string): boolean {
    return this.byName.has(name);
  }

  /** How many requests still wait for a lock. */
  waitingCount(name: string, nowMs: number): number {
    let count = 0;
    for (const { waiter } of this.byName.get(name)?.entries.values() ?? []) {
      count += Number(isWaiting(waiter, nowMs));
    }
    return count;
  }

  /** The requests that {@link waitingCount} counts, in the order in which they get the lock. */
  *waiting(name: string, nowMs: number): Generator<Waiter, void> {
    for (const { waiter } of this.byName.get(name)?.entries.values() ?? []) {
      if (isWaiting(waiter, nowMs)) {
        yield waiter;
      }
    }
  }

  /** The first waiter of a lock that still waits. @param nowMs - Never falls from call to call. */
  next(name: string, nowMs: number): Waiter | undefined {
    const start = { lock: this.byName.get(name)?.lock ?? 0, arrival: 0 };
    for (;;) {
      const entry = this.candidates.nextHigherPair(start)?.[1];
      if (entry?.lock !== start.lock) {
        return undefined;
      }
      if (entry.waiter.renewedMs + waiterFreshMs >= nowMs) {
        return entry.waiter;
      }
      this.setCandidate(entry, false);
    }
  }

  /** The first abandoned waiters, in the order of {@link entries}. The caller deletes them. */
  expired(nowMs: number, countMax: number): readonly Waiter[] {
    const expired: Waiter[] = [];
    if (this.oldestMs + waiterKeptMs < nowMs) {
      this.oldestMs = Infinity;
      for (const waiter of this.entries()) {
        if (waiter.renewedMs + waiterKeptMs < nowMs && expired.length < countMax) {
          expired.push(waiter);
        } else {
          this.oldestMs = Math.min(this.oldestMs, waiter.renewedMs);
        }
      }
    }
    this.hasMoreExpired = this.oldestMs + waiterKeptMs < nowMs;
    return expired;
  }

  /** The waiters that were granted, have left or were deleted since the previous call; null if any may have been. For one caller only. */
  takeChanged(): readonly QueueEntryId[] | null {
    const { changed } = this;
    this.changed = [];
    return changed;
  }

  /** All waiters, in their order at each lock. */
  *entries(): Generator<Waiter, void> {
    for (const { entries } of this.byName.values()) {
      for (const { waiter } of entries.values()) {
        yield waiter;
      }
    }
  }

  private enqueue(waiter: Waiter): Entry {
    this.arrivals += 1;
    const queue = this.byName.get(waiter.name) ?? { lock: this.arrivals, entries: new Map<LeaseId, Entry>() };
    const entry = { lock: queue.lock, arrival: this.arrivals, waiter, head: hashHead(waiter), isCandidate: false };
    this.byName.set(waiter.name, queue);
    queue.entries.set(waiter.lease, entry);
    return entry;
  }

  /** Adds a waiter to the totals, or with `sign` -1 subtracts it. */
  private account(entry: Entry, sign: 1 | -1): void {
    const { name, value, requestKey, owner, phase } = entry.waiter;
    this.count += sign;
    this.grantedCount += phase === 'granted' ? sign : 0;
    this.bytes += sign * (name.length + value.length + requestKey.length + owner.length);
    this.sum.add(hashWaiter(entry), sign);
  }

  private setCandidate(entry: Entry, isCandidate: boolean): void {
    if (isCandidate && !entry.isCandidate) {
      this.candidates.set(entry, entry);
    } else if (!isCandidate && entry.isCandidate) {
      this.candidates.delete(entry);
    }
    entry.isCandidate = isCandidate;
  }

  private recordChanged({ name, lease }: QueueEntryId): void {
    if (this.changed !== null && this.changed.push({ name, lease }) > changedWaitersMax) {
      this.changed = null;
    }
  }
}

function isWaiting({ phase, renewedMs }: Waiter, nowMs: number): boolean {
  return phase === 'waiting' && renewedMs + waiterFreshMs >= nowMs;
}

function compareTurns(left: Turn, right: Turn): number {
  return left.lock - right.lock || left.arrival - right.arrival;
}

function hashHead({ name, lease, ttlMs, value }: Waiter): EntryHasher {
  return new EntryHasher(hashDomain).text(name).number(lease).number(ttlMs).raw(value, 0, value.length);
}

function hashWaiter({ waiter, head }: Entry): Hash64 {
  const { renewedMs, entryIndex, attemptId, earlier, phase, requestKey, owner } = waiter;
  const hasher = head.clone();
  hasher.number(renewedMs).number(entryIndex).number(attemptId).number(waiterPhases.indexOf(phase)).text(requestKey);
  earlier.forEach((attempt) => hasher.number(attempt.attemptId).number(attempt.renewedMs));
  // Programs that know no tokens compute the same hash where there are none.
  return (owner === '' ? hasher : hasher.text(owner)).finish();
}
