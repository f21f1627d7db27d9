import { Injectable } from '@nestjs/common';
import type { LockPage, LockStatus, LockWithQueue } from '../../shared/protocol/answers.js';
import { KeyValueStore, leaseText, lockPermission } from '../../state-machine/index.js';
import type { ListedLock, RangeRequest } from '../../state-machine/index.js';
import { Access } from '../auth/access.js';
import { Problem } from '../context/problem.js';
import type { RequestContext } from '../context/request-context.js';
import { ReadBarrier } from '../gateway/read-barrier.js';
import type { Freshness } from '../gateway/read-barrier.js';
import { LockLimits } from './lock-limits.js';

/** A page ends once its names and values are about this long, in bytes. */
const pageBytesMax = 1024 * 1024;

/** A waiter's value has up to 4 KiB, so this many stay below {@link pageBytesMax}. */
export const listedWaitersMax = 100;

/** Shows who holds which lock, and who waits for it. */
@Injectable()
export class LockListService {
  constructor(
    private readonly store: KeyValueStore,
    private readonly barrier: ReadBarrier,
    private readonly access: Access,
    private readonly limits: LockLimits,
  ) {}

  /** @param render - The values are JSON texts in views, which the next write invalidates. */
  list<T>(
    context: RequestContext,
    { prefix, after, limit }: RangeRequest,
    freshness: Freshness,
    render: (page: LockPage<Uint8Array>) => T,
  ): Promise<T> {
    return this.barrier.scan(context, freshness, () => {
      this.access.require(context, [{ access: 'read', prefix }]);
      const locks: LockStatus<Uint8Array>[] = [];
      let next: string | null = null;
      let bytes = 0;
      for (const lock of this.store.read().locks.list({ prefix, after: after ?? '' })) {
        if (typeof lock === 'string') {
          next = lock;
          break;
        }
        if (locks.length >= limit || bytes >= pageBytesMax) {
          next = locks.at(-1)?.name ?? null;
          break;
        }
        bytes += lock.name.length + lock.value.length;
        locks.push(statusOf(lock, this.store.peek().timeMs));
      }
      return render({ locks, next, revision: this.store.revision() });
    });
  }

  /**
   * One lock with its first waiters. It needs the same permission as the holder's value, which each of theirs may become.
   *
   * @param render - As for {@link list}.
   * @throws Problem NOT_LOCKED, TOO_MANY_REQUESTS.
   */
  withQueue<T>(
    context: RequestContext,
    name: string,
    freshness: Freshness,
    render: (lock: LockWithQueue<Uint8Array>) => T,
  ): Promise<T> {
    this.limits.chargeRead(context);
    return this.barrier.scan(context, freshness, () => {
      this.access.require(context, [lockPermission(name, 'read')]);
      const { locks } = this.store.read();
      const lock = requireLocked(locks.describe(name));
      const queue = locks
        .firstWaiters(name, listedWaitersMax)
        .map(({ owner, value }) => ({ token: owner === '' ? null : owner, value }));
      return render({ ...statusOf(lock, this.store.peek().timeMs), queue });
    });
  }
}

/** @throws Problem NOT_LOCKED for null. */
export function requireLocked<Found>(lock: Found | null): Found {
  if (lock === null) {
    throw new Problem('NOT_LOCKED', 'Nobody holds this lock.');
  }
  return lock;
}

function statusOf({ lease, grantedMs, ...lock }: ListedLock, nowMs: number): LockStatus<Uint8Array> {
  return {
    ...lock,
    lease: leaseText(lease.id),
    ttlMs: lease.ttlMs,
    remainingMs: lease.endsMs - nowMs,
    heldMs: grantedMs === null ? null : nowMs - grantedMs,
    token: lease.owner === '' ? null : lease.owner,
  };
}
