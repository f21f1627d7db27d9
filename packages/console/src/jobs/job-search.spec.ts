import { expect, it } from '@jest/globals';
import type { FolderOptions, FolderPage } from 'raftdb-client';
import { JobSearch, keysPerRefresh } from './job-search.js';

const { signal } = new AbortController();
const others = Array.from({ length: 12 * keysPerRefresh }, (_, index) => `m/${index}`);

class Store {
  readonly keys: Set<string>;
  listedCount = 0;

  constructor(keys: readonly string[]) {
    this.keys = new Set(keys);
  }

  page<Value>(_prefix?: string, { after = '', pageSize = 0 }: FolderOptions = {}): Promise<FolderPage<Value>> {
    const rest = [...this.keys].filter((key) => key > after).sort();
    const items = rest
      .slice(0, pageSize)
      .map((key) => ({ key, value: null as Value, createRevision: 1, modRevision: 1, version: 1 }));
    this.listedCount += items.length;
    const next = rest.length > pageSize ? (items.at(-1)?.key ?? null) : null;
    return Promise.resolve({ items, prefixes: [], next, revision: 1 });
  }
}

it('finds all jobs at the first read, and then follows them with one page for each read', async () => {
  const store = new Store(['a/job', ...others, 'x/job', 'z/job']);
  const search = new JobSearch(store, '');
  expect([await search.read(signal), search.isSlow]).toEqual([['a', 'x', 'z'], true]);
  store.keys.add('b/job').add('y/job').delete('x/job');
  for (let page = 0; page < 12; page++) {
    store.listedCount = 0;
    expect([await search.read(signal), store.listedCount]).toEqual([['a', 'b', 'x', 'z'], keysPerRefresh]);
  }
  expect(await search.read(signal)).toEqual(['a', 'b', 'y', 'z']);
});

it('sees every change at the next read if the prefix has few keys', async () => {
  const store = new Store(['a/job', 'a/trigger']);
  const search = new JobSearch(store, '');
  await search.read(signal);
  store.keys.add('b/job').delete('a/job');
  expect([await search.read(signal), search.isSlow]).toEqual([['b'], false]);
});
