import { performance as imported } from 'node:perf_hooks';
import { expect, test } from '@jest/globals';
import { MonotonicClock } from '../../../src/consensus/loop/monotonic-clock.js';

test('the clocks of a test have run for longer than 32 bits of milliseconds', () => {
  const readingsMs = [performance.now(), imported.now(), new MonotonicClock().nowMs(), 1000 * process.uptime()];
  expect(Math.min(...readingsMs)).toBeGreaterThan(2 ** 32);
});

test('the origin of the aged clock still gives the time of day', () => {
  expect(Math.abs(performance.timeOrigin + performance.now() - Date.now())).toBeLessThan(3_600_000);
});
