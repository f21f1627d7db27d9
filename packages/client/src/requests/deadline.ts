import { retentionMarginMs } from '../../../../src/api/retries.js';
import type { Runtime } from '../runtime.js';

/** How long after an attempt a write can be repeated: nodes remember its result for ten minutes by default. */
const retryWindowMs = 10 * 60_000 - retentionMarginMs;

/** A call leaves the queue this long before its end. With less time its attempt would only end with an unknown outcome. */
const attemptMsMin = 1000;

export interface Limits {
  /** For the whole call. */
  readonly timeoutMs: number;
  /** For the silence of one node. */
  readonly attemptMs: number;
  /** For which a node may hold the request back, in addition to both. */
  readonly waitMs: number;
}

/** The time limits of one call, on a clock that counts suspension. */
export class Deadline {
  /** No attempt starts after this. */
  private startByMs: number;
  /** No attempt lasts beyond this. It is later by the part of `waitMs` that attempts have not used. */
  private finishByMs: number;
  /** When the first attempt was sent that may have taken effect; null: there is none. */
  private uncertainSinceMs: number | null = null;

  constructor(
    private readonly runtime: Runtime,
    private readonly limits: Limits,
  ) {
    this.startByMs = runtime.nowMs() + limits.timeoutMs;
    this.finishByMs = this.startByMs + limits.waitMs;
  }

  /** How long the node must remember the result of a write. */
  get retentionMs(): number {
    return Math.min(this.limits.timeoutMs, retryWindowMs) + retentionMarginMs;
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

  /** How long the call may wait for a connection. */
  get queueMs(): number {
    return this.startByMs - this.runtime.nowMs() - Math.min(attemptMsMin, this.limits.timeoutMs / 4);
  }

  /** Whether an attempt may start after a pause of `pauseMs`. */
  allows(pauseMs: number): boolean {
    return this.runtime.nowMs() + pauseMs < this.startByMs && this.uncertainMs + pauseMs < retryWindowMs;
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
  noteUncertain(sentMs: number): void {
    this.uncertainSinceMs ??= sentMs;
  }

  /** An attempt has taken `ms`, which count towards `waitMs` first. */
  noteAttempt(ms: number): void {
    this.startByMs = Math.min(this.finishByMs, this.startByMs + ms);
  }

  /** Leaves `ms` out of the time of the call. */
  extend(ms: number): void {
    this.startByMs += ms;
    this.finishByMs += ms;
  }
}
