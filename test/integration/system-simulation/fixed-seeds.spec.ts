import { expect, test } from '@jest/globals';
import { describeFailure } from '../../tools/system-simulation/report.js';
import { procedures, workloads } from '../../tools/system-simulation/run.js';
import { workerOfSpec } from '../../tools/system-simulation/search/in-jest.js';

const worker = workerOfSpec();

test.each(workloads)('every check holds in the workload %s', async (workload) => {
  const result = await worker.run({ seed: workloads.indexOf(workload), workload, length: 'short' });
  expect(describeFailure(result)).toBe('');
  expect(result.coverage.leaderFound).toBe(1);
});

test.each(procedures)('a node that is stopped during %s leaves no timer or socket, and starts again', async (stop) => {
  const result = await worker.run({ seed: 1, stop, step: 10 });
  expect(describeFailure(result)).toBe('');
  expect(result.stepCount).toBe(10);
});

test('a failure shows what led to it and the command that replays it, and a replay has the same trace', async () => {
  const run = { seed: 1, defect: 'silent-release', faults: ['freezeNode'], length: 'short' } as const;
  const result = await worker.run(run);
  expect(describeFailure(result)).toMatch(/ node-0 starts.* members: .* revision \d+: locks.*violates exclusion/s);
  expect(describeFailure(result).split('\n').at(-1)).toBe(
    'replay: npm run simulate:system -- --seed 1 --defect silent-release --faults freezeNode --length short --trace',
  );
  expect(await worker.run(run)).toEqual(result);
});
