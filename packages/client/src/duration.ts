import { durationMs as read } from '../../../src/shared/lib/duration.js';

/** The store's limits for a TTL, in milliseconds. */
export const ttlMsMin = 1000;
export const ttlMsMax = 365 * 24 * 3_600_000;

/** Milliseconds of a time such as `30s`. @throws TypeError that names what has no unit. */
export function durationMs(name: string, text: string): number {
  const ms = read(text.trim());
  if (ms === null) {
    throw new TypeError(
      `${name} must be a duration with a unit, such as 30s, not ${text}. Use a whole number and one unit.`,
    );
  }
  return ms;
}
