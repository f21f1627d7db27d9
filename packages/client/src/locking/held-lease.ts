import type { Lease } from '../../../../src/api/answers.js';
import { leaseClockMs } from '../clock.js';
import { hasCode, RaftdbError } from '../errors.js';
import { pause } from '../pause.js';
import type { CallOptions, Requester } from '../requester.js';
import { newIdempotencyKey } from '../writer.js';

/** A lease counts as lost this part of its time before its end: the clocks of the nodes and of this program run at other speeds. */
const marginPart = 1 / 20;

/** It is renewed after this part of its time, and at least once a day. */
const renewalPart = 1 / 3;
const renewalMsMax = 24 * 3_600_000;

/** A grant that arrives after this part of its time is renewed before anybody relies on it. */
const stalePart = 1 / 2;

/** Timers stop while the machine is suspended, so the clock is read at least this often, in milliseconds. */
const checkMsMax = 250;

/** A node may take this part of the time for an answer. So there is time to ask two others. */
const answerPart = 1 / 4;

/** Pause after an attempt that failed, in milliseconds. */
const retryMs = 50;

/** A lease of this client, which is renewed until it is given back. */
export class HeldLease {
  private readonly lost = new AbortController();
  private readonly stopping = new AbortController();
  private timer: ReturnType<typeof setTimeout> | undefined;
  private isRenewing = false;
  readonly id: string;
  readonly ttlMs: number;

  /**
   * @param sinceMs - From when its time counts at the latest, by `leaseClockMs()`.
   * @param isKept - Asked after each renewal: whether what the lease is for is still there.
   */
  constructor(
    private readonly requester: Requester,
    { lease, ttlMs }: Lease,
    private sinceMs: number,
    private readonly isKept: (limits: CallOptions) => Promise<boolean> = () => Promise.resolve(true),
  ) {
    this.id = lease;
    this.ttlMs = ttlMs;
    this.tick();
  }

  /** Aborts before the lease may have ended. What goes on after that may meet another holder. Reading it checks the clock. */
  get signal(): AbortSignal {
    this.checkClock();
    return this.lost.signal;
  }

  /** Aborts when the lease is not renewed any more, for whatever reason. */
  get ended(): AbortSignal {
    return this.stopping.signal;
  }

  /** How long the lease is still safely held without another renewal, in milliseconds. 0 once it is lost, revoked or stopped. */
  get remainingMs(): number {
    return this.checkClock();
  }

  /** Ends the lease now, with all keys that were written with it. */
  async revoke(): Promise<void> {
    this.stop();
    await giveBack(this.requester, this.ttlMs, `/lease/${this.id}`);
  }

  /** Lets the lease end by itself. */
  stop(): void {
    this.stopping.abort();
    clearTimeout(this.timer);
  }

  /** Tells the holder to stop, unless the lease was given up before. @internal */
  lose(reason: string): void {
    if (!this.ended.aborted) {
      this.stop();
      this.lost.abort(lostError(`${reason} Stop the work: another client may have taken over.`));
    }
  }

  /** Loses the lease if its time is over. No timer fires while the program blocks. @returns The time that is left. @internal */
  checkClock(): number {
    const leftMs = this.sinceMs + this.ttlMs * (1 - marginPart) - leaseClockMs();
    if (leftMs <= 0) {
      this.lose('The lease was not renewed in time.');
    }
    return this.ended.aborted ? 0 : leftMs;
  }

  /** Does what is due by the clock, and sets the timer for the next time. */
  private tick(): void {
    clearTimeout(this.timer);
    const leftMs = this.checkClock();
    if (leftMs === 0) {
      return;
    }
    const renewInMs = this.sinceMs + Math.min(this.ttlMs * renewalPart, renewalMsMax) - leaseClockMs();
    const nextMs = Math.min(checkMsMax, renewInMs > 0 ? renewInMs : leftMs);
    this.timer = setTimeout(() => {
      this.tick();
    }, nextMs);
    if (renewInMs <= 0 && !this.isRenewing) {
      this.renew().catch(() => undefined);
    }
  }

  /** Tries until a node renews the lease. @throws If the lease is stopped or lost first. */
  private async renew(): Promise<void> {
    this.isRenewing = true;
    while (!(await this.renewOnce(this.ended))) {
      await pause(retryMs, this.ended);
    }
    this.isRenewing = false;
    this.tick();
  }

  /** @returns Whether a node has answered. */
  private async renewOnce(signal: AbortSignal): Promise<boolean> {
    const limits = { signal, timeoutMs: this.ttlMs * answerPart };
    try {
      this.sinceMs = await keepAlive(this.requester, this.id, limits);
      if (!(await this.isKept(limits))) {
        this.lose('The lock was taken away.');
      }
      return true;
    } catch (error) {
      if (hasCode(error, 'LEASE_NOT_FOUND')) {
        this.lose('The lease has expired or was revoked.');
      } else if (hasCode(error, 'UNAUTHENTICATED')) {
        this.lose('The lease cannot be renewed: the token or client certificate has expired or was revoked.');
      } else if (hasCode(error, 'FORBIDDEN')) {
        this.lose('The lease cannot be renewed: the token lacks the permission.');
      }
      return false;
    }
  }
}

/** The error of a lock or lease that this client can no longer rely on. */
export function lostError(message: string): RaftdbError {
  return new RaftdbError(message, { code: 'LOCK_LOST', status: null });
}

/** Whether a lease whose time counts from `sinceMs` has too little of it left to start work. */
export function isStale({ ttlMs }: Lease, sinceMs: number): boolean {
  return leaseClockMs() - sinceMs >= ttlMs * stalePart;
}

/** Begins the time of a lease anew. @returns From when it counts, by `leaseClockMs()`. */
export async function keepAlive(requester: Requester, id: string, limits: CallOptions): Promise<number> {
  const call = { method: 'POST', path: `/lease/${id}/keepalive`, isRepeatable: true } as const;
  return (await requester.timed({ ...call, ...limits })).sentMs;
}

/** Deletes what a lease holds. If no node answers, the lease ends by itself. */
export async function giveBack(requester: Requester, ttlMs: number, path: string): Promise<void> {
  const timeoutMs = Math.min(ttlMs, requester.timeoutMs);
  await requester
    .json({ method: 'DELETE', path, timeoutMs, idempotencyKey: newIdempotencyKey() })
    .catch(() => undefined);
}

/** See `RaftdbClient.lease`. */
export async function openLease(
  requester: Requester,
  ttl: string,
  { signal, timeoutMs }: CallOptions,
): Promise<HeldLease> {
  const limits = { signal, timeoutMs };
  const call = { method: 'POST', path: '/lease', body: JSON.stringify({ ttl }), ...limits } as const;
  const { body, sentMs, isRepeated } = await requester.timed<Lease>({ ...call, idempotencyKey: newIdempotencyKey() });
  // The time of a lease begins with the first attempt that a node has taken.
  const sinceMs = isRepeated || isStale(body, sentMs) ? await keepAlive(requester, body.lease, limits) : sentMs;
  const lease = new HeldLease(requester, body, sinceMs);
  // A listener would not hear of a loss that came before.
  lease.signal.throwIfAborted();
  return lease;
}
