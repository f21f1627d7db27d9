import { hasCode } from '../errors.js';
import { isFromNode, isInterruption, isStoreFull, isWrongSite } from '../requests/verdict.js';
import type { Runtime } from '../runtime.js';

/**
 * Decides for how long the holder of a lock retries a request without which it makes no progress. Its renewals can succeed while that
 * request fails for good, and it would then block the other clients for ever.
 *
 * - An outage that a node reports is waited out, and so is a full store, because nobody else could do better.
 * - A refusal of the request itself is final, as is an error of the program.
 * - A refusal of the token or by a proxy gets one TTL. If it hits the renewals too, the lock has expired by then.
 * - So does a request that reaches no node, unless the lock is lost: that is an outage, in which the holder blocks nobody.
 */
export class RetryLimit {
  private failingSinceMs: number | null = null;

  constructor(
    private readonly runtime: Runtime,
    private readonly held: { readonly ttlMs: number; readonly lost: AbortSignal },
  ) {}

  allows(error: unknown): boolean {
    const isRefused = isWrongSite(error) || hasCode(error, 'UNAUTHENTICATED', 'FORBIDDEN');
    if (!isRefused && (!isInterruption(error) || isFromNode(error) || this.held.lost.aborted)) {
      this.reset();
      return isInterruption(error) || isStoreFull(error);
    }
    const nowMs = this.runtime.nowMs();
    this.failingSinceMs ??= nowMs;
    return nowMs - this.failingSinceMs < this.held.ttlMs;
  }

  /** The request has succeeded. */
  reset(): void {
    this.failingSinceMs = null;
  }
}
