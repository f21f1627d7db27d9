import { assert } from '../../shared/lib/assert.js';
import type { Keyspace } from '../keyspace/index.js';
import type { Lease } from '../leases/lease-table.js';
import type { Leases } from '../leases/leases.js';
import type { Holders } from './holders.js';

/** Most expired locks that one page skips. The leader may need seconds to remove them all. */
const expiredPerPageMax = 2000;

export interface ListedLock {
  readonly name: string;
  readonly fence: number;
  /** A view, valid until the next change. */
  readonly value: Uint8Array;
  readonly lease: Lease;
  /** Time of the log; null if this node does not know it. */
  readonly grantedMs: number | null;
  readonly waiters: number;
}

export interface ListingSources {
  readonly keyspace: Keyspace;
  readonly leases: Leases;
  readonly holders: Holders;
  readonly waitingCount: (name: string) => number;
}

/**
 * The held locks whose name, followed by a slash, begins with `prefix`, in byte order from the one after `after` on.
 *
 * A name instead of a lock ends the page: more locks may follow after it.
 */
export function* listLocks(
  sources: ListingSources,
  range: Record<'prefix' | 'after', string>,
): Generator<ListedLock | string, void> {
  let expired = 0;
  for (const name of sources.keyspace.holders.names(range)) {
    const lock = describeLock(sources, name);
    if (lock === null) {
      expired += 1;
      if (expired === expiredPerPageMax) {
        yield name;
        return;
      }
      continue;
    }
    yield lock;
  }
}

/** Null if the lock is free. */
export function describeLock(
  { keyspace, leases, holders, waitingCount }: ListingSources,
  name: string,
): ListedLock | null {
  const holder = holders.find(name);
  if (holder === null) {
    return null;
  }
  const { key, fence } = holder;
  const [lease, stored] = [leases.find(holder.lease), keyspace.get(key)];
  assert(lease !== undefined && stored !== undefined, 'a holder has a lease and a key');
  const grantedMs = keyspace.holders.grantedMs(name) ?? keyspace.historyReader.originOf(key, fence)?.timeMs ?? null;
  return { name, fence, value: stored.value, lease, grantedMs, waiters: waitingCount(name) };
}
