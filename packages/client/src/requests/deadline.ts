import { retentionMarginMs } from '../../../../src/shared/protocol/retries.js';
import type { Runtime } from '../runtime.js';

/** How long nodes remember the result of a write by default. */
export const defaultRetentionMs = 10 * 60_000;

/** How long after an attempt a write can be repeated. */
const retryWindowMs = defaultRetentionMs - retentionMarginMs;

/** A call leaves a queue this long before its end. With less time its attempt would only end with an unknown outcome. */
export function queueMarginMs(timeoutMs: number): number {
  return Math.min(1000, timeoutMs / 4);
}

export interface Limits {
  /** For the whole call. */
  readonly timeoutMs: number;
  /** For the silence of one node. */
  readonly attemptMs: number;
  /** For which a node may hold the request back, in addition to both. */
  readonly waitMs: number;
  /** Whether backing off at a per-client limit is left out of `timeoutMs`. */
  readonly waitsWhenLimited: boolean;
  /** Whether the wait in a queue that the store keeps serving is left out too. */
  readonly waitsWhenQueued: boolean;
  /** See `Pool.neededMs`. */
  readonly pool: { neededMs(): number };
  readonly onExtended?: ((ms: number) => void) | undefined;
}

/** The time limits of one call, on a clock that counts suspension. */
export class Deadline {
  /** No attempt starts after this. */
  private startByMs: number;
  /** No attempt lasts beyond this. It is later by the part of `waitMs` that attempts have not used. */
  private finishByMs: number;
  /** When the first attempt was sent that may have taken effect; null: there is none. */
  private uncertainSinceMs: number | null = null;
  /** The time in the queue is accounted for up to here. */
  private queuedUntilMs: number;

  constructor(
    private readonly runtime: Runtime,
    private readonly limits: Limits,
    startedMs = runtime.nowMs(),
  ) {
    this.queuedUntilMs = startedMs;
    this.startByMs = this.queuedUntilMs + limits.timeoutMs;
    this.finishByMs = this.startByMs + limits.waitMs;
  }

  /** How long the node must remember the result of a write. */
  get retentionMs(): number {
    return Math.min(this.limits.timeoutMs, retryWindowMs) + retentionMarginMs;
  }

  /** Whether an attempt may have taken effect. */
  get isUncertain(): boolean {
    return this.uncertainSinceMs !== null;
  }

  /** Milliseconds since an attempt may have taken effect; 0 if none may. */
  get uncertainMs(): number {
    return this.uncertainSinceMs === null ? 0 : this.runtime.nowMs() - this.uncertainSinceMs;
  }

  /** Whether the idempotency record of an earlier attempt may have expired. */
  get isRecordStale(): boolean {
    return this.uncertainMs >= retryWindowMs;
  }

  /** How long a node that has nothing to wait for may be silent. */
  get silenceMs(): number {
    return Math.min(this.limits.attemptMs, this.limits.timeoutMs);
  }

  /** Until when the call may wait for a connection. */
  get leaveQueueByMs(): number {
    return this.startByMs - queueMarginMs(this.limits.timeoutMs);
  }

  /** For how much longer an attempt may start. */
  get leftMs(): number {
    const endMs = Math.min(this.startByMs, (this.uncertainSinceMs ?? Infinity) + retryWindowMs);
    return Math.max(0, endMs - this.runtime.nowMs());
  }

  /** Whether an attempt may start after a pause of `pauseMs`. */
  allows(pauseMs: number): boolean {
    return pauseMs < this.leftMs;
  }

  /** Whether an attempt after such a pause would have the time that similar ones take, and a margin. */
  allowsWhole(pauseMs: number): boolean {
    const neededMs = this.limits.pool.neededMs();
    return this.allows(pauseMs + neededMs + Math.min(neededMs, queueMarginMs(this.limits.timeoutMs)));
  }

  /** The limits of an attempt that starts at `nowMs`, as a transport takes them. */
  limitsAt(nowMs: number): { readonly patienceMs: number; readonly wholeMs: number } {
    const wholeMs = Math.max(1, this.finishByMs - nowMs);
    return { patienceMs: Math.min(wholeMs, this.limits.attemptMs + this.limits.waitMs), wholeMs };
  }

  /** Whether an attempt that started at `sentMs` had the time that a healthy node may need. */
  wasFair(sentMs: number): boolean {
    return this.finishByMs - sentMs >= this.limits.attemptMs;
  }

  /** An attempt that was sent at `sentMs` may have taken effect. */
  recordUncertain(sentMs: number): void {
    this.uncertainSinceMs ??= sentMs;
  }

  /** The call is still queued. @param queue - When a call ahead last backed off at a limit, also on behalf of this one, and was last served. */
  recordQueued(nowMs: number, queue: { readonly limitedMs: number; readonly servedMs: number }): void {
    const { limits, queuedUntilMs } = this;
    if (
      (limits.waitsWhenLimited && queue.limitedMs > queuedUntilMs) ||
      (limits.waitsWhenQueued && queue.servedMs > queuedUntilMs)
    ) {
      this.extend(nowMs - queuedUntilMs);
      this.queuedUntilMs = nowMs;
    }
  }

  /** The call backs off at a per-client limit for `ms`. @returns Whether that is left out of its time. */
  recordLimited(ms: number): boolean {
    // Not once a write may have happened: its record lasts only as long as the timeout.
    const isFree = this.limits.waitsWhenLimited && this.uncertainSinceMs === null;
    if (isFree) {
      this.extend(ms);
    }
    return isFree;
  }

  /** An attempt has taken `ms`, which count towards `waitMs` first. */
  recordAttempt(ms: number): void {
    this.startByMs = Math.min(this.finishByMs, this.startByMs + ms);
  }

  /** Leaves `ms` out of the time of the call. */
  extend(ms: number): void {
    this.startByMs += ms;
    this.finishByMs += ms;
    this.limits.onExtended?.(ms);
  }
}
