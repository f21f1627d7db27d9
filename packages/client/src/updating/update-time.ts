import { RaftdbError } from '../errors.js';
import type { Scope } from '../lifetime/scope.js';
import { queueMarginMs } from '../requests/deadline.js';

/** The time limit of an update, which spans several requests. */
export class UpdateTime {
  private endMs: number;
  /** How long the last two requests have taken of the limit. */
  private requestsMs: readonly [number, number] = [0, 0];
  /** How long the latest call of the update's function has taken. */
  private functionMs = 0;

  /**
   * @param scope - Ends with the caller's signal or the client.
   * @param isPatient - With `waitWhenLimited`. Each request then has its own limit, and waiting for requests takes none of this one.
   */
  constructor(
    readonly scope: Scope,
    private readonly timeoutMs: number,
    private readonly isPatient: boolean,
  ) {
    this.endMs = this.nowMs + timeoutMs;
  }

  get nowMs(): number {
    return this.scope.runtime.nowMs();
  }

  /** Whether a read, the function and a write fit after a pause. A write without enough time would end with an unknown outcome. */
  allows(pauseMs: number): boolean {
    // One slow request is probably a failover, which does not recur, so it claims at most a third of the timeout.
    const [earlierMs, latestMs] = this.requestsMs;
    const neededMs = Math.min(4 * latestMs, Math.max(4 * earlierMs, this.timeoutMs / 3));
    return pauseMs + neededMs + this.functionMs < this.leftMs;
  }

  async request<Result>(send: (timeoutMs: number | undefined) => Promise<Result>): Promise<Result> {
    const startedMs = this.nowMs;
    try {
      return await send(this.isPatient ? undefined : this.leftMs);
    } finally {
      if (this.isPatient) {
        this.endMs += this.nowMs - startedMs;
      } else {
        this.requestsMs = [this.requestsMs[1], this.nowMs - startedMs];
      }
    }
  }

  /**
   * Waits for the earlier updates of the key. In a long queue, each update would start just before its timeout and use up the time of the
   * next one, so it gives up unless enough is left.
   *
   * @param usualMs - How long an update of this key takes.
   * @throws As {@link within}.
   */
  async waitForTurn(previous: Promise<unknown>, usualMs: () => number): Promise<void> {
    const what = 'earlier updates of the key';
    await this.request((timeoutMs = Infinity) => this.within(previous, what, timeoutMs));
    if (!this.isPatient && this.leftMs < queueMarginMs(this.timeoutMs) + Math.min(usualMs(), this.timeoutMs / 2)) {
      throw updateTimeout(what);
    }
  }

  /** @throws As {@link within}, also if the function kept the timer from firing. */
  async runFunction<Result>(run: () => Result | Promise<Result>): Promise<Result> {
    const startedMs = this.nowMs;
    const result = await this.within(Promise.resolve(run()), 'its function', this.leftMs);
    this.functionMs = this.nowMs - startedMs;
    if (this.nowMs >= this.endMs) {
      throw updateTimeout('its function');
    }
    return result;
  }

  /** @throws RaftdbError `UNREACHABLE` if `work` does not end in time; the reason of the scope. */
  private async within<Result>(work: Promise<Result>, what: string, timeoutMs: number): Promise<Result> {
    if (!(await this.scope.settlesWithin(work, timeoutMs))) {
      throw updateTimeout(what);
    }
    return work;
  }

  private get leftMs(): number {
    return Math.max(1, this.endMs - this.nowMs);
  }
}

function updateTimeout(what: string): RaftdbError {
  const message = `The update timed out while it waited for ${what}, and nothing was written. Increase timeoutMs.`;
  return new RaftdbError(message, { code: 'UNREACHABLE', status: null });
}
