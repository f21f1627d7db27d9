import { expect, it } from '@jest/globals';
import { lowestBase, revisionBump, revisionBumpMax } from './revision-bump.js';

const nowMs = 1_800_000_000_000;

it.each([revisionBump, revisionBump + 1, 10 * nowMs])('with the bump %d, the revision reaches the clock', (bump) => {
  expect(lowestBase(bump, nowMs) + bump).toBe(100 * nowMs);
});

it.each([1, revisionBump - 1, revisionBumpMax])('the clock adds nothing to the bump %d', (bump) => {
  expect(lowestBase(bump, nowMs)).toBe(0);
});

it('a clock that would use up the revisions is refused', () => {
  expect(() => lowestBase(revisionBump, 1e13 + 1)).toThrow('clock');
});
