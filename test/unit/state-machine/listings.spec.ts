import { afterEach, describe, expect, jest, test } from '@jest/globals';
import * as fc from 'fast-check';
import { decodeText, encodeText } from '../../../src/shared/lib/bytes.js';
import { stampLevel } from '../../../src/state-machine/commands/levels.js';
import { encodeCommand, KeyValueStore, levelMax } from '../../../src/state-machine/index.js';
import type { Command } from '../../../src/state-machine/index.js';
import { toOrderedForm } from '../../../src/state-machine/keyspace/records/key-order.js';
import { listFolder } from '../../../src/state-machine/keyspace/folder-listing.js';
import type { FolderRequest, FolderResult, FormsFrom } from '../../../src/state-machine/keyspace/folder-listing.js';
import { PastView } from '../../../src/state-machine/keyspace/past-view.js';
import { compareBytes, listings, modelListing, names } from '../../support/state-machine/folder-model.js';

const top = { prefix: '', delimiter: '/', after: null, limit: 100 };

afterEach(() => {
  jest.restoreAllMocks();
});

function newStore(level = levelMax): KeyValueStore {
  const store = new KeyValueStore();
  apply(store, { kind: 'level', level, revisionBump: 0 });
  return store;
}

function apply(store: KeyValueStore, command: Command, timeMs = 0): void {
  store.apply({ index: 1, timeMs, data: encodeCommand({ idempotency: null, command }) });
}

function put(store: KeyValueStore, keys: readonly string[], text = '1'): void {
  const value = encodeText(text);
  apply(store, { kind: 'put', entries: keys.map((key) => ({ key, value })), condition: null });
}

function pagesOf(request: FolderRequest, read: (request: FolderRequest) => FolderResult): FolderResult[] {
  const page = read(request);
  expect(page.items.length + page.prefixes.length).toBeLessThanOrEqual(request.limit);
  return page.next === null ? [page] : [page, ...pagesOf({ ...request, after: page.next }, read)];
}

function namesOf({ items, prefixes }: FolderResult): string[] {
  return [...items.map(({ key }) => key), ...prefixes].sort(compareBytes);
}

test.each(['é', 'я', '\u07ff', '€', '😀'])('a long key that ends in %s is listed whole, also in the past', (end) => {
  const keys = ['é', 'я', '😀'].map((unit) => unit.repeat(300 / unit.length) + end);
  const store = newStore();
  put(store, keys);
  const listed = () =>
    store.read().keyspace.historyReader.at(revision).list({ prefix: '', after: null, limit: 10 }).items;
  const revision = store.revision();
  expect(listed().map(({ key }) => key)).toEqual(keys);
  apply(store, { kind: 'deletePrefix', prefix: '' });
  expect(listed().map(({ key }) => key)).toEqual(keys);
});

describe('a folder listing', () => {
  const keySets = fc.uniqueArray(names(1, 5), { minLength: 1, maxLength: 25, size: 'max' });

  test('equals that of a model at every revision', async () => {
    const steps = fc.array(fc.oneof(keySets, names(1, 2)), { minLength: 3, maxLength: 6 });
    const property = fc.property(steps, fc.array(listings, { minLength: 3 }), (writes, requests) => {
      const store = newStore();
      const models = new Map<number, ReadonlyMap<string, string>>();
      let model = new Map<string, string>();
      for (const [index, write] of writes.entries()) {
        if (typeof write === 'string') {
          apply(store, { kind: 'deletePrefix', prefix: write });
          model = new Map([...model].filter(([key]) => !key.startsWith(write)));
        } else {
          put(store, write, String(index));
          model = new Map([...model, ...write.map((key) => [key, String(index)] as const)]);
        }
        models.set(store.revision(), model);
      }
      for (const [revision, values] of models) {
        for (const request of requests) {
          const pages = pagesOf(request, (page) => store.read().keyspace.historyReader.at(revision).folder(page));
          const expected = modelListing(values.keys(), request);
          expect(pages.flatMap(namesOf)).toEqual(expected);
          expect(pages).toHaveLength(Math.max(1, Math.ceil(expected.length / request.limit)));
          const items = pages.flatMap((page) => page.items);
          expect(items.filter(({ key, value }) => decodeText(value) !== values.get(key))).toEqual([]);
        }
      }
    });
    await fc.assert(property, { seed: 1, numRuns: 100 });
  });

  test('loses and repeats nothing when pages end at keys that did not exist', async () => {
    const stored = { value: encodeText('1'), createRevision: 1, modRevision: 1, version: 1 };
    const sourceOf =
      (keys: readonly string[]): FormsFrom =>
      (first) =>
        keys
          .map(toOrderedForm)
          .sort()
          .flatMap((form) => (form >= first ? [[form] as const] : []))
          .values();
    const property = fc.property(keySets, keySets, listings, (existing, absent, request) => {
      const keys = {
        sources: [existing, absent].map(sourceOf),
        get: (key: string) => (existing.includes(key) ? stored : undefined),
      };
      expect(pagesOf(request, (page) => listFolder(keys, page, 1)).flatMap(namesOf)).toEqual(
        modelListing(existing, request),
      );
    });
    await fc.assert(property, { seed: 1, numRuns: 500 });
  });

  test('reads one key per entry, and bounds its pages where later changes are in the way', () => {
    const store = newStore();
    const many = (folder: string): string[] => Array.from({ length: 11_000 }, (_, index) => `${folder}${index}`);
    put(store, ['key', 'z/1']);
    put(store, many('gone/'));
    put(store, many('kept/'));
    apply(store, { kind: 'deletePrefix', prefix: 'gone/' });
    apply(store, { kind: 'delete', key: 'z/1', condition: null });
    const get = jest.spyOn(PastView.prototype, 'get');
    const at = (revision: number): string[][] =>
      pagesOf(top, (page) => store.read().keyspace.historyReader.at(revision).folder(page)).map(namesOf);
    expect(at(5)).toEqual([['kept/', 'key']]);
    expect(at(4)).toEqual([['kept/', 'key', 'z/']]);
    expect(at(3)).toEqual([['gone/', 'kept/', 'key', 'z/']]);
    expect(get.mock.calls).toHaveLength(2 + 3 + 4);
    get.mockRestore();
    expect(at(1)).toEqual([[], [], ['key', 'z/']]);
  });

  test('counts only the values that it returns towards the size of a page', () => {
    const store = newStore();
    put(store, ['a/1', 'b/1', 'c', 'd'], '1234567890');
    const list = (keysOnly: boolean): string[][] =>
      pagesOf({ ...top, bytesMax: 8, keysOnly }, (page) => store.read().keyspace.historyReader.at(1).folder(page)).map(
        namesOf,
      );
    expect(list(false)).toEqual([['a/', 'b/'], ['c'], ['d']]);
    expect(list(true)).toEqual([['a/', 'b/', 'c', 'd']]);
  });
});

describe('among keys of 1,000 bytes', () => {
  const folders = Array.from({ length: 1200 }, (_, index) => `${String(index).padStart(998, '0')}/`);
  const whole = { ...top, limit: 10_000 };

  function filled(): KeyValueStore {
    const store = newStore();
    put(store, ['z']);
    put(
      store,
      folders.map((folder) => `${folder}x`),
    );
    return store;
  }

  test('a page has at most 500 folders', () => {
    const store = filled();
    const pages = pagesOf(whole, (request) => store.read().keyspace.historyReader.at(2).folder(request));
    expect(pages.map(({ prefixes }) => prefixes.length)).toEqual([500, 500, 200]);
    expect(pages.flatMap(namesOf)).toEqual([...folders, 'z']);
  });

  test('a folder listing skips at most 500 that did not exist', () => {
    const store = filled();
    expect(pagesOf(whole, (request) => store.read().keyspace.historyReader.at(1).folder(request)).map(namesOf)).toEqual(
      [[], [], ['z']],
    );
  });

  test('a page skips at most 1,000 that did not exist', () => {
    const store = filled();
    const pages = pagesOf(whole, (request) => ({
      ...store.read().keyspace.historyReader.at(1).list(request),
      prefixes: [],
    }));
    expect(pages.map(namesOf)).toEqual([[], ['z']]);
  });
});

describe('a lock listing', () => {
  const locksOf = (store: KeyValueStore): unknown[] => [...store.read().locks.list({ prefix: '', after: '' })];
  const acquire = (lease: number): Command => ({
    kind: 'lock',
    step: 'acquire',
    name: 'job',
    lease,
    ttlMs: 30_000,
    value: encodeText('1'),
    waits: true,
    asker: lease,
  });

  function restored(store: KeyValueStore): KeyValueStore {
    const copy = new KeyValueStore();
    const reader = copy.startRestore();
    for (const piece of store.snapshot()) {
      reader.add(piece);
    }
    reader.finish();
    return copy;
  }

  test.each([
    [stampLevel - 1, null],
    [stampLevel, 700],
  ])('knows when a lock was granted; at level %d, a snapshot without that history says %s', (level, grantedMs) => {
    const store = newStore(level);
    apply(store, acquire(1), 700);
    apply(store, acquire(1), 900);
    expect(locksOf(restored(store))).toMatchObject([{ grantedMs: 700 }]);
    apply(store, { kind: 'history', bytesMax: 0, sinceRevision: 0, epochMs: 0 });
    expect(locksOf(store)).toMatchObject([{ grantedMs: 700 }]);
    expect(locksOf(restored(store))).toMatchObject([{ grantedMs }]);
  });

  test('follows a handover, and omits stale waiters and expired holders', () => {
    const store = newStore();
    for (const lease of [1, 2, 3]) {
      apply(store, acquire(lease));
    }
    expect(locksOf(store)).toMatchObject([{ lease: { id: 1 }, waiters: 2 }]);
    apply(store, { kind: 'lock', step: 'release', name: 'job', fence: 1 }, 500);
    expect(locksOf(store)).toMatchObject([{ lease: { id: 2 }, waiters: 1, grantedMs: 500 }]);
    apply(store, { kind: 'deletePrefix', prefix: 'other' }, 5000);
    expect(locksOf(store)).toMatchObject([{ waiters: 0 }]);
    apply(store, { kind: 'deletePrefix', prefix: 'other' }, 31_000);
    expect(locksOf(store)).toEqual([]);
  });
});
