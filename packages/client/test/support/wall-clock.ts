import { jest } from '@jest/globals';

/** Moves `Date.now()` and nothing else, as a suspension of the machine does, until `jest.restoreAllMocks()`. */
export function shiftWallClock(ms: number): void {
  const offsetMs = Date.now() - new Date().getTime() + ms;
  jest.spyOn(Date, 'now').mockImplementation(() => new Date().getTime() + offsetMs);
}
