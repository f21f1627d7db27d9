import { accessRefusal } from './apply-rights.js';
import { inPortions } from './bulk-commands.js';
import type { Actor, LeaseCommand } from './commands/commands.js';
import { batchLimitsLevel, sortedDeletionLevel } from './commands/levels.js';
import type { LeaseId, Lifetime } from './commands/lifetimes.js';
import type { GrowthResultOf, Result, ResultOf } from './commands/result-handlers.js';
import { changeKinds } from './keyspace/history/change-format.js';
import { leasesMax } from './leases/lease-table.js';
import { toOrderedForm } from './keyspace/records/key-order.js';
import type { RecordExtra } from './keyspace/records/key-record.js';
import type { StoreState } from './state/store-state.js';
import { leaseRefusal, leaseCost } from './state/usage.js';

type Step<Name extends LeaseCommand['step']> = Extract<LeaseCommand, { step: Name }>;

/** A lease of more keys is ended in steps. */
const directKeysMax = 2000;

/**
 * Keys after which one `expire` leaves the rest to the next one. A lease loses all its keys at once.
 *
 * At most {@link directKeysMax}, so that a deferred deletion is the last of its command.
 */
const expiredKeysMax = 2000;

/** A lease costs as much as several keys. Finding expired places reads all of them, so smaller portions would cost more. */
const portions = { leases: 250, places: 2000, grants: 2000 } as const;

/** How many leases or places one command expires, or how many locks it passes on. */
export function portionOf({ level }: StoreState, work: keyof typeof portions): number {
  return level >= batchLimitsLevel ? portions[work] : Infinity;
}

/** Applies one step in the life of leases. The time of the log is that of its entry. */
export function applyLease(
  state: StoreState,
  command: LeaseCommand,
  actor: Actor | undefined,
): GrowthResultOf<LeaseCommand> {
  switch (command.step) {
    case 'grant':
      return leaseRefusal(state, leaseCost) ?? grant(state, command, actor?.tokenName ?? '');
    case 'keepAlive':
      return {
        kind: 'keptAlive',
        ttlsMs: command.ids.map((id) => (mayRenew(state, id, actor) ? renewLease(state, id) : null)),
      };
    case 'revoke':
      return revoke(state, command.id);
    case 'expire':
      return expire(state);
  }
}

/** Why keys cannot be written with this lifetime now; null: they can. */
export function lifetimeRefusal(
  { leases, keys, lastTimeMs }: StoreState,
  lifetime: Lifetime,
  written: readonly string[],
): Result<'leaseNotFound' | 'leaseFull'> | null {
  if ('ttlMs' in lifetime) {
    return null;
  }
  if (leases.find(lifetime.lease, lastTimeMs) === undefined) {
    return { kind: 'leaseNotFound' };
  }
  return keys.lifetimes.hasRoomFor(lifetime.lease, written.map(toOrderedForm)) ? null : { kind: 'leaseFull' };
}

/** What a key has besides its value if it is written with this lifetime now. */
export function extraOf({ lastTimeMs }: StoreState, lifetime: Lifetime | undefined): RecordExtra | null {
  if (lifetime === undefined) {
    return null;
  }
  return 'lease' in lifetime
    ? { isBytes: false, lease: lifetime.lease, expiresMs: null }
    : { isBytes: false, lease: null, expiresMs: lastTimeMs + lifetime.ttlMs };
}

/** What a repeated `grant` gets: the lease of the first one, if it has not ended. */
export function grantedBefore(state: StoreState, lease: LeaseId): ResultOf<Step<'grant'>> {
  const found = state.leases.find(lease, state.lastTimeMs);
  return found === undefined
    ? { kind: 'leaseNotFound' }
    : { kind: 'leased', revision: state.revision, lease, ttlMs: found.ttlMs };
}

function grant(state: StoreState, { id, ttlMs }: Step<'grant'>, owner: string): ResultOf<Step<'grant'>> {
  const { leases, lastTimeMs, revision } = state;
  if (leases.size >= leasesMax) {
    return { kind: 'leaseTableFull' };
  }
  let free = id;
  while (leases.has(free)) {
    free = (free % Number.MAX_SAFE_INTEGER) + 1;
  }
  leases.set({ id: free, ttlMs, endsMs: lastTimeMs + ttlMs, owner, isForLock: false });
  return { kind: 'leased', revision, lease: free, ttlMs };
}

/** One command renews the leases of many clients with tokens of one name: a foreign lease among them must not keep the others back. */
function mayRenew(state: StoreState, lease: LeaseId, actor: Actor | undefined): boolean {
  return !state.rights.required || accessRefusal(state, actor, [{ lease }]) === null;
}

/**
 * Whoever renews a lease from before there were tokens owns it from then on.
 *
 * @returns The whole time of the lease, which begins anew; null: it has ended.
 */
export function renewLease({ leases, lastTimeMs, tokenName }: StoreState, id: LeaseId): number | null {
  const lease = leases.find(id, lastTimeMs);
  if (lease === undefined) {
    return null;
  }
  leases.set({ ...lease, owner: lease.owner || tokenName, endsMs: lastTimeMs + lease.ttlMs });
  return lease.ttlMs;
}

function revoke(state: StoreState, id: LeaseId): ResultOf<Step<'revoke'>> {
  if (state.leases.find(id, state.lastTimeMs) === undefined) {
    return { kind: 'leaseNotFound' };
  }
  state.change.deletionKind = changeKinds.revoked;
  const deleted = endLeaseInSteps(state, id);
  state.noteChange(deleted);
  return { kind: 'deleted', revision: state.revision, deleted };
}

function expire(state: StoreState): ResultOf<Step<'expire'>> {
  const { leases, keys, places, lastTimeMs } = state;
  for (const place of places.expired(lastTimeMs, portionOf(state, 'places'))) {
    state.giveUpPlace(place);
  }
  state.change.deletionKind = changeKinds.expired;
  const isOver = (endsMs: number | null | undefined): boolean => (endsMs ?? Infinity) <= lastTimeMs;
  let deleted = 0;
  let left = portionOf(state, 'leases');
  for (; left > 0 && deleted < expiredKeysMax && isOver(leases.first?.endsMs); left -= 1) {
    deleted += endLeaseInSteps(state, leases.first?.id ?? 0);
  }
  if (deleted < expiredKeysMax) {
    deleted += keys.deleteExpired(lastTimeMs, expiredKeysMax - deleted);
  }
  state.noteChange(deleted);
  return {
    kind: 'expired',
    hasMore: places.hasMoreExpired || isOver(leases.first?.endsMs) || isOver(keys.nextExpiryMs),
  };
}

/**
 * @param kept - The form of a key that is written anew by the same command.
 * @returns The number of keys that went with the lease.
 */
export function endLease(state: StoreState, id: LeaseId, kept: string): number {
  return state.keys.deleteForms(removeLease(state, id).filter((form) => form !== kept));
}

/** Like {@link endLease}, but defers the deletion of more than {@link directKeysMax} keys: the command must not read them afterwards. */
export function endLeaseInSteps(state: StoreState, id: LeaseId): number {
  const forms = removeLease(state, id);
  if (forms.length <= directKeysMax) {
    return state.keys.deleteForms(forms);
  }
  state.deferred.add(inPortions(forms, (portion) => state.keys.deleteForms(portion)));
  return forms.length;
}

/** @returns The forms of its keys, in the order of their deletion. */
function removeLease({ leases, keys, level }: StoreState, id: LeaseId): readonly string[] {
  leases.delete(id);
  return level >= sortedDeletionLevel ? keys.lifetimes.withLease(id) : [...keys.lifetimes.inInsertionOrder(id)];
}
