import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { printReplay } from '../../support/replay.js';
import { CompiledCopy } from '../../tools/mutants/compiled-copy.js';
import { hunt } from '../../tools/mutants/hunt.js';
import { readKillingSeeds } from '../../tools/mutants/killing-seeds.js';
import { mutants } from '../../tools/mutants/mutants.js';

/** Runs without any bug that show that it is the bugs that are found. */
const controlRuns = 3;

const kept = readKillingSeeds();

function byId(id: string) {
  return mutants.find((mutant) => mutant.id === id) ?? { id, bug: '', edits: [], killers: [] };
}

describe('the simulator', () => {
  let copy: CompiledCopy;

  beforeAll(() => {
    printReplay('npm run test:only -- test/audit/mutants/mutants.spec.ts');
    copy = new CompiledCopy();
  });

  afterAll(() => {
    copy.remove();
  });

  test.each(kept.map((each) => [each.mutantId, byId(each.mutantId).bug, each] as const))(
    'finds %s: %s',
    async (id, _bug, { seed, events, invariant }) => {
      const { failure } = await hunt(copy.plant(byId(id)), { from: seed, until: seed + 1, events });
      expect(failure).toMatchObject({ invariant });
    },
  );

  test('finds nothing in the same runs without a bug', async () => {
    for (const { seed, events } of kept.slice(0, controlRuns)) {
      expect(await hunt(copy.runner, { from: seed, until: seed + 1, events })).toEqual({ seed, failure: null });
    }
  });
});
