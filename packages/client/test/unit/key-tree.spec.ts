import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { entriesBelow, treeBelow } from '../../src/values/key-tree.js';

it.each([
  [{ a: {}, 'a/b': 1 }, { a: { b: 1 } }],
  [{ 'a/b/c': 3, a: { b: { c: 1, d: 2 }, '/e': 4 } }, { a: { b: { c: 3, d: 2 }, '/e': 4 } }],
  [{ a: null, 'a/b': 1 }, { a: { b: 1 } }],
  [{ a: 'text', 'a/b': 1 }, { a: { b: 1 } }],
  [{ a: [5, 6], 'a/0': 1 }, { a: { 0: 1 } }],
  [{ a: Uint8Array.of(7), 'a/b': 1 }, { a: { b: 1 } }],
  [{ '': 1, '/': 2 }, { '': { '': 2 } }],
  [{ '__proto__/a': 1 }, { ['__proto__']: { a: 1 } }],
  [{ 'constructor/prototype/a': 1 }, { constructor: { prototype: { a: 1 } } }],
])('nests %j as %j, and changes no stored value', (keys, tree) => {
  const before = JSON.stringify(keys);
  expect(JSON.stringify(treeBelow('', Object.entries(keys)))).toBe(JSON.stringify(tree));
  expect(JSON.stringify(keys)).toBe(before);
  expect({}).not.toHaveProperty('a');
});

it('divides a tree between a key and the folder of the same name', () => {
  const stored = new Map(Object.entries({ 'p/a': { b: 1 }, 'p/a/c': 2 }));
  expect(entriesBelow('p/', treeBelow('p/', stored), stored.keys())).toEqual(stored);
});

it('loses nothing of a copied tree, whichever keys are stored by now', async () => {
  const name = fc.constantFrom('a', 'b', '', 'a/b', '__proto__');
  const key = fc.array(name, { minLength: 1, maxLength: 3 }).map((names) => `p/${names.join('/')}`);
  const value = fc.anything({ key: name, values: [fc.nat(), fc.constant(null)], maxDepth: 3 });
  const property = fc.property(fc.dictionary(key, value), fc.array(key), (earlier, keys) => {
    const tree = treeBelow('p/', Object.entries(earlier));
    expect(treeBelow('p/', entriesBelow('p/', tree, keys))).toEqual(tree);
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});
