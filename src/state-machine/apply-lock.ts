import { endLease, endLeaseInSteps, portionOf, renewLease } from './apply-lease.js';
import type { AccessRefusal } from './apply-rights.js';
import { chainedGrantsLevel, lockReleaseLevel } from './commands/levels.js';
import type { Actor, Fence, LockCommand, PlaceName } from './commands/commands.js';
import type { LeaseId } from './commands/lifetimes.js';
import type { GrowthResultOf, Result, ResultOf } from './commands/result-handlers.js';
import { changeKinds } from './keyspace/history/change-format.js';
import { toOrderedForm } from './keyspace/records/key-order.js';
import type { LockHolder } from './keyspace/records/lock-holders.js';
import { attemptsBefore, withoutAttempt } from './locks/attempts.js';
import { waiterKeptMs, waitersMax } from './locks/wait-queue.js';
import type { Waiter } from './locks/wait-queue.js';
import { isLeaseBorrowed, releaseRefusal } from './lock-release.js';
import type { StoreState } from './state/store-state.js';
import { leaseRefusal, lockRequestBytes } from './state/usage.js';

type Step<Name extends LockCommand['step']> = Extract<LockCommand, { step: Name }>;

/** Digits of a lease: 53 bits. */
const leaseDigits = 14;

/** A waiter's idempotency key is remembered at least this long after its wait ends, in milliseconds of the log. */
const retryWindowMs = 40_000;

/** A lease as it stands in the keys of holders, and as clients see it. */
export function leaseText(id: LeaseId): string {
  return id.toString(16).padStart(leaseDigits, '0');
}

/** The holder of a lock, unless the time of its lease is over. */
export function holderOf({ keys, leases, lastTimeMs }: StoreState, name: string): LockHolder | null {
  const key = keys.holders.keyOf(name);
  const lease = key === undefined ? null : (keys.extraOf(key)?.lease ?? null);
  if (key === undefined || lease === null || leases.find(lease, lastTimeMs) === undefined) {
    return null;
  }
  return { key, lease, fence: keys.get(key)?.createRevision ?? 0 };
}

/** Whether a command with this fence counts. */
export function isHeld(state: StoreState, { lock, fence }: Fence): boolean {
  return holderOf(state, lock)?.fence === fence;
}

/** What later attempts of a request find; null: it was refused at once, and they start anew. */
export function rememberedRequest(
  { lease, ttlMs, isLast }: Step<'acquire'>,
  result: Result<'locked' | 'lockHeld'>,
  revision: number,
): Result<'leased'> | null {
  return result.kind === 'locked' || result.isWaiting || isLast ? { kind: 'leased', revision, lease, ttlMs } : null;
}

/** A repeated request for a lock goes on with the lease of the first one, if that holds it or has its place. */
export function goOnAtLock(state: StoreState, command: Step<'acquire'>, lease: LeaseId): ResultOf<Step<'acquire'>> {
  const { name } = command;
  const isKnown = holderOf(state, name)?.lease === lease || placeOf(state, { name, lease }) !== undefined;
  return isKnown ? acquire(state, { ...command, lease }) : { kind: 'lockLost' };
}

/** Applies one step at a lock. */
export function applyLock(
  state: StoreState,
  command: LockCommand,
  actor: Actor | undefined,
): GrowthResultOf<LockCommand> | AccessRefusal {
  switch (command.step) {
    case 'acquire':
      return leaseRefusal(state, acquireGrowth(state, command)) ?? acquire(state, command);
    case 'renew':
      return renew(state, command);
    case 'leave':
      return leave(state, command);
    case 'release':
      return release(state, command, actor);
  }
}

/**
 * Gives locks that lost their holder to the next requests that wait. Called after each command.
 *
 * Locks beyond one portion stay free until a waiter renews its place or another request arrives. Both serve the queue in order.
 */
export function grantFreed(state: StoreState): void {
  const { keys, places } = state;
  let budget = portionOf(state, 'grants');
  // A grant can free further locks. No snapshot lists freed locks, so none may be left for the next command.
  do {
    for (const place of keys.holders.takeFreed()) {
      if (budget > 0 && places.hasLock(place.name)) {
        placeOf(state, place);
        budget -= grantCounted(state, place.name);
      }
    }
  } while (keys.holders.hasFreed && state.level >= chainedGrantsLevel);
}

/** Like {@link grantNext}. @returns Its work: 1, or the number of keys that an overdue lease took along. */
function grantCounted(state: StoreState, name: string): number {
  const { keyCount } = state.keys;
  grantNext(state, name);
  return Math.max(1, keyCount - state.keys.keyCount);
}

/** The place of a request. Whoever had the lock and lost it has none: it comes behind the others if it asks again. */
function placeOf(state: StoreState, name: PlaceName): Waiter | undefined {
  const place = state.places.find(name);
  if (place?.phase !== 'granted' || holderOf(state, name.name)?.lease === name.lease) {
    return place;
  }
  state.places.delete(name);
  return undefined;
}

/** A request that has its place or the lock goes on in a full store, and so does one that only finds the lock held. */
function acquireGrowth(state: StoreState, command: Step<'acquire'>): number {
  const holder = holderOf(state, command.name);
  const place = state.places.find(command);
  if (place !== undefined) {
    return Math.max(0, command.value.length - place.value.length);
  }
  return holder !== null && (holder.lease === command.lease || !command.waits) ? 0 : lockRequestBytes(command);
}

function acquire(state: StoreState, command: Step<'acquire'>): ResultOf<Step<'acquire'>> {
  const { name, lease, ttlMs, waits } = command;
  if (ttlMs === 0 && state.leases.find(lease, state.lastTimeMs) === undefined) {
    return { kind: 'leaseNotFound' };
  }
  const known = placeOf(state, command);
  if (known !== undefined) {
    joinPlace(state, command, known);
  }
  grantNext(state, name);
  if (holderOf(state, name) === null) {
    grant(state, { ...command, owner: state.tokenName });
    if (state.hasLockAttempts && state.places.size < waitersMax) {
      // The place lets the node withdraw the grant if its client has disconnected.
      addPlace(state, command, 'granted');
    }
  }
  const holder = holderOf(state, name);
  if (holder?.lease === lease) {
    // Whoever is told that it has the lock counts the time from this request on, also where it got the lock before.
    const wholeMs = renewLease(state, lease) ?? ttlMs;
    return { kind: 'locked', revision: state.revision, lease, ttlMs: wholeMs, fence: holder.fence };
  }
  return waits ? wait(state, command) : stopWaiting(state, command);
}

/** Makes the command the latest attempt at the place of its request. */
function joinPlace(state: StoreState, command: Step<'acquire'>, place: Waiter): void {
  const { hasLockAttempts, lastTimeMs, places, requestKey } = state;
  if (hasLockAttempts && place.phase === 'granted' && place.attemptId !== command.asker) {
    // Either attempt may deliver the grant to the client. Without a place, neither can withdraw it.
    places.delete(place);
    return;
  }
  setPlace(state, command, {
    entryIndex: place.entryIndex,
    earlier: hasLockAttempts ? attemptsBefore(command.asker, place, lastTimeMs) : [],
    phase: place.phase === 'granted' ? 'granted' : 'waiting',
    requestKey: requestKey || place.requestKey,
  });
}

function wait(state: StoreState, command: Step<'acquire'>): ResultOf<Step<'acquire'>> {
  const { places, hasLockAttempts } = state;
  if (places.find(command) === undefined) {
    if ((hasLockAttempts ? places.queuedCount : places.size) >= waitersMax) {
      return { kind: 'lockTableFull' };
    }
    addPlace(state, command, 'waiting');
  }
  return { kind: 'lockHeld', lease: command.lease, isWaiting: true };
}

function stopWaiting(state: StoreState, command: Step<'acquire'>): ResultOf<Step<'acquire'>> {
  if (command.isLast) {
    // A remembered request without a place gets `lockLost`.
    state.places.delete(command);
    state.idempotency.keepUntil(state.requestKey, state.lastTimeMs + retryWindowMs);
  } else {
    endAttempt(state, command);
  }
  return { kind: 'lockHeld', lease: command.lease, isWaiting: false };
}

function addPlace(state: StoreState, command: Step<'acquire'>, phase: Waiter['phase']): void {
  setPlace(state, command, { entryIndex: state.entryIndex, earlier: [], phase, requestKey: state.requestKey });
}

function setPlace(
  state: StoreState,
  command: Step<'acquire'>,
  place: Pick<Waiter, 'entryIndex' | 'earlier' | 'phase' | 'requestKey'>,
): void {
  const { name, lease, ttlMs, value, asker } = command;
  const { lastTimeMs: renewedMs, tokenName: owner } = state;
  state.places.set({ name, lease, ttlMs, value: value.slice(), attemptId: asker, renewedMs, owner, ...place });
}

/**
 * Removes an attempt from its place. A place at which nobody waits gets no lock, and keeps its turn for a while.
 *
 * @returns Whether it was the last attempt there.
 */
function endAttempt(state: StoreState, attempt: Step<'acquire' | 'leave'>): boolean {
  const { places, lastTimeMs } = state;
  const place = placeOf(state, attempt);
  if (place === undefined) {
    return false;
  }
  const remaining = withoutAttempt(attempt.asker, place, lastTimeMs);
  places.set(remaining ?? { ...place, earlier: [], phase: 'left', renewedMs: lastTimeMs });
  return remaining === null;
}

/** Renews all places before a lock is given away, so that their order counts and not that of the renewals. */
function renew(state: StoreState, { places: renewed }: Step<'renew'>): ResultOf<Step<'renew'>> {
  const lost = renewed.filter((name) => !renewPlace(state, name));
  let budget = portionOf(state, 'grants');
  for (const name of new Set(renewed.map((place) => place.name))) {
    if (budget > 0) {
      budget -= grantCounted(state, name);
    }
  }
  return { kind: 'renewed', lost };
}

/** @returns Whether the request still has its place, or the lock. */
function renewPlace(state: StoreState, name: PlaceName): boolean {
  const { places, leases, idempotency, lastTimeMs } = state;
  const place = placeOf(state, name);
  if (place === undefined) {
    return holderOf(state, name.name)?.lease === name.lease;
  }
  if (place.ttlMs === 0 && leases.find(name.lease, lastTimeMs) === undefined) {
    state.giveUpPlace(place);
    return false;
  }
  if (place.phase === 'waiting') {
    places.set({ ...place, renewedMs: lastTimeMs });
    // Whoever waits in several requests finds the place by the key.
    idempotency.keepUntil(place.requestKey, lastTimeMs + waiterKeptMs);
  }
  return true;
}

/** The last attempt that leaves a place withdraws its grant, which no client has received (ADR 24). */
function leave(state: StoreState, command: Step<'leave'>): ResultOf<Step<'leave'>> {
  const holder = endAttempt(state, command) ? holderOf(state, command.name) : null;
  return holder?.lease === command.lease ? free(state, holder) : { kind: 'noted' };
}

function release(
  state: StoreState,
  { name, fence }: Step<'release'>,
  actor: Actor | undefined,
): ResultOf<Step<'release'>> | AccessRefusal {
  const holder = holderOf(state, name);
  if (holder?.fence !== fence) {
    return { kind: 'lockLost' };
  }
  const refusal = state.level >= lockReleaseLevel ? releaseRefusal(state, holder, actor) : null;
  return refusal ?? free(state, holder);
}

/** A lease that was made with its lock ends with it. */
function free(state: StoreState, holder: LockHolder): Result<'deleted'> {
  const { key, lease } = holder;
  const isKept = state.level >= lockReleaseLevel && isLeaseBorrowed(state, holder);
  const deleted =
    !isKept && state.leases.find(lease, state.lastTimeMs)?.isForLock === true
      ? endLeaseInSteps(state, lease)
      : state.keys.deleteForms([toOrderedForm(key)]);
  state.noteChange(deleted);
  return { kind: 'deleted', revision: state.revision, deleted };
}

/** Gives a lock without a holder to the first request that waits. */
function grantNext(state: StoreState, name: string): void {
  if (holderOf(state, name) !== null) {
    return;
  }
  const { places, lastTimeMs } = state;
  for (let place = places.next(name, lastTimeMs); place !== undefined; place = places.next(name, lastTimeMs)) {
    if (grant(state, place)) {
      places.set({ ...place, phase: 'granted', renewedMs: lastTimeMs });
      if (state.hasLockAttempts) {
        // If the response is lost, the retry must find this grant rather than queue behind it.
        state.idempotency.keepUntil(place.requestKey, lastTimeMs + retryWindowMs);
      }
      return;
    }
    state.giveUpPlace(place);
  }
}

/**
 * Gives a lock without a holder to a request, and ends the former holder if its time is over but its keys are not gone yet.
 *
 * @returns Whether the request can have the lock: its lease has not ended.
 */
function grant(state: StoreState, place: Pick<Waiter, 'name' | 'lease' | 'ttlMs' | 'value' | 'owner'>): boolean {
  const { name, lease, ttlMs, value, owner } = place;
  const { leases, keys, lastTimeMs, change } = state;
  const isAlive = leases.find(lease, lastTimeMs) !== undefined;
  if (ttlMs === 0 && !isAlive) {
    return false;
  }
  const key = `${name}/${leaseText(lease)}`;
  const form = toOrderedForm(key);
  const former = keys.holders.keyOf(name);
  const overdue = former === undefined ? null : (keys.extraOf(former)?.lease ?? null);
  change.deletionKind = changeKinds.expired;
  if (overdue !== null) {
    state.noteChange(endLease(state, overdue, form));
  }
  if (!isAlive) {
    state.noteChange(endLease(state, lease, form));
    leases.set({ id: lease, ttlMs, endsMs: lastTimeMs + ttlMs, owner, isForLock: true });
  }
  const extra = { isBytes: false, lease, expiresMs: null, isHolder: true };
  // A request that waited gets the lock by a command of somebody else.
  change.tokenName = owner;
  // The fence is the create revision: that of a former key with this name would be an old one.
  keys.write({ key, value, extra }, state.changeRevision, true);
  keys.holders.noteGranted(key, lastTimeMs);
  state.noteChange(1);
  return true;
}
