import { expect, it } from '@jest/globals';
import { encryptionWarnings } from './encryption-warnings.js';

it.each([
  [[null, null, null], []],
  [['a', 'a', 'b'], []],
  [
    [null, 'a', null],
    ['n1', 'n3'],
  ],
])('members with the keys %j give warnings for %j', (keys, expected) => {
  const members = keys.map((encryptionKey, index) => ({
    member: `n${index + 1}`,
    encryptionKey,
    erasedIndex: 0,
    hasRemnants: false,
  }));
  expect(encryptionWarnings(members).map(({ member }) => member)).toEqual(expected);
});
