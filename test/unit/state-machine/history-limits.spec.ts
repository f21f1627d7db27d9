import { expect, test } from '@jest/globals';
import { encodeText } from '../../../src/shared/lib/bytes.js';
import { encodeCommand, historyLevel, KeyValueStore } from '../../../src/state-machine/index.js';
import type { Command } from '../../../src/state-machine/index.js';

const all = { before: null, limit: Infinity, bytesMax: Infinity };

function newStore(): KeyValueStore {
  const store = new KeyValueStore();
  apply(store, { kind: 'level', level: historyLevel, revisionBump: 0 });
  return store;
}

function apply(store: KeyValueStore, command: Command): void {
  store.apply({ index: 1, timeMs: 0, data: encodeCommand({ idempotency: null, command }) });
}

function put(store: KeyValueStore, ...entries: (readonly [key: string, value: string])[]): void {
  const encoded = entries.map(([key, value]) => ({ key, value: encodeText(value) }));
  apply(store, { kind: 'put', entries: encoded, condition: null });
}

test('64 MiB hold at least 150,000 changes of 256 bytes', () => {
  const store = newStore();
  const value = JSON.stringify('v'.repeat(254));
  for (let write = 0; write < 200_000; write += 1) {
    put(store, [`app/service/${write % 5000}`, value]);
  }
  expect(store.size().historyBytes).toBeLessThanOrEqual(64 * 1024 * 1024);
  expect(store.revision() - store.read().keyspace.oldestRevision).toBeGreaterThan(150_000);
  expect(
    store.read().keyspace.historyReader.at(store.read().keyspace.oldestRevision).get('app/service/0')?.value.length,
  ).toBe(256);
});

test('a revision that is larger than the history ends it, and the next ones are known again', () => {
  const store = newStore();
  apply(store, { kind: 'history', bytesMax: 10_000, sinceRevision: 0, epochMs: 0 });
  put(store, ['a', '1']);
  put(store, ...Array.from({ length: 1000 }, (_, place) => [`k${place}`, '1'] as const));
  expect([store.read().keyspace.oldestRevision, store.size().historyBytes]).toEqual([2, 0]);
  apply(store, { kind: 'deletePrefix', prefix: 'k' });
  expect([
    store.read().keyspace.oldestRevision,
    store.read().keyspace.historyReader.at(3).count(''),
    store.read().keyspace.historyReader.changes('k1', all).changes,
  ]).toEqual([3, 1, []]);
  put(store, ['a', '2']);
  expect(store.read().keyspace.historyReader.at(3).get('a')?.modRevision).toBe(1);
});

test('a smaller limit drops the oldest changes, and a larger one brings none back', () => {
  const store = newStore();
  for (let write = 1; write <= 100; write += 1) {
    put(store, ['a', String(write)]);
  }
  apply(store, { kind: 'history', bytesMax: 1000, sinceRevision: 0, epochMs: 0 });
  const { oldestRevision } = store.read().keyspace;
  expect(oldestRevision).toBeGreaterThan(80);
  apply(store, { kind: 'history', bytesMax: 1_000_000, sinceRevision: 0, epochMs: 0 });
  expect(store.read().keyspace.oldestRevision).toBe(oldestRevision);
});

test('a restore and a rescue begin a new history', () => {
  const store = newStore();
  put(store, ['a', '1']);
  apply(store, { kind: 'restore', id: 'r', step: 'begin', backupRevision: 1, bump: 10 });
  apply(store, { kind: 'restore', id: 'r', step: 'commit', chunkCount: 0, keyCount: 0 });
  expect([store.revision(), store.read().keyspace.oldestRevision]).toEqual([11, 11]);
  put(store, ['b', '1']);
  apply(store, { kind: 'delete', key: 'b', condition: null });
  expect(
    store
      .read()
      .keyspace.historyReader.changes('b', all)
      .changes.map(({ revision }) => revision),
  ).toEqual([13, 12]);
  apply(store, { kind: 'level', level: historyLevel, revisionBump: 1000 });
  expect([store.revision(), store.read().keyspace.oldestRevision]).toEqual([1013, 1013]);
  put(store, ['c', '1']);
  expect(store.read().keyspace.historyReader.at(1013).get('c')).toBeUndefined();
});

test('the leaders before and after an election say what time of day it was', () => {
  const store = newStore();
  const epochs = [1000, 5_000_000];
  for (const epochMs of epochs) {
    put(store, ['a', '1']);
    apply(store, { kind: 'history', bytesMax: 100_000, sinceRevision: store.revision() - 1, epochMs });
  }
  expect(
    store
      .read()
      .keyspace.historyReader.changes('a', all)
      .changes.map(({ timeMs }) => timeMs),
  ).toEqual(epochs.toReversed());
});
