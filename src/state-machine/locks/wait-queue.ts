import type { PlaceName } from '../commands/commands.js';
import type { LeaseId } from '../commands/lifetimes.js';
import { SortedTree } from '../tables/sorted-tree.js';
import { Checksum, EntryHasher } from '../tables/state-checksum.js';
import type { Hash64 } from '../tables/state-checksum.js';

/** Distinguishes the hash of a place from those of the other parts of the state. */
const hashDomain = 8;

/** A place that was not renewed for this long gets no lock, in milliseconds of the log. */
export const placeFreshMs = 2000;

/** For how long a request can go on at the place of one that stopped waiting, in milliseconds of the log. */
const placeOutlivesMs = 10_000;

/** A place that was not renewed for this long is given up. */
export const placeKeptMs = placeFreshMs + placeOutlivesMs;

/** Most places of a cluster. From `lockAttemptsLevel` on, granted places take no room from waiters. */
export const placesMax = 100_000;

/** Most changes that {@link LockPlaces.takeChanged} lists. */
const changedPlacesMax = 4096;

/** A request that waits for a lock, or got it a moment ago. */
export interface Place extends PlaceName {
  /** Time of the lease that it gets with the lock, in milliseconds; 0: it has its lease already. */
  readonly ttlMs: number;
  /** The value of the holder's key, a JSON text in UTF-8. */
  readonly value: Uint8Array;
  /** Time of the log at which its node said last that it waits, or at which it got the lock. */
  readonly renewedMs: number;
  /** Index of the entry with which it began. Places are served in this order. */
  readonly number: number;
  /** Number of the latest request for this place. */
  readonly asker: number;
  /** Other attempts that may still wait here, oldest first. Empty below `lockAttemptsLevel`. */
  readonly earlier: readonly EarlierAttempt[];
  readonly phase: PlacePhase;
  /** The idempotency key of the request; empty if it had none. */
  readonly requestKey: string;
  /** Name of the token of the request; empty if it had none. */
  readonly owner: string;
}

/** An attempt that a later one of the same request has displaced. It counts for {@link placeFreshMs} after `renewedMs`. */
export type EarlierAttempt = Pick<Place, 'asker' | 'renewedMs'>;

/**
 * - `waiting`: a request waits here.
 * - `left`: no request waits here any more. The next one with this lease goes on here.
 * - `granted`: the request got the lock, and may not know it yet.
 */
export type PlacePhase = (typeof placePhases)[number];

/** Snapshots have the index of a phase. */
export const placePhases = ['waiting', 'left', 'granted'] as const;

/** Orders places by lock, then by arrival. The numbers are local to this node; the order at one lock is not. */
interface Turn {
  readonly lock: number;
  readonly arrival: number;
}

interface Entry extends Turn {
  place: Place;
  /** Has hashed the fields that a renewal keeps, among them a value of up to 4 KiB. */
  head: EntryHasher;
  isCandidate: boolean;
}

interface Queue extends Pick<Turn, 'lock'> {
  readonly entries: Map<LeaseId, Entry>;
}

/** The places at all locks, in the order of arrival at each. */
export class LockPlaces {
  /** Whether the latest {@link expired} left some out. A hint for the leader, not part of the replicated state. */
  hasMoreExpired = false;
  /** A Map keeps the order in which its keys came first. */
  private readonly byName = new Map<string, Queue>();
  /** The waiting places, except those that {@link next} has found stale since their latest renewal. */
  private readonly candidates = new SortedTree<Turn, Entry>(undefined, compareTurns);
  private arrivals = 0;
  /** No place has a lower `renewedMs`. */
  private oldestMs = Infinity;
  private changed: PlaceName[] | null = null;
  private sum = new Checksum();
  private count = 0;
  private grantedCount = 0;
  /** Total length of the names, values, idempotency keys and owners. */
  bytes = 0;

  get size(): number {
    return this.count;
  }

  /** The number of places whose request has not got its lock. */
  get queuedCount(): number {
    return this.count - this.grantedCount;
  }

  /** Covers all places with every field. */
  get checksum(): Hash64 {
    return this.sum.value();
  }

  find({ name, lease }: PlaceName): Place | undefined {
    return this.byName.get(name)?.entries.get(lease)?.place;
  }

  /** Adds a place behind all others of its lock, or changes the one of this lease. */
  set(place: Place): void {
    let entry = this.byName.get(place.name)?.entries.get(place.lease);
    if (entry === undefined) {
      entry = this.enqueue(place);
    } else {
      this.account(entry, -1);
      entry.head =
        entry.place.value === place.value && entry.place.ttlMs === place.ttlMs ? entry.head : hashHead(place);
      entry.place = place;
    }
    this.account(entry, 1);
    this.setCandidate(entry, place.phase === 'waiting');
    this.oldestMs = Math.min(this.oldestMs, place.renewedMs);
    if (place.phase !== 'waiting') {
      this.noteChanged(place);
    }
  }

  delete({ name, lease }: PlaceName): void {
    const entries = this.byName.get(name)?.entries;
    const entry = entries?.get(lease);
    if (entries === undefined || entry === undefined) {
      return;
    }
    entries.delete(lease);
    this.account(entry, -1);
    this.setCandidate(entry, false);
    this.noteChanged(entry.place);
    if (entries.size === 0) {
      this.byName.delete(name);
    }
  }

  /** Whether a lock has any place. */
  hasLock(name: string): boolean {
    return this.byName.has(name);
  }

  /** How many requests still wait for a lock. */
  waitingCount(name: string, nowMs: number): number {
    let count = 0;
    for (const { place } of this.byName.get(name)?.entries.values() ?? []) {
      count += Number(place.phase === 'waiting' && place.renewedMs + placeFreshMs >= nowMs);
    }
    return count;
  }

  /** The first place of a lock at which a request still waits. @param nowMs - Never falls from call to call. */
  next(name: string, nowMs: number): Place | undefined {
    const start = { lock: this.byName.get(name)?.lock ?? 0, arrival: 0 };
    for (;;) {
      const entry = this.candidates.nextHigherPair(start)?.[1];
      if (entry?.lock !== start.lock) {
        return undefined;
      }
      if (entry.place.renewedMs + placeFreshMs >= nowMs) {
        return entry.place;
      }
      this.setCandidate(entry, false);
    }
  }

  /** The first places that nobody came back to, in the order of {@link entries}. The caller deletes them. */
  expired(nowMs: number, countMax: number): readonly Place[] {
    const expired: Place[] = [];
    if (this.oldestMs + placeKeptMs < nowMs) {
      this.oldestMs = Infinity;
      for (const place of this.entries()) {
        if (place.renewedMs + placeKeptMs < nowMs && expired.length < countMax) {
          expired.push(place);
        } else {
          this.oldestMs = Math.min(this.oldestMs, place.renewedMs);
        }
      }
    }
    this.hasMoreExpired = this.oldestMs + placeKeptMs < nowMs;
    return expired;
  }

  /** The places that were granted, left or deleted since the previous call; null if any may have been. For one caller only. */
  takeChanged(): readonly PlaceName[] | null {
    const { changed } = this;
    this.changed = [];
    return changed;
  }

  /** All places, in their order at each lock. */
  *entries(): Generator<Place, void> {
    for (const { entries } of this.byName.values()) {
      for (const { place } of entries.values()) {
        yield place;
      }
    }
  }

  private enqueue(place: Place): Entry {
    this.arrivals += 1;
    const queue = this.byName.get(place.name) ?? { lock: this.arrivals, entries: new Map<LeaseId, Entry>() };
    const entry = { lock: queue.lock, arrival: this.arrivals, place, head: hashHead(place), isCandidate: false };
    this.byName.set(place.name, queue);
    queue.entries.set(place.lease, entry);
    return entry;
  }

  /** Adds a place to the totals, or with `sign` -1 subtracts it. */
  private account(entry: Entry, sign: 1 | -1): void {
    const { name, value, requestKey, owner, phase } = entry.place;
    this.count += sign;
    this.grantedCount += phase === 'granted' ? sign : 0;
    this.bytes += sign * (name.length + value.length + requestKey.length + owner.length);
    this.sum.add(hashPlace(entry), sign);
  }

  private setCandidate(entry: Entry, isCandidate: boolean): void {
    if (isCandidate && !entry.isCandidate) {
      this.candidates.set(entry, entry);
    } else if (!isCandidate && entry.isCandidate) {
      this.candidates.delete(entry);
    }
    entry.isCandidate = isCandidate;
  }

  private noteChanged({ name, lease }: PlaceName): void {
    if (this.changed !== null && this.changed.push({ name, lease }) > changedPlacesMax) {
      this.changed = null;
    }
  }
}

function compareTurns(left: Turn, right: Turn): number {
  return left.lock - right.lock || left.arrival - right.arrival;
}

function hashHead({ name, lease, ttlMs, value }: Place): EntryHasher {
  return new EntryHasher(hashDomain).text(name).number(lease).number(ttlMs).raw(value, 0, value.length);
}

function hashPlace({ place, head }: Entry): Hash64 {
  const { renewedMs, number, asker, earlier, phase, requestKey, owner } = place;
  const hasher = head.clone();
  hasher.number(renewedMs).number(number).number(asker).number(placePhases.indexOf(phase)).text(requestKey);
  earlier.forEach((attempt) => hasher.number(attempt.asker).number(attempt.renewedMs));
  // Programs that know no tokens compute the same hash where there are none.
  return (owner === '' ? hasher : hasher.text(owner)).finish();
}
