import { assert } from '../lib/assert.js';
import { holderOf } from './apply-lock.js';
import { toOrderedForm } from './keyspace/records/key-order.js';
import type { LockHolder } from './keyspace/records/lock-holders.js';
import type { StoreState } from './state/store-state.js';
import type { Lease } from './leases/lease-table.js';

/** Most locks that one listing skips because their time is over. The leader may need seconds to end them all. */
const overduePerPageMax = 2000;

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

/**
 * The held locks whose name, followed by a slash, begins with `prefix`, in byte order from the one after `after` on.
 *
 * A name instead of a lock ends the page: more locks may follow after it.
 */
export function* heldLocks(
  state: StoreState,
  range: Record<'prefix' | 'after', string>,
): Generator<ListedLock | string, void> {
  const { keys, leases, places, lastTimeMs } = state;
  let overdue = 0;
  for (const name of keys.holders.names(range)) {
    const holder = holderOf(state, name);
    if (holder === null) {
      overdue += 1;
      if (overdue === overduePerPageMax) {
        yield name;
        return;
      }
      continue;
    }
    const [lease, stored] = [leases.find(holder.lease, lastTimeMs), keys.get(holder.key)];
    assert(lease !== undefined && stored !== undefined, 'a holder has a lease and a key');
    const grantedMs = keys.holders.grantedMs(name) ?? grantInHistory(state, holder);
    yield {
      name,
      fence: holder.fence,
      value: stored.value,
      lease,
      grantedMs,
      waiters: places.waitingCount(name, lastTimeMs),
    };
  }
}

function grantInHistory({ keys, history }: StoreState, { key, fence }: LockHolder): number | null {
  const slot = keys.slotOf(toOrderedForm(key));
  const newest = slot === undefined ? 0 : history.newestOf(slot);
  const change = newest === 0 ? null : history.read(history.firstAfter(fence - 1, newest));
  return change?.revision === fence ? change.timeMs : null;
}
