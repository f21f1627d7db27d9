import { expect, test } from '@jest/globals';
import { pairedRatio } from '../../../scripts/bench/cost/paired-ratio.js';
import { costTable } from '../../../scripts/bench/cost/table.js';

test('3 % show on a machine whose speed halves, although every tenth sample has a pause', () => {
  const speeds = Array.from({ length: 100 }, (_, index) => 100 + index);
  const ours = speeds.map((us, index) => 1.03 * us + (index % 10 === 0 ? 500 : 0));
  const theirs = speeds.map((us, index) => us + (index % 10 === 5 ? 900 : 0));
  expect(pairedRatio(ours, theirs)).toEqual({ ratio: expect.closeTo(1.03, 6), error: expect.closeTo(0, 6) });
});

test('a ratio that drifts has a large error', () => {
  expect(pairedRatio([8, 9, 10, 11, 12], [10, 10, 10, 10, 10]).error).toBeCloseTo(0.1414, 4);
});

test('the table divides this build by the other, and shows rare costs in a row of their own', () => {
  const costOf = (name: string, totals: number[], leader: number) => ({
    name,
    cpu: totals.map((total) => ({ total, client: 1, leader: 1, follower: 1 })),
    allocatedBytes: { leader },
  });
  expect(costTable(costOf('new', [11, 11, 56, 11, 11], 3000), costOf('old', [10, 10, 10, 10, 10], 2000))).toMatchObject(
    {
      'total, µs': { new: 11, old: 10, ratio: '1.100x' },
      'total with outliers, µs': { new: 20, ratio: '2.000x' },
      'leader, kB allocated': { new: 3, old: 2, ratio: '1.500x' },
    },
  );
});
