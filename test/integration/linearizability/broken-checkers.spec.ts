import { describe, expect, test } from '@jest/globals';
import { brokenCheckers } from '../../tools/linearizability/support/broken-checkers.js';
import type { BrokenChecker } from '../../tools/linearizability/support/broken-checkers.js';
import {
  foreignVectorsFolder,
  ownVectorsFolder,
  readVectors,
} from '../../tools/linearizability/support/vector-suite.js';
import type { Vector } from '../../tools/linearizability/support/vector-suite.js';
import { checkCapability, describeIf } from '../../support/optional.js';

const ownVectors = readVectors(ownVectorsFolder);
const foreignVectors = foreignVectorsFolder === null ? [] : readVectors(foreignVectorsFolder);

/** Mistakes that need not show there: nobody deletes, and the histories that break one of these rules break another too. */
const mayHide: readonly string[] = ['ignores deletes', 'drops refused operations', 'forgets the initial state'];

describe('the histories of the project', () => {
  test.each(brokenCheckers)('find out a checker that $mistake', (checker) => {
    expect(wrongVerdicts(checker, ownVectors)).not.toEqual([]);
  });
});

describeIf(checkCapability('recorded histories in RAFTDB_VECTORS', foreignVectorsFolder !== null))(
  'the histories of other stores',
  () => {
    test.each(brokenCheckers)('and a checker that $mistake', (checker) => {
      const wrong = wrongVerdicts(checker, foreignVectors);
      expect(wrong.length > 0 || mayHide.includes(checker.mistake)).toBe(true);
    });
  },
);

/** The names of the histories on which the checker says the opposite of the truth. */
function wrongVerdicts(checker: BrokenChecker, vectors: readonly Vector[]): string[] {
  return vectors
    .filter(({ history, isLinearizable }) => {
      const verdict = checker.judge(history);
      return verdict === (isLinearizable ? 'not linearizable' : 'linearizable');
    })
    .map(({ name }) => name);
}
