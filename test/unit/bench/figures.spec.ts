import { expect, it } from '@jest/globals';
import { readFlags, readNames } from '../../../scripts/bench/command.js';
import {
  atLeast,
  atMost,
  goalLines,
  median,
  percentile,
  rateRatio,
  tableLines,
} from '../../../scripts/bench/figures.js';
import { raftdbDialect } from '../../../scripts/bench/load/requests.js';
import { get, put, requestsOf } from '../../../scripts/bench/load/workloads.js';

it.each([
  [0, 1],
  [50, 51],
  [99, 100],
  [100, 100],
])('%i %% of one to a hundred lie below %i', (percent, value) => {
  const hundred = Array.from({ length: 100 }, (_, place) => place + 1);
  expect(percentile(hundred, percent)).toBe(value);
});

it('the median lies in the middle, and is no number where there is none', () => {
  expect([median([9, 1, 5]), median([10, 1, 2, 4]), median([])]).toEqual([5, 3, NaN]);
});

it('a table has a column for each figure, and leaves out what is not known', () => {
  expect(tableLines('clients', { one: { rate: 1234.5, ms: 1.234 }, many: { rate: 12.34, ms: NaN } })).toEqual([
    'clients  rate    ms',
    'one      1235  1.23',
    'many     12.3      ',
  ]);
});

it('a goal is reached at its bound, and left out where nothing was measured', () => {
  const goals = [
    atLeast(2, 'a', 2),
    atLeast(2, 'b', 1.99),
    atMost(2, 'c', 2),
    atMost(2, 'd', 2.01),
    atMost(2, 'e', NaN),
  ];
  expect(goalLines(goals)).toEqual([
    'raftdb divided by  reached  ratio   goal',
    'a                      yes  2.00x  >= 2x',
    'b                       NO  1.99x  >= 2x',
    'c                      yes  2.00x  <= 2x',
    'd                       NO  2.01x  <= 2x',
  ]);
});

it('rates are compared within each round', () => {
  const rounds = (...rates: number[]): { perSecond: number }[] => rates.map((perSecond) => ({ perSecond }));
  expect(rateRatio(rounds(5, 100, 20), rounds(10, 20, 40))).toBe(0.5);
});

it('workloads ask for keys that are there, all over them, with values of the size', () => {
  const writes = requestsOf(put({ clients: 64, keys: 1000 }), raftdbDialect);
  const reads = requestsOf(get({ clients: 64, keys: 1000 }), raftdbDialect);
  for (const requests of [writes, reads]) {
    const keys = requests.map(({ path }) => Number(/bench-(\d+)/.exec(path)?.[1]));
    expect(Math.max(...keys)).toBeLessThan(1000);
    expect(new Set(keys).size).toBeGreaterThan(500);
  }
  expect(writes.every(({ body }) => body?.length === 256)).toBe(true);
  expect(reads.every(({ path }) => path.endsWith('level=consistent'))).toBe(true);
});

it('flags have the kind of their defaults, and others are refused', () => {
  const defaults = { keys: 7, only: 'a,b', quick: false };
  expect(readFlags([], defaults)).toEqual(defaults);
  expect(readFlags(['--keys', '12', '--quick'], defaults)).toEqual({ keys: 12, only: 'a,b', quick: true });
  expect(() => readFlags(['--keys', '1e3'], defaults)).toThrow('--keys takes a whole number, not "1e3"');
  expect(() => readFlags(['--clients', '3'], defaults)).toThrow("Unknown option '--clients'");
  expect(readNames('b,a', ['a', 'b'])).toEqual(['b', 'a']);
  expect(() => readNames('c', ['a', 'b'])).toThrow('there is no "c", only a, b');
});
