import { expect, it } from '@jest/globals';
import type { RaftStatus } from '../../consensus/reports/raft-status.js';
import { storageCheck } from './readiness.js';

const voter = {
  failure: null,
  phase: 'running',
  configuration: { voterIds: ['a', 'b', 'c'] },
  commitIndex: 7,
  durableIndex: 7,
};

it.each([
  ['passes while it has all committed entries', {}, true],
  ['fails once the others commit without it', { commitIndex: 8 }, false],
  ['fails on the only voter', { configuration: { voterIds: ['a'] } }, false],
  ['fails during an outage', { phase: 'recovering' }, false],
])('slow storage %s', (_, change, ok) => {
  const status = (isStorageStalled: boolean) => ({ ...voter, ...change, isStorageStalled }) as unknown as RaftStatus;
  expect(storageCheck(status(true), true)).toMatchObject({ ok, detail: ok ? 'slow' : 'stalled' });
  expect(storageCheck(status(false), false)).toMatchObject({ ok, detail: ok ? 'slow' : 'not responding' });
  expect(storageCheck(status(false), true)).toMatchObject({ ok: true, detail: 'works' });
});
