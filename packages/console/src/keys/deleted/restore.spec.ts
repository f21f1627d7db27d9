import { expect, it, jest } from '@jest/globals';
import type { Item, RaftdbClient } from 'raftdb-client';
import { restoreKeys } from './restore.js';

const options = { signal: new AbortController().signal, onProgress: () => undefined };
const deletions = (count: number) =>
  Array.from({ length: count }, (_, index) => ({ key: `k${index}`, revision: 9, time: null, token: null }));

function storeOf(valueBytes: number, succeeded = true) {
  const txn = jest.fn<RaftdbClient['txn']>(() => Promise.resolve({ succeeded, revision: 10, results: [] }));
  const getItem = <Value>(key: string) =>
    txn.mock.calls.length > 0
      ? Promise.reject(new Error('the writes have displaced this revision'))
      : Promise.resolve({ key, value: 'x'.repeat(valueBytes) } as Item<Value>);
  return { getItem, txn: txn as RaftdbClient['txn'], steps: () => txn.mock.calls.map(([{ then }]) => then?.length) };
}

it.each([
  [128, 1, [128]],
  [300, 1, [128, 128, 44]],
  [3, 400_000, [2, 1]],
  [2, 1_200_000, [1, 1]],
])('reads all of %i keys of %i bytes, and then writes them in steps of %j', async (count, bytes, steps) => {
  const store = storeOf(bytes);
  await restoreKeys(store, deletions(count), options);
  expect(store.steps()).toEqual(steps);
});

it('stops at a key that exists again', async () => {
  const store = storeOf(1, false);
  await expect(restoreKeys(store, deletions(300), options)).rejects.toThrow('Another client');
  expect(store.steps()).toEqual([128]);
});
