import { expect, it, jest } from '@jest/globals';
import type { FolderPage } from 'raftdb-client';
import { sampleRevisionsMax } from './activity.js';
import { Folder, markMs } from './folder.js';
import { relistedFoldersMax, TreeModel } from './tree-model.js';
import type { TreeSource } from './tree-model.js';

const { signal } = new AbortController();

function page(keys: string[], next: string | null = null): FolderPage {
  const items = keys.map((key) => ({ key, value: null, createRevision: 1, modRevision: 1, version: 1 }));
  return { items, prefixes: [], next, revision: 1 };
}

function shown({ entries }: Folder): string[] {
  return entries.map(({ name, mark = '' }) => `${name} ${mark}`.trim());
}

it('marks what was created or deleted, but not what moved across the end of the page', () => {
  const folder = new Folder('');
  folder.update(page(['b', 'c'], 'c'), 0);
  folder.update(page(['a', 'b'], 'b'), 0);
  expect(shown(folder)).toEqual(['a new', 'b']);
  folder.update(page(['a', 'c'], 'c'), 0);
  expect(shown(folder)).toEqual(['a new', 'b deleted', 'c']);
  folder.expireMarks(markMs);
  expect(shown(folder)).toEqual(['a', 'c']);
});

it('keeps the byte order of the store', () => {
  const folder = new Folder('');
  folder.update({ ...page(['a', '\uFFFD', '😀']), prefixes: ['a/'] }, 0);
  expect(shown(folder)).toEqual(['a', 'a/', '\uFFFD', '😀']);
});

it('bounds its requests under full load, and still refreshes every open folder', async () => {
  const folders = Array.from({ length: 11 }, (_, index) => `${index}/`);
  let revision = 0;
  const list = jest.fn<TreeSource['list']>((prefix) =>
    Promise.resolve({ ...page([]), prefixes: prefix === '' ? folders : [], revision: (revision += 10_000) }),
  );
  const sampled: number[] = [];
  const changedKeys = (since: number): Promise<string[]> => {
    sampled.push(revision - since);
    return Promise.resolve([]);
  };
  const model = new TreeModel({ list, changedKeys }, { prefixes: [''], keys: [] }, '');
  folders.forEach((folder) => {
    model.expand(folder);
  });
  await model.refresh(0, signal);
  list.mockClear();
  for (const nowMs of [1000, 2000, 3000, 4000]) {
    await model.refresh(nowMs, signal);
  }
  expect(list).toHaveBeenCalledTimes(4 * relistedFoldersMax);
  expect(new Set(list.mock.calls.map(([prefix]) => prefix)).size).toBe(12);
  expect(sampled).toEqual([sampleRevisionsMax]);
});
