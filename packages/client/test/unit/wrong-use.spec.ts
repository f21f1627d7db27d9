import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { Readable } from 'node:stream';
import { RaftdbClient } from '../../src/index.js';
import type { ClientOptions, HttpRequest, Transport } from '../../src/index.js';
import { RaftdbModule } from '../../src/nestjs/index.js';
import { useVirtualTime } from '../support/scripted-client.js';

const asked: HttpRequest[] = [];

/** Remembers what it is asked for, and sends nothing. */
const transport: Transport = {
  send: (request) => {
    asked.push(request);
    return Promise.resolve({
      status: 200,
      header: () => null,
      text: () => Promise.resolve('{}'),
      lines: () => Readable.from([]),
      bytes: () => Readable.from([]),
    });
  },
  close: () => undefined,
};

/** A program without types. */
const store = new RaftdbClient({ endpoints: 'localhost', transport }) as unknown as Readonly<
  Record<string, (...values: unknown[]) => Promise<unknown>>
>;

async function failure(method: string, ...values: unknown[]): Promise<string> {
  try {
    await store[method]?.(...values);
    return 'nothing';
  } catch (error) {
    return String(error);
  }
}

beforeEach(useVirtualTime);

afterEach(() => {
  jest.useRealTimers();
});

describe('a wrong argument is refused before anything is sent', () => {
  it.each([
    ['put', ['a', 1, { ifmissing: true }], /has no option ifmissing. Valid options: ifMissing, /],
    ['put', ['a', 1, '30s'], /takes its options as an object/],
    ['put', ['a', 1, { ttl: 30 }], /ttl must be a duration with a unit/],
    ['put', [undefined, 1], /A key must be a string, not undefined/],
    ['put', ['a', NaN], /would be stored as null/],
    ['put', ['a', new Map([[1, 2]])], /\(Map\) would be stored as {}/],
    ['put', ['a', Promise.resolve(1)], /\(Promise\)/],
    ['put', ['a', undefined], /would be stored as nothing/],
    ['put', ['a', { toJSON: () => null }], /would be stored as null/],
    ['putRaw', ['a', 'text'], /putRaw takes a Uint8Array/],
    ['deletePrefix', [null], /A prefix must be a string, not null/],
    ['putMany', [[[7, 1]]], /A key must be a string, not number/],
    ['putMany', [{ a: 1, b: undefined }], /would be stored as nothing/],
    ['get', ['a', { timeoutMs: '1s' }], /timeoutMs must be a number above 0/],
    ['get', ['a', { signal: new AbortController() }], /signal must be an AbortSignal, such as `controller.signal`/],
    ['lock', ['l', { waitMs: '5s' }, () => 0], /waitMs must be a number/],
    ['lock', ['l', {}], /The last argument must be the function/],
    ['txn', [{}, { ttl: '1s' }], /has no option ttl/],
    ['txn', [{ then: [{ op: 'txn', else: [{ op: 'put', key: 'a', value: NaN }] }] }], /would be stored as null/],
    ['txn', [{ if: [{ key: 'a', value: undefined }] }], /would be stored as nothing/],
    ['cached', ['a', { timeoutMs: '1s' }], /timeoutMs must be a number above 0/],
    ['ready', [{ timeoutMs: '1s' }], /timeoutMs must be a number above 0/],
    ['holder', ['a', { timeoutMs: '1s' }], /timeoutMs must be a number above 0/],
    ['request', ['GET', '/cluster', { timeoutMs: '1s' }], /timeoutMs must be a number above 0/],
    ['backup', [{ timeoutMs: '1s' }], /timeoutMs must be a number above 0/],
    ['restore', [() => [], { timeoutMs: '1s' }], /timeoutMs must be a number above 0/],
  ])('%s%j', async (method, values, message) => {
    asked.length = 0;
    expect(await failure(method, ...values)).toMatch(message);
    expect(asked).toEqual([]);
  });

  it('watch({ prefix })', () => {
    expect(() => (store as unknown as RaftdbClient).watch({ prefix: 'a' } as never)).toThrow(
      /has no option prefix. .*prefixes/,
    );
  });

  it.each([
    [undefined, /needs `endpoints`/],
    [{}, /needs `endpoints`/],
    [{ endpoint: 'localhost' }, /has no option endpoint/],
    [[], /needs `endpoints`/],
    [[8091], /endpoints must be a string or an array of strings/],
    ['8091', /8091 is not a valid endpoint/],
    ['http://8091', /is not a valid endpoint/],
    ['ftp://localhost', /is not a valid endpoint/],
    ['a b', /is not a valid endpoint/],
  ])('new RaftdbClient(%j)', (options, message) => {
    expect(() => new RaftdbClient(options as unknown as ClientOptions)).toThrow(message);
  });
});

it.each([
  ['new RaftdbClient', (...args: unknown[]): unknown => new RaftdbClient(...(args as [string]))],
  ['RaftdbModule.forRoot', (...args: unknown[]): unknown => RaftdbModule.forRoot(...(args as [string]))],
])('%s warns of options in a second argument', (name, create) => {
  const warn = jest.spyOn(process, 'emitWarning').mockReturnValue();
  create('localhost');
  create('localhost', { token: 'id.secret' });
  const calls = [...warn.mock.calls];
  warn.mockRestore();
  expect(calls).toEqual([[expect.stringContaining(`${name}({ endpoints, token })`), 'RaftdbWarning']]);
});

it.each([
  ['localhost', 'http://localhost:8091/'],
  [' localhost:9000, ', 'http://localhost:9000/'],
  ['localhost:80', 'http://localhost/'],
  ['http://localhost', 'http://localhost/'],
  ['HTTPS://store.example.com/raft/', 'https://store.example.com/raft'],
  ['[::1]', 'http://[::1]:8091/'],
])('the endpoint %j is %s', async (endpoints, base) => {
  asked.length = 0;
  await new RaftdbClient({ endpoints, transport }).get('a');
  expect(asked.map((request) => request.base.href)).toEqual([base]);
});

it('takes a token as it stands in a file, with the end of its line', async () => {
  asked.length = 0;
  await new RaftdbClient({ endpoints: 'localhost', transport, token: 'id.secret\n' }).get('a');
  expect(asked.map(({ headers }) => headers)).toEqual([{ authorization: 'Bearer id.secret' }]);
});

it('takes short forms: pairs of keys, and a prefix alone', async () => {
  asked.length = 0;
  await failure('putMany', [['a', 1]]);
  expect(asked.map(({ body }) => body)).toEqual(['{"a":1}']);
});

it('ends with close()', async () => {
  const client = new RaftdbClient({ endpoints: 'localhost', transport });
  await client.close();
  await expect(client.get('a')).rejects.toMatchObject({ code: 'SHUTTING_DOWN' });
  await expect(client.lock('l', () => 0)).rejects.toMatchObject({ code: 'SHUTTING_DOWN' });
  for await (const event of client.watch()) {
    throw new Error(`no event was expected: ${event.type}`);
  }
});
