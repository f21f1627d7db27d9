import { describe, expect, test } from '@jest/globals';
import { printReplay } from '../../support/replay.js';
import { drawnSeed } from '../../tools/drawn-seed.js';
import { addRun, noRuns, runSeedsInJobs } from '../../tools/simulation/batch.js';

const events = 6_000;
const seeds = 300;
const newSeeds = 100;

/** A child process runs the seeds in about half the time that Jest's modules take. The other cores belong to other specs. */
const jobs = 1;

/** Far above what the runs take on a busy machine, in milliseconds. */
const timeoutMs = 1_200_000;

describe('a simulated cluster', () => {
  test(
    'keeps every invariant under the faults of many seeds, which meet every situation that they are for',
    async () => {
      const totals = noRuns();
      await runSeedsInJobs({ from: 1, until: 1 + seeds, step: 1, events }, jobs, (summary) => {
        expect(summary.failure).toBeNull();
        addRun(totals, summary);
      });
      expect(totals.runs).toBe(seeds);
      // How often each must come up is asked of long runs; here each must have come up at all.
      expect(totals.coverage.missing(0)).toEqual([]);
    },
    timeoutMs,
  );

  test(
    'keeps every invariant under new seeds',
    async () => {
      const from = drawnSeed();
      // A violation has its own, shorter command. This one is for a run that hangs or crashes.
      printReplay(`npm run simulate -- --from ${from} --seeds ${newSeeds} --events ${events}`);
      const failures: (string | null)[] = [];
      await runSeedsInJobs({ from, until: from + newSeeds, step: 1, events }, jobs, ({ failure }) =>
        failures.push(failure),
      );
      expect(failures).toEqual(Array.from({ length: newSeeds }, () => null));
    },
    timeoutMs,
  );
});
