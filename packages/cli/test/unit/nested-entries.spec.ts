import { expect, it } from '@jest/globals';
import { treeBelow } from '../../../client/src/values/key-tree.js';
import { nestedEntries } from '../../src/trees/nested-entries.js';

async function split(tree: object): Promise<{ entries: Map<string, unknown>; notes: string[] }> {
  const entries = new Map<string, unknown>();
  const notes: string[] = [];
  const file = { name: 'app.json', chunks: () => [Buffer.from(JSON.stringify(tree))] };
  for await (const entry of nestedEntries(file, { prefix: 'app/' }, { note: (text) => void notes.push(text) })) {
    entries.set(entry.key, 'json' in entry ? JSON.parse(entry.json) : entry.bytes);
  }
  return { entries, notes };
}

it.each([
  ['a slash', { a: { b: { '/login': 5, c: { d: 1 } }, e: 2 } }, ['a/b', 'a/e']],
  ['NUL', { a: { 'b\0': 1 } }, ['a']],
  ['a name that is too long after the prefix', { a: { ['b'.repeat(1019)]: 1 } }, ['a']],
  ['an empty object', { a: { b: {} } }, ['a/b']],
  ['empty names and dots', { '': { '': 1, '..': 2 } }, ['/', '/..']],
  ['__proto__', { ['__proto__']: { ['__proto__']: 1 } }, ['__proto__/__proto__']],
])('splits a tree with %s so that applications read it unchanged', async (_name, tree, keys) => {
  const { entries, notes } = await split(tree);
  expect([[...entries.keys()], notes]).toEqual([keys, []]);
  expect(JSON.stringify(treeBelow('', entries))).toBe(JSON.stringify(tree));
});

it('takes top-level names with a slash as paths, and warns once', async () => {
  const { entries, notes } = await split({ 'a/b': 1, 'a/c': 2 });
  expect([...entries.keys()]).toEqual(['a/b', 'a/c']);
  expect(notes).toEqual([expect.stringMatching(/^Warning: .*slash, such as "a\/b"/)]);
});
