import { randomInt } from 'node:crypto';
import { test } from '@jest/globals';
import { procedures } from '../../tools/system-simulation/run.js';
import { expectCleanStops, searchTimeoutMs, workerOfSpec } from '../../tools/system-simulation/search/in-jest.js';
import { runsOfAllSteps } from '../../tools/system-simulation/search/steps.js';

/** The audit tier tries every step. */
const stride = 10;

const worker = workerOfSpec();

test.each(procedures)(
  'a node that is stopped in every tenth step of %s leaves no timer or socket, and starts again',
  async (stop) => {
    const offset = randomInt(stride);
    const runs = await runsOfAllSteps(worker, { seed: 1, stop });
    const sample = runs.filter((_, index) => index % stride === offset);
    await expectCleanStops(worker, sample);
  },
  searchTimeoutMs,
);
