import { jest } from '@jest/globals';

const realNow = performance.now.bind(performance);
let skippedMs = 0;

/** Sets `performance.now` ahead, in addition to all earlier skips, until the test restores its mocks. Timers are unaffected. */
export function skipTime(ms: number): void {
  skippedMs += ms;
  jest.spyOn(performance, 'now').mockImplementation(() => realNow() + skippedMs);
}
