import type { Change, Item } from '../../../../src/api/answers.js';
import { lookIntervalMs } from '../../../../src/services/lease/time-to-note.js';
import type { World } from '../world.js';
import { tickMs } from '../world/server.js';
import { dataPrefix } from './watch-check.js';

export const counterPrefix = `${dataPrefix}counters/`;

interface Lifetime {
  readonly readMs: number;
  readonly lease: string | undefined;
  readonly expiryMs: number;
}

/** Requires that each write of a counter adds one, and keeps the lease or the expiry with which the key was created. */
export class LifetimeCheck {
  /** As first read, by key and `createRevision`. */
  private readonly lifetimes = new Map<string, Lifetime>();

  constructor(private readonly world: World) {}

  onChange(change: Change): void {
    if (change.type === 'put' && change.key.startsWith(counterPrefix)) {
      void this.inspect(change.key);
    }
  }

  /** The log does not show lifetimes. The read fails if the key or the cluster has just ended. */
  private async inspect(key: string): Promise<void> {
    const response = await this.world.cluster.call('GET', `/key/${key}?meta`).catch(() => null);
    if (response?.status === 200) {
      this.compare(JSON.parse(response.body.toString()) as Item);
    }
  }

  private compare({ key, value, version, createRevision, lease, remainingMs = Infinity }: Item): void {
    const { clock, report, resetMs } = this.world;
    const id = `${key} ${createRevision}`;
    const before = this.lifetimes.get(id);
    const now = { readMs: clock.nowMs, lease, expiryMs: clock.nowMs + remainingMs };
    if (before === undefined || before.readMs <= resetMs) {
      this.lifetimes.set(id, now);
      return;
    }
    report.count(before.lease === undefined ? 'expiryCompared' : 'leaseCompared');
    if (remainingMs < 1000) {
      report.count('updateInLastSecond');
    }
    // An expired key shows 0 until the leader deletes it.
    const toleranceMs = tickMs + (remainingMs === 0 ? lookIntervalMs : 0);
    if (lease !== before.lease || Math.abs(now.expiryMs - before.expiryMs) > toleranceMs) {
      report.violate('update', `${key} had ${describe(before)}, and has ${describe(now)} after an update`);
    }
    if (value !== version) {
      report.violate('update', `${key} counts ${String(value)} after ${version} writes`);
    }
  }
}

function describe({ lease, expiryMs }: Lifetime): string {
  return lease === undefined ? `its expiry at ${expiryMs} ms` : `the lease ${lease}`;
}
