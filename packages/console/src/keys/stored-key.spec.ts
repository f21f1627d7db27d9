import { expect, it, jest } from '@jest/globals';
import { RaftdbError, rawJson } from 'raftdb-client';
import type { Item, RaftdbClient } from 'raftdb-client';
import { saveKey } from './stored-key.js';

const base = { key: 'k', text: '1', createRevision: 1, modRevision: 7, version: 1 };

/** Each read returns the next of these states. */
function reading(...states: Partial<Item>[]): RaftdbClient['getItem'] {
  return <Value>() => Promise.resolve({ ...base, value: rawJson('1'), ...states.shift() } as Item<Value>);
}

it.each([
  [{ remainingMs: 30_200 }, undefined, { ttl: '30s' }],
  [{ remainingMs: 0 }, undefined, { ttl: '1s' }],
  [{ lease: 'ab' }, undefined, { lease: 'ab' }],
  [{ lease: 'ab' }, {}, {}],
])('saves a key that now has %j and the choice %j with %j', async (now, lifetime, sent) => {
  const put = jest.fn<RaftdbClient['put']>().mockResolvedValue({ revision: 8 });
  await saveKey({ getItem: reading(now), put }, 'k', { base: { ...base, remainingMs: 99_000 }, text: '2', lifetime });
  expect(put.mock.lastCall?.[2]).toEqual({ ifRevision: 7, ...sent });
});

it('reports a write that came between its own read and write', async () => {
  const put = (): Promise<never> => Promise.reject(new RaftdbError('', { code: 'CONDITION_FAILED', status: 412 }));
  const result = await saveKey({ getItem: reading({}, { modRevision: 9 }), put }, 'k', { base, text: '2' });
  expect(result).toMatchObject({ kind: 'conflict', current: { modRevision: 9 } });
});
