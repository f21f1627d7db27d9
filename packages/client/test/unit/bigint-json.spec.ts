import { afterEach, describe, expect, it, jest } from '@jest/globals';
import * as fc from 'fast-check';
import { exactJson } from '../../src/index.js';
import { bigintJson } from '../../src/values/bigint-json.js';
import { jsonOf } from '../../src/values/checked-json.js';

afterEach(() => {
  jest.restoreAllMocks();
  Reflect.deleteProperty(BigInt.prototype, 'toJSON');
});

it.each([
  ['9007199254740991', 9007199254740991],
  ['9007199254740992', 9007199254740992],
  ['9007199254740993', 9007199254740993n],
  ['-9007199254740993', -9007199254740993n],
  ['1152921504606847000', 2 ** 60],
  ['1152921504606846976', 2n ** 60n],
  ['1000000000000000000000', 10n ** 21n],
  [`1${'0'.repeat(400)}`, 10n ** 400n],
  ['9007199254740993.0', 2 ** 53],
  ['9007199254740993E0', 2 ** 53],
  ['1e21', 1e21],
  ['"9007199254740993"', '9007199254740993'],
  ['-0', -0],
])('reads %s as a bigint only if it is an integer that would be printed otherwise', (text, value) => {
  expect(bigintJson.parse(text)).toBe(value);
});

it('writes every integer back as it was read, wherever it is in a text', async () => {
  const integer = fc.oneof(fc.bigInt(-(2n ** 70n), 2n ** 70n), fc.bigInt(2n ** 53n, 10n ** 16n));
  const padding = fc.string({ maxLength: 600, size: 'max' });
  const property = fc.property(padding, integer, fc.nat(40), (text, id, shift) => {
    const json = `{"${'a'.repeat(shift)}":[{"__proto__":${id}}],"text":${JSON.stringify(text)}}`;
    expect(jsonOf(bigintJson.parse(json), bigintJson)).toBe(json);
  });
  await fc.assert(property, { seed: 1, numRuns: 1000 });
});

it('needs neither a reviver nor a replacer for long fractions, timestamps and digits in strings', () => {
  const text = '{"a":0.1234567890123456,"b":1799123456789012,"c":"12345678901234567890"}';
  const [parse, stringify] = [jest.spyOn(JSON, 'parse'), jest.spyOn(JSON, 'stringify')];
  const value = bigintJson.parse(text);
  bigintJson.stringify(value);
  expect([parse.mock.calls, stringify.mock.calls]).toEqual([[[text]], [[value]]]);
});

it('fails instead of rounding in an engine that gives a reviver no source', () => {
  const { parse } = JSON;
  jest
    .spyOn(JSON, 'parse')
    .mockImplementation((text, reviver): unknown =>
      parse(text, reviver && ((name, value): unknown => reviver(name, value))),
    );
  expect(bigintJson.parse('[9007199254740991]')).toEqual([9007199254740991]);
  expect(() => bigintJson.parse('[9007199254740993]')).toThrow('too old');
});

describe.each([
  ['the default format', bigintJson],
  ['exactJson', exactJson],
])('%s', (_name, format) => {
  const value = { id: 2n ** 63n, own: { toJSON: () => [1n] }, date: new Date(0) };
  const text = '{"id":9223372036854775808,"own":[1],"date":"1970-01-01T00:00:00.000Z"}';

  it('stores a bigint as a number', () => {
    expect([jsonOf(value, format), jsonOf({ toJSON: () => 1n }, format)]).toEqual([text, '1']);
  });

  it('does so although the program has given BigInt a toJSON method', () => {
    Object.defineProperty(BigInt.prototype, 'toJSON', { value: () => 'a string', configurable: true });
    expect([jsonOf(value, format), jsonOf(1n, format)]).toEqual([text, '1']);
  });
});
