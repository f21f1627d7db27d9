import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { encodeText } from '../../shared/lib/bytes.js';
import { JsonMatcher } from './same-json.js';

const same = (left: string, right: string): boolean => new JsonMatcher(encodeText(left)).matches(encodeText(right));

describe('two JSON texts are the same', () => {
  test.each([
    ['white space between tokens', '{"a":[1,2],"b":null}', ' { "a" : [ 1 ,\n2 ],\t"b":null }\r\n'],
    ['escapes', '"é/\u{1f600}\\n"', '"\\u00e9\\/\\ud83d\\ude00\\u000A"'],
    ['an escape in a name', '{"a":1}', '{"\\u0061":1}'],
  ])('whatever %s they have', (_what, left, right) => {
    expect([same(left, right), same(right, left)]).toEqual([true, true]);
  });

  test.each([
    ['12345678901234567890', '12345678901234567891'],
    ['1', '1.0'],
    ['1', '10'],
    ['[1,2]', '[12]'],
    ['"a b"', '"ab"'],
    ['"1"', '1'],
    ['{"a":1,"b":2}', '{"b":2,"a":1}'],
    ['"\\\\u0061"', '"a"'],
    ['[]', '[[]]'],
    ['"a"', '"\\x'],
    ['"a"', '"'],
  ])('but not %s and %s', (left, right) => {
    expect([same(left, right), same(right, left)]).toEqual([false, false]);
  });

  test('if and only if they stand for the same value, for values that JSON.stringify writes in one way', async () => {
    const escaped = (value: unknown): string =>
      JSON.stringify(value, null, 2).replace(/[g-z]/g, (letter) => `\\u00${letter.charCodeAt(0).toString(16)}`);
    const plain = fc.jsonValue({ maxDepth: 3 }).filter((value) => !/null|true|false|\\/.test(JSON.stringify(value)));
    await fc.assert(
      fc.property(plain, plain, (left, right) => {
        expect(same(JSON.stringify(left), escaped(left))).toBe(true);
        expect(same(JSON.stringify(left), escaped(right))).toBe(JSON.stringify(left) === JSON.stringify(right));
      }),
      { seed: 7, numRuns: 300 },
    );
  });
});
