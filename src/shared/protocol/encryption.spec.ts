import { expect, it } from '@jest/globals';
import { encryptionGroups } from './encryption.js';

const members = ['a', 'b', 'c'].map((id) => ({ id }));

it.each<[Record<string, string | null>, string[]]>([
  [{ c: 'k1', a: 'k1', b: 'k1' }, ['encrypted with key k1 on a, b, c']],
  [{ a: null, b: null, c: null }, ['not encrypted on a, b, c']],
  [{ a: 'k1', b: 'k2', c: 'k1' }, ['encrypted with key k1 on a, c', 'encrypted with key k2 on b']],
  [{ a: null, b: 'k1' }, ['encrypted with key k1 on b', 'not encrypted on a', 'not reported by c']],
])('groups the members by their keys: %j', (keys, texts) => {
  const reports = Object.entries(keys).map(([member, encryptionKey]) => ({ member, encryptionKey }));
  expect(encryptionGroups(members, reports).map(({ text }) => text)).toEqual(texts);
});
