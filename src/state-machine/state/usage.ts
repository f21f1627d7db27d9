import type { MemberCapacity, PutCommand } from '../commands/commands.js';
import type { Result } from '../commands/result-handlers.js';
import { textBytes } from '../../lib/bytes.js';
import { sizesOf } from '../../lib/packed-entries.js';
import { keyCost } from '../keyspace/records/key-cost.js';
import type { StoreState } from './store-state.js';

/*
 * What counts towards the quota (ADR 25). It follows from the contents of the state alone, so it is equal on all members. The
 * constants decide the results of commands: changing one needs a new feature level.
 */

export const leaseCost = 512;
/** A lock request besides its strings. It covers the lease and the key that the request gets with the lock. */
const lockRequestCost = 1024;

/** Leases and locks may exceed the quota by this part, at least by so many bytes: elections go on in a full store. */
const lockHeadroom = { part: 1 / 64, bytesMin: 16 * 1024 } as const;

/** The limits that usage is measured against. */
export type Quota = Pick<MemberCapacity, 'storeBytes' | 'idempotencyBytes'>;

/** Keys, leases and lock requests. */
export function dataBytes({ keys, leases, places }: StoreState): number {
  return keys.usedBytes + leases.size * leaseCost + places.size * lockRequestCost + places.bytes;
}

/** The data, and the remembered responses beyond their reserve. Staged keys are left out: they yield to clients' writes. */
export function usedBytes(state: StoreState, quota: Quota): number {
  return dataBytes(state) + Math.max(0, state.idempotency.memoryBytes - quota.idempotencyBytes);
}

/**
 * Why the state may not grow; null if it may. A command that adds nothing is admitted even above the quota.
 *
 * @param addedBytes - The cost of what the command writes.
 * @param freedBytes - The cost of what it replaces and deletes. It takes lookups, so it is called only near the quota.
 */
export function growthRefusal(
  state: StoreState,
  addedBytes: number,
  freedBytes: () => number,
): Result<'quotaExceeded'> | null {
  const quota = state.capacities.lowest;
  if (quota === null || addedBytes === 0) {
    return null;
  }
  const used = usedBytes(state, quota);
  const room = Math.max(0, quota.storeBytes - used);
  return addedBytes <= room || addedBytes - freedBytes() <= room
    ? null
    : { kind: 'quotaExceeded', usedBytes: used, limitBytes: quota.storeBytes };
}

/** Like {@link growthRefusal} for a lease or a lock request. Remembered responses take nothing from the headroom. */
export function leaseRefusal(state: StoreState, addedBytes: number): Result<'quotaExceeded'> | null {
  const refusal = growthRefusal(state, addedBytes, () => 0);
  if (refusal === null) {
    return null;
  }
  const headroom = Math.max(lockHeadroom.bytesMin, refusal.limitBytes * lockHeadroom.part);
  return dataBytes(state) + addedBytes <= refusal.limitBytes + headroom ? null : refusal;
}

/** The cost of the keys that a put writes. */
export function writtenBytes({ entries, lifetime }: PutCommand): number {
  const { keyBytes, valueBytes } = sizesOf(entries);
  const hasExtra = lifetime !== undefined;
  // The cost is linear in both lengths.
  return keyCost(keyBytes, valueBytes, hasExtra) + (entries.length - 1) * keyCost(0, 0, hasExtra);
}

/** The cost of the keys that a put replaces. */
export function replacedBytes({ keys }: StoreState, { entries }: PutCommand): number {
  let bytes = 0;
  for (const { key } of entries) {
    bytes += keys.costOf(key);
  }
  return bytes;
}

/** The room that a new lock request needs. */
export function lockRequestBytes({ name, value }: { readonly name: string; readonly value: Uint8Array }): number {
  return lockRequestCost + keyCost(textBytes(name), value.length, true);
}
