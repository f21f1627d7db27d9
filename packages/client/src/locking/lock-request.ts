import type { Lock } from '../../../../src/api/answers.js';
import { hasCode } from '../errors.js';
import type { RaftdbError } from '../errors.js';
import { pathOf, queryOf } from '../keys.js';
import type { Answered, Call, Requester } from '../requester.js';
import { newIdempotencyKey } from '../writer.js';
import { giveBack } from './held-lease.js';

/** The attempts of one caller to acquire a lock. Their idempotency key makes them one request to the store (ADR 24). */
export class LockRequest {
  private idempotencyKey = newIdempotencyKey();
  /** Whether an attempt has an unknown outcome: it may hold the lock, or still be on its way. */
  private isUnclear = false;

  constructor(
    private readonly requester: Requester,
    private readonly name: string,
    private readonly body: string,
  ) {}

  /** Asks for the lock, and waits at most `waitMs` for it. @throws RaftdbError; the reason of the signal. */
  async ask(waitMs: number, signal: AbortSignal | undefined): Promise<Answered<Lock>> {
    try {
      const granted = await this.send(waitMs, { signal });
      // At nodes of version 0.2.0, an abandoned attempt can withdraw a waiter's grant until another one confirms it.
      return this.isUnclear && waitMs > 0 ? await this.send(0, { signal }) : granted;
    } catch (error) {
      if (signal?.aborted !== true && hasCode(error, 'LOCK_LOST')) {
        // This key had its grant. The next attempt is a new request, behind the other waiters.
        this.idempotencyKey = newIdempotencyKey();
        this.isUnclear = false;
      }
      throw error;
    }
  }

  /** Cancels the request, and releases the lock if an attempt got it unnoticed. @throws RaftdbError, also `LOCKED` if none did. */
  async withdraw(): Promise<void> {
    if (this.isUnclear) {
      const { body: lock } = await this.send(0, { headers: { 'raftdb-last-attempt': 'true' } });
      await release(this.requester, lock);
    }
  }

  private send(waitMs: number, options: Pick<Call, 'signal' | 'headers'>): Promise<Answered<Lock>> {
    const { body, idempotencyKey } = this;
    const path = lockPath(this.name) + queryOf(waitMs === 0 ? {} : { wait: `${waitMs}ms` });
    const onFailure = ({ mayHaveHappened }: RaftdbError): void => {
      this.isUnclear ||= mayHaveHappened;
    };
    return this.requester.timed<Lock>({ method: 'POST', path, body, idempotencyKey, waitMs, onFailure, ...options });
  }
}

/** Releases a lock. If no node responds, it expires. */
export function release(requester: Requester, { name, fence, ttlMs }: Lock): Promise<void> {
  return giveBack(requester, ttlMs, lockPath(name) + queryOf({ fence }));
}

/** The path of a lock. */
export function lockPath(name: string): string {
  return `/lock${pathOf(name).slice('/key'.length)}`;
}
