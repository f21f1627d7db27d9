import { expect, test } from '@jest/globals';
import { repeatedKey } from './repeated-key.js';
import { textHash } from './text-hash.js';

const itemsOf = (keys: readonly string[]): { key: string }[] => keys.map((key) => ({ key }));

test.each([0, 10, 5000])('finds the first repetition among %i other keys', (count) => {
  const others = Array.from({ length: count }, (_, number) => `k${number}`);
  expect(repeatedKey(itemsOf(['a', ...others, 'b']))).toBeUndefined();
  expect(repeatedKey(itemsOf(['a', 'b', ...others, 'b', 'a']))).toBe('b');
  expect(repeatedKey(itemsOf(['', ...others, '']))).toBe('');
});

test('keys with equal hashes are no repetition', () => {
  const keys = Array.from({ length: 1001 }, (_, length) => `${'\0'.repeat(length)}a`);
  expect(new Set(keys.map(textHash)).size).toBe(1);
  expect(repeatedKey(itemsOf(keys))).toBeUndefined();
});
