import { expect, test } from '@jest/globals';
import { printable } from './escape.js';

test('a terminal is shown the characters that would reorder a line, and right-to-left text as it is', () => {
  expect(printable('gpj.\u202eexe\u2066\tשלום\u200f\n')).toBe('gpj.\\u202eexe\\u2066\tשלום\u200f\n');
});
