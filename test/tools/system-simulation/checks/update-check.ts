import type { Change, Item } from '../../../../src/shared/protocol/answers.js';
import type { World } from '../world.js';
import { dataPrefix } from './watch-check.js';

export const counterPrefix = `${dataPrefix}counters/`;

interface Lifetime {
  readonly lease: unknown;
  /** In log time. */
  readonly expiryMs: number;
}

/** Requires that each write of a counter adds one, and keeps the lease or the expiry with which the key was created. */
export class UpdateCheck {
  /** As created, by key, `createRevision` and the latest reset, since a restore sets a new expiry. */
  private readonly lifetimes = new Map<string, Lifetime>();

  constructor(private readonly world: World) {}

  onChange(change: Change): void {
    if (change.type === 'put' && change.key.startsWith(counterPrefix)) {
      this.compare(change);
    }
  }

  private compare({ key, value, version, createRevision }: Item): void {
    const { epoch, report, resetMs } = this.world;
    const { keyspace, timeMs } = epoch.store.read();
    const { lease, ttlMs } = { lease: null, ttlMs: Infinity, ...keyspace.lifetimeOf(key) };
    const id = `${key} ${createRevision} ${resetMs}`;
    const [before, now] = [this.lifetimes.get(id), { lease, expiryMs: timeMs + ttlMs }];
    if (before === undefined) {
      this.lifetimes.set(id, now);
      return;
    }
    report.count(before.lease === null ? 'expiryCompared' : 'leaseCompared');
    if (ttlMs < 1000) {
      report.count('updateInLastSecond');
    }
    // An expired key shows 0 until the leader deletes it.
    if (lease !== before.lease || now.expiryMs !== Math.max(before.expiryMs, timeMs)) {
      report.violate('update', `${key} had ${describe(before)}, and has ${describe(now)} after an update`);
    }
    if (value !== version) {
      report.violate('update', `${key} counts ${String(value)} after ${version} writes`);
    }
  }
}

function describe({ lease, expiryMs }: Lifetime): string {
  return lease === null ? `its expiry at ${expiryMs} ms` : `the lease ${JSON.stringify(lease)}`;
}
