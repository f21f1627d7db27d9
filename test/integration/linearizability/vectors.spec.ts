import { describe, expect, test } from '@jest/globals';
import { judge } from '../../tools/linearizability/judge.js';
import { checkRegisters } from '../../tools/linearizability/register-zones.js';
import {
  foreignVectorsFolder,
  ownVectorsFolder,
  readVectors,
} from '../../tools/linearizability/support/vector-suite.js';
import type { Vector } from '../../tools/linearizability/support/vector-suite.js';
import { checkCapability, describeIf } from '../../support/optional.js';

const ownVectors = readVectors(ownVectorsFolder);
const foreignVectors = foreignVectorsFolder === null ? [] : readVectors(foreignVectorsFolder);

/** Milliseconds for all foreign histories together: they are to be run with every change. */
const FOREIGN_TIME_MAX_MS = 30_000;

describe('the histories of the project', () => {
  test('are enough, and some of either kind', () => {
    const good = ownVectors.filter(({ isLinearizable }) => isLinearizable).length;
    expect(good).toBeGreaterThanOrEqual(15);
    expect(ownVectors.length - good).toBeGreaterThanOrEqual(15);
  });

  test.each(ownVectors)('$name has the verdict $isLinearizable', (vector) => {
    expect(judge(vector.history).verdict).toBe(expectedVerdict(vector));
  });

  test.each(ownVectors)('$name: the zones do not contradict it', ({ history, isLinearizable }) => {
    const { verdict, unjudged } = checkRegisters(history.operations);
    const inventsViolation = verdict === 'not linearizable' && isLinearizable;
    const missesViolation = verdict === 'linearizable' && unjudged === 0 && !isLinearizable;
    expect({ inventsViolation, missesViolation }).toEqual({ inventsViolation: false, missesViolation: false });
  });
});

describeIf(checkCapability('recorded histories in RAFTDB_VECTORS', foreignVectorsFolder !== null))(
  'the histories of other stores',
  () => {
    test(
      'all have their verdict',
      () => {
        const judged = foreignVectors.map((vector) => `${vector.name} ${judge(vector.history).verdict}`);
        expect(judged).toEqual(foreignVectors.map((vector) => `${vector.name} ${expectedVerdict(vector)}`));
        expect(judged.length).toBeGreaterThan(0);
      },
      FOREIGN_TIME_MAX_MS,
    );
  },
);

function expectedVerdict({ isLinearizable }: Vector): string {
  return isLinearizable ? 'linearizable' : 'not linearizable';
}
