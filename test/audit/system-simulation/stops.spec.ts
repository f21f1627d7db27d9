import { expect, test } from '@jest/globals';
import { procedures } from '../../tools/system-simulation/run.js';
import { expectCleanStops, searchTimeoutMs, workerOfSpec } from '../../tools/system-simulation/search/in-jest.js';
import { runsOfAllSteps } from '../../tools/system-simulation/search/steps.js';

const worker = workerOfSpec();

test.each(procedures)(
  'a node that is stopped in any step of %s leaves no timer or socket, and starts again',
  async (stop) => {
    const runs = await runsOfAllSteps(worker, { seed: 1, stop });
    expect(runs.length).toBeGreaterThan(10);
    await expectCleanStops(worker, runs);
  },
  searchTimeoutMs,
);
