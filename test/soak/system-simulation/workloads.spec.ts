import { expect, test } from '@jest/globals';
import { printReplay } from '../../support/replay.js';
import { drawnSeed } from '../../tools/drawn-seed.js';
import { describeFailure } from '../../tools/system-simulation/report.js';
import { replayCommand, workloads } from '../../tools/system-simulation/run.js';
import { searchTimeoutMs, workerOfSpec } from '../../tools/system-simulation/search/in-jest.js';

const worker = workerOfSpec();

test.each(workloads)(
  'every check holds for a new seed of the workload %s, with the same trace in a new process',
  async (workload) => {
    const run = { seed: drawnSeed(), workload };
    printReplay(replayCommand(run));
    const result = await worker.run(run);
    expect(describeFailure(result)).toBe('');
    expect(workload === 'single' && 'batchOfWrites' in result.coverage).toBe(false);
    worker.close();
    expect(await worker.run(run)).toEqual(result);
  },
  searchTimeoutMs,
);
