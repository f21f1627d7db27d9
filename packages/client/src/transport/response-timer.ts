import { systemRuntime } from '../runtime.js';
import type { Cancel } from '../runtime.js';
import { TimeoutError } from './transport.js';
import type { HttpRequest } from './transport.js';

/** Enforces the idle timeout and the total timeout of an {@link HttpRequest}, with one timer. */
export class ResponseTimer {
  private readonly startedMs: number;
  private lastDataMs: number;
  private cancel: Cancel;

  constructor(
    private readonly limits: Pick<HttpRequest, 'patienceMs' | 'wholeMs'>,
    private readonly onTimeout: (error: TimeoutError) => void,
  ) {
    this.startedMs = systemRuntime.nowMs();
    this.lastDataMs = this.startedMs;
    this.cancel = this.checkAfter(limits.patienceMs);
  }

  /** The headers or a chunk have arrived. Moving the timer each time would be slow, so {@link check} sets it again. */
  recordData(): void {
    this.lastDataMs = systemRuntime.nowMs();
    if (this.limits.wholeMs === null) {
      this.stop();
    }
  }

  stop(): void {
    this.cancel();
  }

  /** Calls `onTimeout` if a timeout has passed, even if the timer has not fired yet. @returns Whether the request may continue. */
  check(): boolean {
    const { patienceMs: idleTimeoutMs, wholeMs: totalTimeoutMs } = this.limits;
    const nowMs = systemRuntime.nowMs();
    const leftMs = Math.min(this.lastDataMs + idleTimeoutMs, this.startedMs + (totalTimeoutMs ?? Infinity)) - nowMs;
    this.cancel();
    if (leftMs > 0) {
      this.cancel = this.checkAfter(leftMs);
    } else {
      this.onTimeout(new TimeoutError(`no complete response after ${Math.round(nowMs - this.startedMs)} ms`));
    }
    return leftMs > 0;
  }

  private checkAfter(ms: number): Cancel {
    return systemRuntime.setTimer(() => this.check(), ms);
  }
}
