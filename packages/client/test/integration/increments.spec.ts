import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { exactJson, RaftdbClient } from '../../src/index.js';
import type { HttpRequest } from '../../src/index.js';
import type { TestServer } from '../../src/testing/test-server.js';
import { optionsThrough, startTestServer } from '../support/in-memory-server.js';

let server: TestServer;
let client: RaftdbClient;
let sent: HttpRequest[];
let losesResponseTo: (request: HttpRequest) => boolean;

beforeEach(async () => {
  server = await startTestServer();
  losesResponseTo = () => false;
  sent = [];
  client = new RaftdbClient(
    optionsThrough(server, async (request, send) => {
      sent.push(request);
      const response = await send();
      if (losesResponseTo(request)) {
        losesResponseTo = () => false;
        throw new Error('The connection was reset.');
      }
      return response;
    }),
  );
  // That gets the log time.
  await client.increment('ready');
  sent = [];
});

afterEach(async () => {
  await client.close();
  await server.stop();
});

const times = <T>(count: number, call: () => Promise<T>) => Promise.all(Array.from({ length: count }, call));

test('concurrent increments travel in batches, keep their order, and count once if a response is lost', async () => {
  losesResponseTo = ({ body }) => typeof body === 'string' && body.includes('"increment"');
  const results = await times(300, () => client.increment('n', { by: 2 }));
  expect(results.map(({ value }) => value)).toEqual(results.map((_, index) => 2 * index + 2));
  expect(results[299]).toStrictEqual({ value: 600, revision: 301 });
  expect(sent.length).toBeLessThan(10);
});

test.each(['n', 'a//b', '..'])('an increment of %s counts once if its response is lost', async (key) => {
  losesResponseTo = () => true;
  expect(await client.increment(key, { by: -3, ttl: '1h' })).toEqual({
    value: -3,
    revision: 2,
    remainingMs: 3_600_000,
  });
  expect(await client.getItem(key)).toMatchObject({ version: 1, remainingMs: expect.any(Number) });
});

test.each(['n', 'a//b'])("the sum of %s is a number, whatever the client's JSON format is", async (key) => {
  const exact = new RaftdbClient({ ...server.options(), json: exactJson });
  const sums = [await exact.increment(key), await exact.lock('l', (held) => held.increment(key))];
  await exact.close();
  expect(sums.map(({ value }) => value)).toEqual([1, 2]);
});

test('so are the sums of a transaction, while its reads keep that format', async () => {
  const exact = new RaftdbClient({ ...server.options(), json: exactJson });
  const inner = { op: 'txn', then: [{ op: 'increment', key: 'b', by: 2 }] } as const;
  const { results } = await exact.txn({ then: [{ op: 'increment', key: 'a' }, inner, { op: 'get', key: 'a' }] });
  await exact.close();
  expect(results).toMatchObject([{ value: 1 }, { results: [{ value: 2 }] }, { item: { value: expect.any(Object) } }]);
});

test('a bound refuses single calls of a batch, with the current value', async () => {
  const results = await times(5, () => client.increment('n', { max: 3 }).catch((error: unknown) => error));
  const refused = { code: 'OUT_OF_RANGE', mayHaveHappened: false, details: { value: 3 } };
  expect(results).toMatchObject([{ value: 1 }, { value: 2 }, { value: 3 }, refused, refused]);
});

test('the calls of a batch get the remaining TTL, also the refused ones', async () => {
  const results = await times(5, () => client.increment('n', { max: 3, ttl: '1h' }).catch((error: unknown) => error));
  const left = { remainingMs: expect.closeTo(3_600_000, -6) };
  expect(results).toMatchObject([left, left, left, { details: left }, { details: left }]);
});

test('a namespace applies to increments, also in transactions and under a lock', async () => {
  const app = client.namespace('app/');
  await app.increment('n');
  expect((await app.txn({ then: [{ op: 'increment', key: 'n', by: 2 }] })).results).toMatchObject([{ value: 3 }]);
  await app.lock('l', (held) => times(4, () => held.increment('n')));
  expect(await client.get('app/n')).toBe(7);
});

test.each([1, 4])('%i increments of a holder whose lock was taken away are refused', async (count) => {
  const locked = client.lock('l', async (held) => {
    await times(4, () => held.increment('other'));
    await client.deletePrefix('l/');
    await Promise.allSettled(Array.from({ length: count }, (_, index) => held.increment(`n${index}`)));
  });
  await expect(locked).rejects.toMatchObject({ code: 'LOCK_LOST' });
  expect(await client.count('n')).toBe(0);
});

test('a write that follows an increment in a transaction does not overtake it', async () => {
  losesResponseTo = ({ path }) => path.startsWith('/txn');
  await Promise.all([client.txn({ then: [{ op: 'increment', key: 'n' }] }), client.put('n', 10)]);
  expect(sent.map(({ path }) => path).filter((path) => path !== '/batch')).toEqual(['/txn', '/txn', '/key/n']);
});

test.each([{ by: 0.5 }, { by: NaN }, { max: Infinity }, { min: '1' }, { by: 5n }, 5])(
  'the options %p are refused before anything is sent',
  async (options) => {
    await expect(client.increment('n', options as never)).rejects.toThrow(/must be an integer|as an object/);
    expect(sent).toEqual([]);
  },
);
