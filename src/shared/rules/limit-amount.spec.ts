import { expect, test } from '@jest/globals';
import { limitAmount } from './limit-amount.js';

test.each([
  ['1048576', 2 ** 20],
  ['1Mi', 2 ** 20],
  ['1 MiB', 2 ** 20],
  ['0.5mib', 2 ** 19],
  ['100MB', 1e8],
  [' 2g ', 2e9],
  ['512B', 512],
])('%j is %i bytes', (text, bytes) => {
  expect(limitAmount(text, 'bytes')).toBe(bytes);
});

test.each(['', '0', '-1', '1,5MiB', '10,000', '10.000', '1e6', '5 apples', '1iB', '99999T'])(
  '%j is refused',
  (text) => {
    expect(() => limitAmount(text, 'bytes')).toThrow('such as 100MiB');
  },
);

test('keys take a multiple, but no size', () => {
  expect(limitAmount('10k', 'keys')).toBe(10_000);
  expect(() => limitAmount('10MB', 'keys')).toThrow('such as 10000');
});
