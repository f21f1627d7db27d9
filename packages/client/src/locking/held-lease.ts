import type { Lease } from '../../../../src/api/answers.js';
import { hasCode, RaftdbError } from '../errors.js';
import { pause, startTimer } from '../pause.js';
import type { CallOptions, Requester } from '../requester.js';
import { newIdempotencyKey } from '../writer.js';

/** A lease counts as lost this part of its time before its end: the clocks of the nodes and of this program run at other speeds. */
const marginPart = 1 / 20;

/** It is renewed after this part of its time, and at least once a day: timers cannot wait for a month. */
const renewalPart = 1 / 3;
const renewalMsMax = 24 * 3_600_000;

/** A node may take this part of the time for an answer. So there is time to ask two others. */
const answerPart = 1 / 4;

/** Pause after an attempt that failed, in milliseconds. */
const retryMs = 50;

/** A lease of this client, which is renewed until it is given back. */
export class HeldLease {
  private readonly lost = new AbortController();
  private readonly stopping = new AbortController();
  private timer: ReturnType<typeof setTimeout> | undefined;
  private safeUntilMs = 0;
  readonly id: string;
  readonly ttlMs: number;

  /**
   * @param sinceMs - From when its time counts at the latest, by `performance.now()`.
   * @param isKept - Asked after each renewal: whether what the lease is for is still there.
   */
  constructor(
    private readonly requester: Requester,
    { lease, ttlMs }: Lease,
    sinceMs: number,
    private readonly isKept: (limits: CallOptions) => Promise<boolean> = () => Promise.resolve(true),
  ) {
    this.id = lease;
    this.ttlMs = ttlMs;
    this.holdFrom(sinceMs);
    // It ends with the lease.
    this.renew().catch(() => undefined);
  }

  /** Aborts before the lease may have ended. What goes on after that may meet another holder. */
  get signal(): AbortSignal {
    return this.lost.signal;
  }

  /** Aborts when the lease is not renewed any more, for whatever reason. */
  get ended(): AbortSignal {
    return this.stopping.signal;
  }

  /** How long the lease is still safely held without another renewal, in milliseconds. 0 once it is lost, revoked or stopped. */
  get remainingMs(): number {
    return this.ended.aborted ? 0 : Math.max(0, this.safeUntilMs - performance.now());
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

  private holdFrom(sinceMs: number): void {
    clearTimeout(this.timer);
    if (this.stopping.signal.aborted) {
      // It was given back while a node renewed it.
      return;
    }
    this.safeUntilMs = sinceMs + this.ttlMs * (1 - marginPart);
    this.timer = startTimer(() => {
      this.lose('The lease was not renewed in time.');
    }, this.remainingMs);
  }

  private lose(reason: string): void {
    this.stop();
    this.lost.abort(
      new RaftdbError(`${reason} Stop the work: somebody else may do it now.`, { code: 'LOCK_LOST', status: null }),
    );
  }

  /** Renews until the lease is stopped or lost. @throws The reason of the signal then. */
  private async renew(): Promise<never> {
    const { signal } = this.stopping;
    const pauseMs = Math.min(this.ttlMs * renewalPart, renewalMsMax);
    for (let isRenewed = true; ; isRenewed = await this.renewOnce(signal)) {
      await pause(isRenewed ? pauseMs : retryMs, signal);
    }
  }

  /** @returns Whether a node has answered. */
  private async renewOnce(signal: AbortSignal): Promise<boolean> {
    const limits = { signal, timeoutMs: this.ttlMs * answerPart };
    try {
      this.holdFrom(await keepAlive(this.requester, this.id, limits));
      if (!(await this.isKept(limits))) {
        this.lose('The lock was taken away.');
      }
      return true;
    } catch (error) {
      if (hasCode(error, 'LEASE_NOT_FOUND', 'FORBIDDEN', 'UNAUTHENTICATED')) {
        this.lose('The lease has ended.');
      }
      return false;
    }
  }
}

/** Begins the time of a lease anew. @returns From when it counts, by `performance.now()`. */
async function keepAlive(requester: Requester, id: string, limits: CallOptions): Promise<number> {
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
  const sinceMs = isRepeated ? await keepAlive(requester, body.lease, limits) : sentMs;
  return new HeldLease(requester, body, sinceMs);
}
