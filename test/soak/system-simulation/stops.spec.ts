import { afterAll, expect, test } from '@jest/globals';
import { describeFailure } from '../../tools/system-simulation/report.js';
import { procedures } from '../../tools/system-simulation/run.js';
import { runsOfAllSteps } from '../../tools/system-simulation/search/steps.js';
import { Worker } from '../../tools/system-simulation/search/worker.js';

/** Ends what hangs. A procedure takes up to a few minutes. */
const timeoutMs = 1_800_000;

const worker = new Worker();

afterAll(() => {
  worker.close();
});

test.each(procedures)(
  'a node that is stopped in any step of %s leaves no timer or socket, and starts again',
  async (stop) => {
    const runs = await runsOfAllSteps(worker, { seed: 1, stop });
    expect(runs.length).toBeGreaterThan(10);
    for (const run of runs) {
      const result = await worker.run(run);
      expect(describeFailure(result)).toBe('');
      expect(result.stepCount).toBe(run.step);
    }
  },
  timeoutMs,
);
