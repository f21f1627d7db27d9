import { TokenBucket } from 'limiter';
import type { LimitName } from '../../platform/config/values/client-overrides.js';

/** The limits of one client. 0: unlimited. */
export type Limits = Readonly<Record<LimitName, number>>;

/** A limit on requests that stay open. */
export type SlotName = Exclude<LimitName, 'requests'>;

/**
 * What one client has left of its limits. Each limit has a reserve of the same size, for requests that continue earlier
 * work.
 *
 * - The reserve of the rate serves the retry of a write that was already applied, the last attempt of a lock wait, and
 *   `GET /lease/ID`, which `RaftdbHealth` sends.
 * - The reserve of `lock-waits` serves a holder or waiter that repeats its request with the same `Idempotency-Key` or
 *   lease. The rate does not apply to such a request, so no limit costs a client its lock or its place in the queue.
 */
export class Allowance {
  private readonly bucket: TokenBucket;
  private reserve: TokenBucket | null = null;
  private readonly open: Record<SlotName, number> = { watches: 0, 'lock-waits': 0 };

  constructor(readonly limits: Limits) {
    this.bucket = fullBucket(limits.requests);
  }

  /** Whether it equals a new one, so that forgetting it changes nothing. */
  get isIdle(): boolean {
    const { open, bucket, reserve } = this;
    return open.watches + open['lock-waits'] === 0 && isFull(bucket) && (reserve === null || isFull(reserve));
  }

  /** @returns False if the rate is used up. A refusal consumes nothing. */
  takeRequest(count = 1): boolean {
    return this.bucket.tryRemoveTokens(count);
  }

  /** Takes requests even if the rate is used up. Further ones then wait until it has caught up. */
  borrowRequests(count: number): void {
    this.bucket.drip();
    this.bucket.content -= count;
  }

  takeReservedRequest(): boolean {
    return (this.reserve ??= fullBucket(this.limits.requests)).tryRemoveTokens(1);
  }

  hasFreeSlot(name: SlotName, { mayUseReserve = false } = {}): boolean {
    const max = this.limits[name] * (mayUseReserve ? 2 : 1);
    return max === 0 || this.open[name] < max;
  }

  /** @returns What to call, once, to release the slot. */
  takeSlot(name: SlotName): () => void {
    this.open[name] += 1;
    return () => {
      this.open[name] -= 1;
    };
  }
}

/** It holds one second of requests, so a client that obeys `Retry-After: 1` still reaches its rate. Size 0 is unlimited. */
function fullBucket(perSecond: number): TokenBucket {
  const bucket = new TokenBucket({ bucketSize: perSecond, tokensPerInterval: perSecond, interval: 'second' });
  bucket.content = perSecond;
  return bucket;
}

function isFull(bucket: TokenBucket): boolean {
  bucket.drip();
  return bucket.content >= bucket.bucketSize;
}
