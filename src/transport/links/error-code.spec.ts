import { expect, it } from '@jest/globals';
import { codeOf } from './error-code.js';

it.each([
  ['ECONNREFUSED', 'ECONNREFUSED', 'ECONNREFUSED'],
  ['EADDRNOTAVAIL', 'ECONNREFUSED', 'ECONNREFUSED'],
  ['ECONNREFUSED', 'ETIMEDOUT', 'ETIMEDOUT'],
  ['ENETUNREACH', 'ENETUNREACH', 'ENETUNREACH'],
])('a name whose addresses fail with %s and %s fails with %s', (first, second, expected) => {
  expect(codeOf({ code: first, errors: [{ code: first }, { code: second }] })).toBe(expected);
});
