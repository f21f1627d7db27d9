import { expect, test } from '@jest/globals';
import { nodeCondition } from './node-condition.js';

const node = { id: 'n1', clusterId: 'c', phase: 'running', failure: null, exclusion: null };

test.each([
  [{ phase: 'recovering', failure: 'refused\n\u001b[2J' }, 'The storage of n1 is unavailable: refused\\n\\u001b[2J\n'],
  [{ phase: 'starting', failure: 'refused' }, 'The storage of n1 is unavailable'],
  [{ phase: 'starting' }, 'n1 is loading its data'],
  [{ exclusion: 'removed' }, 'n1 is no longer a member'],
  [{}, 'n1 knows no leader'],
])('a node without a leader or an alarm always has a reason: %j', (change, reason) => {
  expect(nodeCondition({ ...node, ...change }, { leaderId: null, alarms: [] })).toContain(reason);
});

test('nothing is added for a working node, or to an alarm', () => {
  const alarms = [{ code: 'QUORUM_LOST', detail: '', members: [] }];
  expect(nodeCondition(node, { leaderId: 'n2', alarms: [] })).toBeNull();
  expect(nodeCondition(node, { leaderId: null, alarms })).toBeNull();
});
