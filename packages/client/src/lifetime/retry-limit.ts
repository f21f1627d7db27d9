import { hasCode } from '../errors.js';
import { isInterruption, isStoreFull, isWrongSite } from '../requests/verdict.js';
import type { Runtime } from '../runtime.js';

/**
 * Decides for how long the holder of a lock retries a request without which it makes no progress. Its renewals can succeed while that
 * request is refused for good, and it would then block the other clients for ever.
 *
 * - An outage or a full store is waited out, because nobody else could do better.
 * - A refusal of the token or by a proxy gets one TTL. If it hits the renewals too, the lock has expired by then.
 * - A refusal of the request itself is final, as is an error of the program.
 */
export class RetryLimit {
  private refusedSinceMs: number | null = null;

  constructor(
    private readonly runtime: Runtime,
    private readonly ttlMs: number,
  ) {}

  allows(error: unknown): boolean {
    if (!isWrongSite(error) && !hasCode(error, 'UNAUTHENTICATED', 'FORBIDDEN')) {
      return isInterruption(error) || isStoreFull(error);
    }
    const nowMs = this.runtime.nowMs();
    this.refusedSinceMs ??= nowMs;
    return nowMs - this.refusedSinceMs < this.ttlMs;
  }

  /** The request has succeeded. */
  reset(): void {
    this.refusedSinceMs = null;
  }
}
