import type { Lease } from '../../../../src/shared/protocol/answers.js';
import { hasCode, RaftdbError } from '../errors.js';
import type { ErrorCode } from '../errors.js';
import { BackgroundLoop } from '../lifetime/background-loop.js';
import { Scope } from '../lifetime/scope.js';
import { asSentence, messageOf } from '../message-of.js';
import { withObstacle } from '../requests/obstacle.js';
import type { RenewalLimits, Requester } from '../requests/requester.js';
import { isFromNode, isTransient, isWrongSite } from '../requests/verdict.js';
import type { Cancel } from '../runtime.js';
import { keepAlive, release } from './lease-requests.js';

/** A lease counts as lost this part of its time before its end: the clocks of the nodes and of this program run at other speeds. */
export const marginPart = 1 / 20;

/** It is renewed after this part of its time, and at least once a day. */
const renewalPart = 1 / 3;
const renewalMsMax = 24 * 3_600_000;

/** A grant that arrives after this part of its time is renewed before anybody relies on it. */
const stalePart = 1 / 2;

/** After this part of the time without a response the next node is asked, which leaves time for three. A later response still counts. */
const responsePart = 1 / 4;

/** Refusals of a renewal after which the holder must stop. */
const lossReasons: Readonly<Partial<Record<ErrorCode, string>>> = {
  LEASE_NOT_FOUND: 'The lease has expired or was revoked.',
  NOT_LOCKED: 'The lock was taken away.',
  UNAUTHENTICATED: 'The lease cannot be renewed: the token or client certificate has expired or was revoked.',
  FORBIDDEN: 'The lease cannot be renewed: the token lacks the permission.',
};

/** Extends a lease. @returns From when its time counts now, by `Runtime.nowMs()`. */
export type Renewal = (limits: RenewalLimits) => Promise<number>;

/** A lease of this client, which is renewed until it is revoked. */
export class HeldLease {
  /** Ends when the lease may be lost. @internal */
  readonly safe: Scope;
  /** @internal */
  readonly renewing: Scope;
  private isOver = false;
  private cancelExpiry: Cancel | undefined;
  /** Why renewals are refused, if that may pass, as while the client waits for its next token. */
  private refusal: string | undefined;
  private revocation: Promise<void> | null = null;
  /** The ID to pass as the option `lease` of a write. */
  readonly id: string;
  /** The time to live. */
  readonly ttlMs: number;

  /** @param sinceMs - From when its time counts at the latest, by `Runtime.nowMs()`. */
  constructor(
    private readonly requester: Requester,
    { lease, ttlMs }: Lease,
    private sinceMs: number,
    renew: Renewal = (limits) => keepAlive(requester, lease, limits),
  ) {
    const { runtime } = requester.lifecycle;
    this.id = lease;
    this.ttlMs = ttlMs;
    this.safe = new Scope(runtime, [], () => this.checkClock());
    this.renewing = new Scope(runtime);
    // Most locks are released before their first renewal, so until then this alarm is all that runs.
    this.renewing.setAlarm(() => {
      // It rejects only because `renewing` has ended.
      this.keepRenewing(renew).catch(() => undefined);
    }, this.renewalDueMs);
  }

  /** Aborts when the lease may have been lost, before it can expire. Reading it checks the clock. */
  get signal(): AbortSignal {
    this.checkClock();
    return this.safe.signal;
  }

  /** Aborts when the lease is not renewed any more: if it may have been lost, and after `revoke()` or `close()`. */
  get ended(): AbortSignal {
    return this.renewing.signal;
  }

  /** How long the lease is still safely held without another renewal. It is 0 once it is lost, revoked or stopped. */
  get remainingMs(): number {
    return this.checkClock();
  }

  /** What the holder is told if its time runs out. @internal */
  get expiryReason(): string {
    return this.refusal ?? withObstacle('The lease was not renewed in time.', this.requester.obstacle);
  }

  /**
   * Revokes the lease, which deletes all keys that were written with it.
   *
   * @throws RaftdbError if the store does not confirm the revocation. The lease then expires.
   */
  revoke(): Promise<void> {
    const { requester, ttlMs, id } = this;
    this.stop();
    this.revocation ??= release(requester, requester.lifecycle.work, { path: `/lease/${id}`, ttlMs }).catch(
      (error: unknown) => {
        if (!hasCode(error, 'LEASE_NOT_FOUND')) {
          this.revocation = null;
          throw error;
        }
      },
    );
    return this.revocation;
  }

  /** Stops renewing the lease, so that it expires. */
  stop(): void {
    this.isOver = true;
    this.renewing.end();
  }

  /** Tells the holder to stop, unless it has given the lease up before. @internal */
  lose(reason: unknown): void {
    if (!this.isOver) {
      this.isOver = true;
      this.safe.end(reason);
      this.renewing.end(reason);
    }
  }

  /** Loses the lease if its time is over. No timer fires while the program blocks. @returns The time that is left. */
  private checkClock(): number {
    const leftMs = this.safeUntilMs - this.safe.runtime.nowMs();
    if (leftMs <= 0 && !this.isOver) {
      this.lose(lossError(this.expiryReason));
    }
    return this.isOver ? 0 : leftMs;
  }

  private get safeUntilMs(): number {
    return this.sinceMs + this.ttlMs * (1 - marginPart);
  }

  private get renewalDueMs(): number {
    return this.sinceMs + Math.min(this.ttlMs * renewalPart, renewalMsMax);
  }

  private async keepRenewing(renew: Renewal): Promise<never> {
    const { renewing: scope, ttlMs } = this;
    const loop = new BackgroundLoop(scope, { kind: 'lease', name: this.id });
    this.extendFrom(this.sinceMs);
    for (;;) {
      this.checkClock();
      const limits = { patienceMs: ttlMs * responsePart, untilMs: this.safeUntilMs, signal: scope.signal };
      await this.requester
        .runRenewal(this.renewOnce.bind(this, renew), limits)
        .catch((error: unknown) => loop.recover(error, scope));
      await scope.wait<null>((resolve) => scope.runtime.setAlarm(resolve.bind(null, null), this.renewalDueMs));
    }
  }

  private async renewOnce(renew: Renewal, limits: RenewalLimits): Promise<void> {
    try {
      this.extendFrom(await renew(limits));
    } catch (error) {
      const reason = error instanceof RaftdbError ? lossReasons[error.code] : undefined;
      if (hasCode(error, 'UNAUTHENTICATED') && this.requester.lifecycle.hasChangingToken) {
        this.refusal = reason;
      } else if (reason !== undefined) {
        this.lose(lossError(reason));
      } else if (isRefusal(error)) {
        this.refusal = `The lease cannot be renewed: ${asSentence(messageOf(error))}`;
      }
      throw error;
    }
  }

  /** Renewals can overlap, so their responses arrive in any order. */
  private extendFrom(sinceMs: number): void {
    this.sinceMs = Math.max(this.sinceMs, sinceMs);
    this.refusal = undefined;
    this.cancelExpiry?.();
    this.cancelExpiry = this.renewing.setAlarm(() => this.checkClock(), this.safeUntilMs);
  }
}

function isRefusal(error: unknown): boolean {
  return isWrongSite(error) || (error instanceof RaftdbError && isFromNode(error) && !isTransient(error));
}

/** The error of a lock or lease that this client can no longer rely on. */
export function lostError(message: string): RaftdbError {
  return new RaftdbError(message, { code: 'LOCK_LOST', status: null });
}

/** As {@link lostError}, for a holder that is still working. */
export function lossError(reason: string): RaftdbError {
  return lostError(`${reason} Stop the work: another client may have taken over.`);
}

/** Whether a lease whose time counts from `sinceMs` has too little of it left to start work. */
export function isStale({ runtime }: Scope, { ttlMs }: Lease, sinceMs: number): boolean {
  return runtime.nowMs() - sinceMs >= ttlMs * stalePart;
}

/** See `RaftdbClient.lease`. @param scope - Of the request. The lease lasts until the client closes. */
export async function openLease(
  requester: Requester,
  scope: Scope,
  { ttl, timeoutMs }: { readonly ttl: string; readonly timeoutMs: number | undefined },
): Promise<HeldLease> {
  const limits = { signal: scope.signal, timeoutMs };
  const call = { kind: 'lease', method: 'POST', path: '/lease', body: JSON.stringify({ ttl }), ...limits } as const;
  const idempotencyKey = requester.newIdempotencyKey();
  const { body, sentMs, isRepeated } = await requester.timed<Lease>({ ...call, idempotencyKey });
  // The time of a lease begins with the first attempt that a node has taken.
  const sinceMs = isRepeated || isStale(scope, body, sentMs) ? await keepAlive(requester, body.lease, limits) : sentMs;
  const lease = new HeldLease(requester, body, sinceMs);
  const unsubscribe = requester.lifecycle.work.onEnd(() => {
    lease.revoke().catch(() => undefined);
  });
  lease.renewing.own(unsubscribe);
  // A listener would not hear of a loss that came before.
  lease.safe.throwIfAborted();
  return lease;
}
