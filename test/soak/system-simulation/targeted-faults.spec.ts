import { expect, test } from '@jest/globals';
import { printReplay } from '../../support/replay.js';
import { drawnSeed } from '../../tools/drawn-seed.js';
import { defects } from '../../tools/system-simulation/defects/defects.js';
import { describeFailure } from '../../tools/system-simulation/report.js';
import { replayCommand } from '../../tools/system-simulation/run.js';
import { searchTimeoutMs, workerOfSpec } from '../../tools/system-simulation/search/in-jest.js';

/** What exposes a planted defect is also likely to expose a real one of its kind. */
const combinations = new Map(
  defects.map(({ workload, faults }) => [
    `${workload ?? 'any'} workload, ${faults?.toSorted().join(' and ') ?? 'any faults'}`,
    { workload, faults },
  ]),
);

const worker = workerOfSpec();

test.each([...combinations])(
  'every check holds for a new seed: %s',
  async (_name, combination) => {
    const run = { seed: drawnSeed(), ...combination, length: 'short' } as const;
    printReplay(replayCommand(run));
    expect(describeFailure(await worker.run(run))).toBe('');
  },
  searchTimeoutMs,
);
