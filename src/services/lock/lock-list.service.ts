import { Injectable } from '@nestjs/common';
import type { LockPage, LockStatus } from '../../shared/protocol/answers.js';
import { KeyValueStore, leaseText } from '../../state-machine/index.js';
import type { ListedLock, RangeRequest } from '../../state-machine/index.js';
import { Access } from '../auth/access.js';
import type { RequestContext } from '../context/request-context.js';
import { ReadBarrier } from '../gateway/read-barrier.js';
import type { Freshness } from '../gateway/read-barrier.js';

/** A page ends once its names and values are about this long, in bytes. */
const pageBytesMax = 1024 * 1024;

/** Shows who holds which lock. */
@Injectable()
export class LockListService {
  constructor(
    private readonly store: KeyValueStore,
    private readonly barrier: ReadBarrier,
    private readonly access: Access,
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
