import { expect, it } from '@jest/globals';
import { hasLostWrites } from './log-reach.js';
import type { LogReach } from './log-reach.js';

const earlier = { instanceId: 'i', clusterId: 'c.2-aa', currentTerm: 5, hasVoted: true, lastTerm: 5, lastIndex: 40 };

it.each<[string, Partial<LogReach>]>([
  ['an entry of the term', { lastIndex: 39 }],
  ['entries that have replaced as many older ones', { lastTerm: 4 }],
  ['the vote', { hasVoted: false }],
  ['the term', { currentTerm: 4, lastTerm: 4, lastIndex: 50 }],
  ['the epoch', { clusterId: 'c', currentTerm: 9 }],
  ['its cluster', { clusterId: null }],
])('a log has lost writes if it lacks %s', (_what, found) => {
  expect(hasLostWrites({ ...earlier, ...found }, earlier)).toBe(true);
});

it.each<[string, Partial<LogReach>]>([
  ['is unchanged', {}],
  ['has grown', { lastIndex: 41 }],
  ['was cut in a later term', { currentTerm: 6, hasVoted: false, lastIndex: 30 }],
  ['was recovered', { clusterId: 'c.3-bb', currentTerm: 3, lastTerm: 3, lastIndex: 20 }],
  ['belongs to another instance', { instanceId: 'j', clusterId: null, currentTerm: 0 }],
])('a log is sound if it %s', (_what, found) => {
  expect(hasLostWrites({ ...earlier, ...found }, earlier)).toBe(false);
});

it('a leader may cut entries of earlier terms', () => {
  expect(hasLostWrites({ ...earlier, lastTerm: 2, lastIndex: 30 }, { ...earlier, lastTerm: 3 })).toBe(false);
});
