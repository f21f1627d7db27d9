import type { Scope } from '../../lifetime/scope.js';

/** A task earns this much pause for each millisecond that it runs, which leaves four fifths of the time to the application. */
const pauseFactor = 4;

/** Pauses are saved up to this length, so that occasional runs are never delayed. */
const pauseMsMin = 100;
const pauseMsMax = 1000;

/** Runs a task on request. All requests during a run, or during the pause after it, share the next run. */
export class ThrottledTask {
  private isRequested = false;
  private isRunning = false;
  /** When the earned pauses would be over. */
  private restedMs = -Infinity;

  /** @param task - Must not reject. */
  constructor(
    private readonly scope: Scope,
    private readonly task: () => Promise<void>,
  ) {}

  request(): void {
    this.isRequested = true;
    if (!this.isRunning) {
      void this.run();
    }
  }

  private async run(): Promise<void> {
    const { scope } = this;
    this.isRunning = true;
    while (this.isRequested && !scope.isEnded) {
      const pauseMs = this.restedMs - scope.runtime.nowMs();
      if (pauseMs >= pauseMsMin && !(await scope.pause(pauseMs))) {
        break;
      }
      this.isRequested = false;
      const startMs = scope.runtime.nowMs();
      await this.task();
      const endMs = scope.runtime.nowMs();
      const earnedMs = Math.max(0, this.restedMs - startMs) + (endMs - startMs) * pauseFactor;
      this.restedMs = endMs + Math.min(pauseMsMax, earnedMs);
    }
    this.isRunning = false;
  }
}
