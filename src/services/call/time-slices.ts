/** No further step begins in a turn of the event loop after this many milliseconds. */
const sliceMs = 10;
const queuedStepsPerTurn = 64;

/** The pause after a slice that overran. It gives other requests the several turns that they need. */
const rest = { part: 1 / 2, msMax: 100 } as const;

/** After a long slice, urgent work extends that pause by at most the time of the slice, and by at most `msMax`. */
const extension = { sliceMsMin: 40, pollMs: 2, msMax: 200 } as const;

/**
 * Spreads costly synchronous steps over turns of the event loop, in order of arrival. Steps that are due together would otherwise add up
 * to one stall, longer than an election timeout.
 */
export class TimeSlices {
  private readonly queue = new Set<() => void>();
  /** When the current slice began; null between slices. */
  private startMs: number | null = null;

  constructor(private readonly hasUrgentWork: () => boolean = (): boolean => false) {}

  get queuedCount(): number {
    return this.queue.size;
  }

  /** Whether a step need not queue. Its time then counts toward the current slice. */
  mayRunNow(): boolean {
    return this.queue.size === 0 && this.hasTime();
  }

  /** Runs a step, at once if the current slice has time left. The step must not throw. */
  run(step: () => void): void {
    if (this.mayRunNow()) {
      step();
    } else {
      this.queue.add(step);
    }
  }

  /**
   * As {@link run}, for a step whose work continues in promises or stream events. Only the first of a slice runs at once, since its time is
   * not known when the next one is due.
   */
  start(step: () => void): void {
    if (this.startMs === null) {
      this.run(step);
    } else {
      this.queue.add(step);
    }
  }

  cancel(step: () => void): void {
    this.queue.delete(step);
  }

  /** Begins a slice if there is none. */
  private hasTime(): boolean {
    const nowMs = performance.now();
    if (this.startMs === null) {
      this.startMs = nowMs;
      setImmediate(this.endSlice, nowMs);
    }
    return nowMs - this.startMs < sliceMs;
  }

  private readonly endSlice = (startMs: number): void => {
    const spentMs = performance.now() - startMs;
    if (spentMs < sliceMs) {
      this.resume();
    } else {
      const restMs = Math.min(spentMs * rest.part, rest.msMax);
      const latestMs = performance.now() + restMs + Math.min(spentMs, extension.msMax);
      setTimeout(spentMs < extension.sliceMsMin ? this.resume : this.endRest, restMs, latestMs);
    }
  };

  private readonly endRest = (latestMs: number): void => {
    if (performance.now() < latestMs && this.hasUrgentWork()) {
      setTimeout(this.endRest, extension.pollMs, latestMs);
    } else {
      this.resume();
    }
  };

  private readonly resume = (): void => {
    this.startMs = null;
    // One callback for each step, so that the promises which a step settles count toward the slice.
    for (let left = Math.min(this.queue.size, queuedStepsPerTurn); left > 0; left -= 1) {
      setImmediate(this.runNext);
    }
  };

  private readonly runNext = (): void => {
    const [step] = this.queue;
    if (step !== undefined && this.hasTime()) {
      this.queue.delete(step);
      step();
    }
  };
}
