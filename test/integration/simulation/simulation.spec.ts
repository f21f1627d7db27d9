import { describe, expect, test } from '@jest/globals';
import { describeFailure } from '../../tools/simulation/report.js';
import { readKeptSeeds } from '../../tools/simulation/seed-list.js';
import { simulate } from '../../tools/simulation/simulator.js';

/** Short runs: the long ones are `npm run simulate`. */
const events = 6_000;

/** Far above what the runs take on a busy machine, in milliseconds. */
const timeoutMs = 1_200_000;

function failureOf(seed: number, length: number): string | null {
  const result = simulate(seed, { events: length });
  return result.failure === null ? null : describeFailure(result);
}

describe('a simulated cluster', () => {
  test(
    'keeps every invariant with each seed that found a bug once',
    () => {
      for (const kept of readKeptSeeds()) {
        expect(failureOf(kept.seed, kept.events)).toBeNull();
      }
    },
    timeoutMs,
  );

  // Readers follow the changes in the run of seed 5, and connections are refused in that of seed 19.
  test.each([1, 2, 3, 5, 19])(
    'does the same again with seed %i',
    (seed) => {
      const [first, second] = [simulate(seed, { events }), simulate(seed, { events })];
      expect(second.traceHash).toBe(first.traceHash);
      expect(second.events).toBe(first.events);
      expect(simulate(seed + 10, { events }).traceHash).not.toBe(first.traceHash);
    },
    timeoutMs,
  );
});
