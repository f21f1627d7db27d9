import { expect, it, jest } from '@jest/globals';
import { RaftdbError, rawJson } from 'raftdb-client';
import type { Item, RaftdbClient } from 'raftdb-client';
import { saveKey } from './stored-key.js';

const base = { key: 'k', value: '1', createRevision: 1, modRevision: 7, version: 1 };

/** Each read returns the next of these states. */
function reading(...states: Partial<Item>[]): RaftdbClient['getItem'] {
  return <Value>() => Promise.resolve({ ...base, value: rawJson('1'), ...states.shift() } as Item<Value>);
}

const locks = jest.fn<RaftdbClient['locks']>() as RaftdbClient['locks'];
const putRaw = jest.fn<RaftdbClient['putRaw']>();

const kept = { keepTtl: true };

it.each([
  [{ remainingMs: 30_200 }, undefined, kept],
  [{ remainingMs: 0 }, undefined, kept],
  [{ lease: 'ab' }, undefined, kept],
  [{ lease: 'ab' }, {}, {}],
  [{}, undefined, {}],
])('saves a key that now has %j and the choice %j with %j', async (now, lifetime, sent) => {
  const put = jest.fn<RaftdbClient['put']>(() => Promise.resolve({ revision: 8 }));
  await saveKey({ getItem: reading(now), locks, put, putRaw }, 'k', {
    base: { ...base, remainingMs: 99_000 },
    value: '2',
    lifetime,
  });
  expect(put.mock.lastCall?.[2]).toEqual({ ifRevision: 7, ...sent });
});

it('reports a write that came between its own read and write', async () => {
  const put = (): Promise<never> => Promise.reject(new RaftdbError('', { code: 'CONDITION_FAILED', status: 412 }));
  const result = await saveKey({ getItem: reading({}, { modRevision: 9 }), locks, put, putRaw }, 'k', {
    base,
    value: '2',
  });
  expect(result).toMatchObject({ kind: 'conflict', current: { modRevision: 9 } });
});

it('does not overwrite what may be the key of a lock holder', async () => {
  const put = jest.fn<RaftdbClient['put']>();
  const forbidden = (): never => {
    throw new RaftdbError('', { code: 'FORBIDDEN', status: 403 });
  };
  const client = { getItem: reading({ key: 'jobs/ab', lease: 'ab' }), locks: forbidden, put, putRaw };
  await expect(saveKey(client, 'jobs/ab', { base, value: '2' })).rejects.toThrow('holds a lock');
  expect(put).not.toHaveBeenCalled();
});

it('insists only on a key that exists, so that an expired counter does not come back as a permanent one', async () => {
  const put = jest.fn<RaftdbClient['put']>(() => Promise.resolve({ revision: 10 }));
  const write = { base, value: '2', insists: true };
  const gone = await saveKey({ getItem: () => Promise.resolve(undefined), locks, put, putRaw }, 'k', write);
  expect(gone).toEqual({ kind: 'conflict', current: null });
  await saveKey({ getItem: reading({ modRevision: 9 }), locks, put, putRaw }, 'k', write);
  expect(put.mock.calls.map(([, , options]) => options)).toEqual([{ ifRevision: '*', keepTtl: true }]);
});
