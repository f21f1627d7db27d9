import type { Holder, Lock } from '../../../../src/shared/protocol/answers.js';
import { hasCode, RaftdbError } from '../errors.js';
import { pathOf, queryOf } from '../keys.js';
import type { Scope } from '../lifetime/scope.js';
import type { Signal } from '../lifetime/signals.js';
import { clusterIdHeader } from '../requests/call.js';
import type { Call } from '../requests/call.js';
import type { RenewalLimits, Requester } from '../requests/requester.js';
import { marginPart } from './held-lease.js';
import { keepAlive, release } from './lease-requests.js';

/** A lock that the store has granted. */
export interface Grant extends Lock {
  /** From when its time counts at the latest, by `Runtime.nowMs()`. */
  readonly sinceMs: number;
  /** For requests that carry the fence: a rebuilt cluster issues the same fences again, and must refuse this one. */
  readonly headers: Call['headers'];
}

/** What all attempts of a lock request have in common. */
export interface LockCall extends Pick<
  Call,
  'path' | 'body' | 'headers' | 'idempotencyKey' | 'usesNodeRetention' | 'timeoutMs' | 'onResponse'
> {
  /** The parameters besides `wait`, percent-encoded. The path has none. */
  readonly query?: string;
}

/** The attempts of one caller to acquire a lock. Their idempotency key makes them one request to the store (ADR 24). */
export class LockRequest {
  private idempotencyKey: string;
  /** Whether an attempt has an unknown outcome: it may hold the lock, or still be on its way. */
  private isUnclear = false;
  /** The fence of the holder that the latest refusal has named. */
  private otherFence = 0;

  constructor(
    private readonly requester: Requester,
    private readonly call: LockCall,
  ) {
    this.idempotencyKey = call.idempotencyKey ?? requester.newIdempotencyKey();
  }

  /** Asks for the lock, and waits at most `waitMs` for it. @throws RaftdbError; the reason of the signal. */
  async ask(waitMs: number, signal: Signal): Promise<Grant> {
    try {
      return await this.send(waitMs, { signal });
    } catch (error) {
      if (hasCode(error, 'LOCKED')) {
        this.otherFence = Number((error.details.holder as Holder | null)?.fence);
      } else if (!signal.aborted && hasCode(error, 'LOCK_LOST')) {
        // This key had its grant. The next attempt is a new request, behind the other waiters.
        this.idempotencyKey = this.requester.newIdempotencyKey();
        this.isUnclear = false;
      }
      throw error;
    }
  }

  /** Cancels the request in the background, and releases the lock if an attempt got it unnoticed. */
  withdraw(): void {
    const { lifecycle } = this.requester;
    if (this.isUnclear) {
      lifecycle
        .cleanUp(lifecycle.work, async (signal) => {
          const grant = await this.send(0, { signal, headers: { 'raftdb-last-attempt': 'true' } });
          await releaseLock(this.requester, lifecycle.work, grant);
        })
        .catch(() => undefined);
    }
  }

  private async send(waitMs: number, { signal, headers }: Pick<Call, 'signal' | 'headers'>): Promise<Grant> {
    const { idempotencyKey } = this;
    const { runtime } = this.requester.lifecycle;
    const endMs = runtime.nowMs() + waitMs;
    const query = [waitMs > 0 && `wait=${waitMs}ms`, this.call.query].filter(Boolean).join('&');
    let isRetry = false;
    // A retry continues the same wait.
    const leftMs = (): number => (isRetry ? Math.max(1, Math.round(endMs - runtime.nowMs())) : waitMs);
    const onFailure = ({ mayHaveHappened }: RaftdbError): void => {
      this.isUnclear ||= mayHaveHappened;
      isRetry = true;
    };
    // A response that is due needs no further wait, so its next attempts can fail over as quickly as those of a write.
    let isDue = false;
    const isResponseDue = async (isLikelyLost: boolean): Promise<boolean> =>
      (isDue = await this.isResponseDue(signal, isLikelyLost));
    const prepare = (next: Call): Call =>
      waitMs === 0
        ? next
        : {
            ...next,
            path: next.path.replace(/\?wait=\d+/, `?wait=${isDue ? 1 : leftMs()}`),
            isResponseDue: isDue ? undefined : isResponseDue,
          };
    const kind = waitMs === 0 ? 'lock' : 'lockWait';
    const call: Call = {
      ...this.call,
      kind,
      method: 'POST',
      path: query === '' ? this.call.path : `${this.call.path}?${query}`,
      idempotencyKey,
      waitMs,
      onFailure,
      prepare,
      signal,
      headers: headers === undefined ? this.call.headers : { ...this.call.headers, ...headers },
    };
    const { body: lock, sentMs, clusterId } = await this.requester.timed<Lock>(call);
    const { name, fence, lease, ttlMs, waitedMs } = lock;
    const fenceHeaders = clusterId === null ? undefined : { [clusterIdHeader]: clusterId };
    // The node has measured the wait, and its clock may run faster than this one.
    const sinceMs = sentMs + waitedMs * (1 - marginPart);
    return { name, fence, lease, ttlMs, waitedMs, sinceMs, headers: fenceHeaders };
  }

  /** Whether the lock is free, or has a new holder that may be this request. Holders change all the time, so that counts only after a failure. */
  private async isResponseDue(signal: Call['signal'], isLikelyLost: boolean): Promise<boolean> {
    const call = { kind: 'holderCheck', method: 'GET', path: this.call.path, signal } as const;
    try {
      const { fence } = (await this.requester.timed<Holder>(call)).body;
      return isLikelyLost && fence !== this.otherFence;
    } catch (error) {
      return hasCode(error, 'NOT_LOCKED');
    }
  }
}

/**
 * Renews a lock, and confirms that it is still held: deleting the holder's key takes a lock away and leaves its lease.
 *
 * @returns From when its time counts now. @throws RaftdbError, `NOT_LOCKED` also if another client holds it.
 */
export async function renewLock(
  requester: Requester,
  { name, fence, lease }: Lock,
  limits: RenewalLimits,
): Promise<number> {
  const sinceMs = await keepAlive(requester, lease, limits);
  const { body } = await requester.timed<Holder>({ kind: 'keepAlive', method: 'GET', path: lockPath(name), ...limits });
  if (body.fence !== fence) {
    throw new RaftdbError('Another client holds the lock.', { code: 'NOT_LOCKED', status: null });
  }
  return sinceMs;
}

/** Releases a lock. If that fails, it expires. @param owner - See {@link release}. */
export function releaseLock(requester: Requester, owner: Scope, { name, fence, ttlMs, headers }: Grant): Promise<void> {
  return release(requester, owner, { path: lockPath(name) + queryOf({ fence }), headers, ttlMs }).catch(
    () => undefined,
  );
}

/** The path of a lock. */
export function lockPath(name: string): string {
  return pathOf(name, 'lock');
}
