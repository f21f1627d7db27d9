import { runInNewContext } from 'node:vm';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import * as fc from 'fast-check';
import { exactJson, rawJson } from '../../src/index.js';
import type { JsonFormat, RaftdbClient } from '../../src/index.js';
import { bigintJson } from '../../src/values/bigint-json.js';
import { jsonOf } from '../../src/values/checked-json.js';
import { scriptedClient, useVirtualTime } from '../support/scripted-client.js';

class Box {
  constructor(
    readonly content: unknown,
    readonly label?: unknown,
  ) {}
}

class Hidden {
  readonly #content = 'secret';

  get content(): string {
    return this.#content;
  }
}

function replacing(replace: (part: unknown, name: string) => unknown, indent = 0): JsonFormat {
  return {
    parse: (text): unknown => JSON.parse(text),
    stringify: (value) => JSON.stringify(value, (name, part: unknown) => replace(part, name), indent),
  };
}

/** Differs from `JSON` only in layout and in the order of members. */
const reversing = replacing(
  (part) =>
    Object.prototype.toString.call(part) === '[object Object]'
      ? Object.fromEntries(Object.entries(part as object).reverse())
      : part,
  2,
);

const lossy: [string, unknown][] = [
  ['Buffer', Buffer.from('secret')],
  ['Uint8Array', new Uint8Array(0)],
  ['Float64Array', new Float64Array(1)],
  ['ArrayBuffer', new ArrayBuffer(1)],
  ['DataView', new DataView(new ArrayBuffer(1))],
  ['Map', new Map([['secret', 1]])],
  ['Map', runInNewContext('new Map()')],
  ['Set', new Set(['secret'])],
  ['WeakMap', new WeakMap()],
  ['RegExp', /secret/],
  ['RangeError', Object.assign(new RangeError('secret'), { code: 1 })],
  ['Promise', Promise.resolve('secret')],
  ['URLSearchParams', new URLSearchParams('secret=1')],
  ['Iterator', ['secret'].values()],
  ['Hidden', new Hidden()],
  ['NaN', NaN],
  ['NaN', Object(NaN)],
  ['Infinity', -Infinity],
  ['Date', new Date(NaN)],
  ['function', () => 'secret'],
  ['symbol', Symbol('secret')],
  ['Set', { toJSON: () => new Set() }],
];

beforeEach(useVirtualTime);

afterEach(() => {
  jest.useRealTimers();
});

describe.each([
  ['JSON', JSON],
  ['bigintJson', bigintJson],
  ['exactJson', exactJson],
  ['reversing', reversing],
])('the format %s', (_name, format) => {
  it.each(lossy)('refuses a nested %s with its path and a remedy, and without its contents', (type, part) => {
    const write = (): string => jsonOf({ a: [0, new Box({ 'b c': part })] }, format);
    expect(write).toThrow(TypeError);
    expect(write).toThrow(new RegExp(String.raw`value\.a\[1\]\.content\["b c"\] \(.*${type}.*\) .+\. [A-Z]`));
    expect(write).not.toThrow(/secret/);
    expect(() => jsonOf(part, format)).toThrow(TypeError);
  });

  it('refuses undefined and holes in arrays, and cycles', () => {
    expect(() => jsonOf([1, undefined], format)).toThrow('value[1] (undefined) would be stored as null');
    expect(() => jsonOf({ a: new Array(1) }, format)).toThrow('value.a[0] (undefined)');
    const cycle: unknown[] = [];
    cycle.push(cycle, cycle);
    expect(() => jsonOf(cycle, format)).toThrow(/contains itself/);
  });

  it('accepts toJSON, the fields of instances and undefined members', () => {
    const value = {
      date: new Date(0),
      url: new URL('http://localhost/'),
      map: Object.assign(new Map(), { toJSON: () => [] }),
      box: new Box(Object('a')),
      bare: Object.create(null) as object,
      foreign: runInNewContext('({ a: [{}, new Date(0), new (class {})()] })') as object,
      missing: undefined,
    };
    expect(JSON.parse(jsonOf(value, format))).toEqual(JSON.parse(JSON.stringify(value)));
  });

  it('accepts all JSON', async () => {
    const property = fc.property(fc.jsonValue(), (value) => jsonOf(value, format) === format.stringify(value));
    await fc.assert(property, { seed: 3 });
  });
});

it('accepts the types that a custom format handles, and no others', () => {
  const format = replacing((part, name) => {
    if (part instanceof Set && name !== 'ignored') {
      return [...(part as Set<unknown>)];
    }
    return typeof part === 'bigint' ? String(part) : part;
  });
  expect(jsonOf({ a: [1n, new Set([2])] }, format)).toBe('{"a":["1",[2]]}');
  expect(() => jsonOf({ ignored: new Set() }, format)).toThrow('value.ignored (Set)');
  expect(() => jsonOf(new Box(1n, new Map()), format)).toThrow('value.label (Map)');
  expect(() => jsonOf({ a: 1n }, JSON)).toThrow('value.a (bigint)');
});

it('does not look into a class that a custom format handles', () => {
  const format = replacing((part) => (part instanceof Box ? 'a box' : part));
  expect(jsonOf([new Box(new Map())], format)).toBe('["a box"]');
});

it('refuses rawJson unless the format writes it', () => {
  const value = [rawJson('1.0'), rawJson('{}')];
  expect([jsonOf(value, exactJson), jsonOf(value, { ...exactJson })]).toEqual(['[1.0,{}]', '[1.0,{}]']);
  expect(() => jsonOf(value, JSON)).toThrow(/value\[0\] \(rawJson\).*json: exactJson/);
});

const value = { a: Buffer.from('secret') };

it.each<[string, (client: RaftdbClient) => Promise<unknown>]>([
  ['value.a', (client) => client.put('k', value)],
  ['value.a', (client) => client.put('k//', value)],
  ['values["k"].a', (client) => client.putMany({ bytes: value.a, k: value })],
  ['else[0].if[0].value.a', (client) => client.txn({ else: [{ op: 'txn', if: [{ key: 'k', value }] }] })],
  ['value', (client) => client.lock('l', { value: value.a }, () => 0)],
  ['value.a', (client) => client.elect('l', { value }, () => 0)],
  ['body.a', (client) => client.request('POST', '/key', { body: value })],
])('a write names %s, and sends nothing', async (path, write) => {
  const { client, sent } = scriptedClient(() => Response.json({}, { status: 400 }));
  await expect(write(client)).rejects.toThrow(`: ${path} (Buffer)`);
  expect(sent).toEqual([]);
});
