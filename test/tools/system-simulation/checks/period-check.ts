import type { World } from '../world.js';
import { skewMsMax } from '../kernel/simulated-process.js';

export const periodMs = 15_000;

/** A run covers 90% of the period after its call, by wall clocks that differ. */
const coveredMs = 0.9 * periodMs - 2 * skewMsMax;

/** The record of a run lasts for ten minutes after its period, by clocks that drift. */
const recordedMs = 0.95 * 600_000;

interface Success {
  readonly who: string;
  readonly calledMs: number;
}

/** Checks that no two calls of one period both run the job and succeed. */
export class PeriodCheck {
  private readonly successes: Success[] = [];

  constructor(private readonly world: World) {}

  noteSuccess(who: string, { dueMs, startedMs }: { readonly dueMs: number; readonly startedMs: number }): void {
    const { report, resetMs } = this.world;
    // A call that has outlasted the record of its period counts for the period in which it starts.
    const delayMs = startedMs - dueMs;
    const calledMs = delayMs < recordedMs ? dueMs : startedMs - (delayMs % periodMs);
    report.count('periodRun');
    report.trace(`${who} ran the job that was called at ${dueMs} ms`);
    for (const other of this.successes.filter((each) => Math.abs(each.calledMs - calledMs) < coveredMs)) {
      // A restore or a rebuild discards the record of the last run.
      if (resetMs < Math.min(other.calledMs, calledMs)) {
        report.violate(
          'once-per',
          `the calls of ${other.who} at ${other.calledMs} ms and ${who} at ${calledMs} ms ran`,
        );
      }
    }
    this.successes.push({ who, calledMs });
  }
}
