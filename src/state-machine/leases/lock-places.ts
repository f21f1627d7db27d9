import type { PlaceName } from '../commands/commands.js';
import type { LeaseId } from '../commands/lifetimes.js';
import { Checksum, EntryHasher } from '../records/state-checksum.js';
import type { Hash64 } from '../records/state-checksum.js';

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

/** The places at all locks, in the order of arrival at each. */
export class LockPlaces {
  /** A Map keeps the order in which its keys came first. */
  private readonly byName = new Map<string, Map<LeaseId, Place>>();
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
    return this.byName.get(name)?.get(lease);
  }

  /** Adds a place behind all others of its lock, or changes the one of this lease. */
  set(place: Place): void {
    const places = this.byName.get(place.name) ?? new Map<LeaseId, Place>();
    this.byName.set(place.name, places);
    const known = places.get(place.lease);
    if (known === undefined) {
      this.count += 1;
    } else {
      this.sum.subtract(hashPlace(known));
    }
    this.grantedCount += Number(place.phase === 'granted') - Number(known?.phase === 'granted');
    this.bytes += lengthOf(place) - (known === undefined ? 0 : lengthOf(known));
    places.set(place.lease, place);
    this.sum.add(hashPlace(place));
  }

  delete({ name, lease }: PlaceName): void {
    const places = this.byName.get(name);
    const place = places?.get(lease);
    if (places === undefined || place === undefined) {
      return;
    }
    places.delete(lease);
    this.count -= 1;
    this.bytes -= lengthOf(place);
    this.grantedCount -= Number(place.phase === 'granted');
    this.sum.subtract(hashPlace(place));
    if (places.size === 0) {
      this.byName.delete(name);
    }
  }

  /** The first place of a lock at which a request still waits. */
  next(name: string, nowMs: number): Place | undefined {
    for (const place of this.byName.get(name)?.values() ?? []) {
      if (place.phase === 'waiting' && place.renewedMs + placeFreshMs >= nowMs) {
        return place;
      }
    }
    return undefined;
  }

  /** The places that nobody came back to. Takes time in proportion to all places. */
  *expired(nowMs: number): Generator<Place, void> {
    for (const place of this.entries()) {
      if (place.renewedMs + placeKeptMs < nowMs) {
        yield place;
      }
    }
  }

  /** All places, in their order at each lock. */
  *entries(): Generator<Place, void> {
    for (const places of this.byName.values()) {
      yield* places.values();
    }
  }
}

function lengthOf({ name, value, requestKey, owner }: Place): number {
  return name.length + value.length + requestKey.length + owner.length;
}

function hashPlace(place: Place): Hash64 {
  const { name, lease, ttlMs, value, renewedMs, number, asker, earlier, phase, requestKey, owner } = place;
  const hasher = new EntryHasher(hashDomain).text(name).number(lease).number(ttlMs).raw(value, 0, value.length);
  hasher.number(renewedMs).number(number).number(asker).number(placePhases.indexOf(phase)).text(requestKey);
  earlier.forEach((attempt) => hasher.number(attempt.asker).number(attempt.renewedMs));
  // Programs that know no tokens compute the same hash where there are none.
  return (owner === '' ? hasher : hasher.text(owner)).finish();
}
