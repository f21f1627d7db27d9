import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { batchOperationsMax } from '../../../../src/shared/protocol/batches.js';
import { Deferred } from '../../../../src/shared/lib/deferred.js';
import { Random } from '../../../../src/shared/lib/random.js';
import { FetchTransport } from '../../src/index.js';
import type { ClientOptions, HttpRequest, RaftdbClient } from '../../src/index.js';
import { laneSizes } from '../../src/requests/pools/lanes.js';
import type { TestServer } from '../../src/testing/test-server.js';
import { closeClients, connect } from '../support/clients.js';
import { startVirtualClock, stopVirtualClock } from '../support/clock.js';
import { optionsThrough, startTestServer } from '../support/in-memory-server.js';
import { pause } from '../support/waiting.js';

let server: TestServer;
let sent: HttpRequest[];

beforeEach(async () => {
  startVirtualClock();
  server = await startTestServer();
  await connect(server.options()).txn({ then: [{ op: 'put', key: 'level', value: 1 }] });
  sent = [];
});

afterEach(async () => {
  await closeClients();
  await server.stop();
  stopVirtualClock();
});

const tooLarge = new FetchTransport(() => Promise.resolve(new Response('too large', { status: 413 })));

/** A client whose requests take between 0 and 100 ms to arrive, and so overtake each other. */
function shuffled({ refusesBatches = false, ...options }: Partial<ClientOptions> & { refusesBatches?: boolean } = {}) {
  const random = new Random(1);
  const through = optionsThrough(server, async (request, send) => {
    sent.push(request);
    await pause(random.fraction() * 100);
    const isBatch = typeof request.body === 'string' && request.body.startsWith('{"operations":[{');
    return refusesBatches && isBatch ? tooLarge.send(request) : send();
  });
  return connect({ ...through, ...options });
}

const writes: ((store: RaftdbClient, key: string, value: number) => Promise<{ revision: number }>)[] = [
  (store, key, value) => store.put(key, value),
  (store, key, value) => store.put(key, value, { timeoutMs: 60_000 }),
  (store, key, value) => store.put(key, String(value).padEnd(5000)),
  (store, key, value) => store.namespace('k/').put(key.slice(2), value),
  (store, key, value) => store.putMany({ [key]: value }),
  (store, key, value) => store.txn({ then: [{ op: 'txn', then: [{ op: 'put', key, value }] }] }),
  (store, key) => store.delete(key),
  (store, key) => store.deletePrefix(key.slice(0, -1)),
  (store, key) => store.txn({ then: [{ op: 'deletePrefix', prefix: key, literal: true }] }),
];

const revisionsOf = async (calls: Promise<{ revision: number }>[]) =>
  (await Promise.all(calls)).map(({ revision }) => revision);
const isSorted = (revisions: number[]) => revisions.every((each, index) => each >= (revisions[index - 1] ?? 0));

it.each([{}, { batching: false }, { refusesBatches: true }])(
  'applies every kind of write to a key in order, with %j',
  async (options) => {
    const store = shuffled(options);
    const sequences = writes.map((write, index) => {
      const key = `k/${index}/a`;
      const puts = (...values: number[]) => values.map((value) => store.put(key, value));
      return revisionsOf([...puts(1, 2, 3, 4), write(store, key, 5), write(store, key, 6), ...puts(7, 8)]);
    });
    expect((await Promise.all(sequences)).filter((revisions) => !isSorted(revisions))).toEqual([]);
    expect((await store.page('k/')).items.map(({ value }) => value)).toEqual(writes.map(() => 8));
  },
);

it('orders deletions of nested prefixes', async () => {
  const store = shuffled();
  const pairs = ['a', 'b', 'c', 'd', 'e', 'f'].map(async (name, index) => {
    await store.put(`${name}/x/y`, 1);
    const prefixes = index % 2 === 0 ? [name, `${name}/x`] : [`${name}/x`, name];
    return Promise.all(prefixes.map((prefix) => store.deletePrefix(prefix, { literal: true })));
  });
  expect(await Promise.all(pairs)).toMatchObject(pairs.map(() => [{ deleted: 1 }, { deleted: 0 }]));
});

it('combines a burst of writes to one key, and the second writes of many keys', async () => {
  const store = shuffled();
  const numbers = Array.from({ length: 1000 }, (_, index) => index);
  expect(isSorted(await revisionsOf(numbers.map((number) => store.put('hot', number))))).toBe(true);
  await Promise.all(numbers.flatMap((number) => [store.put(`k/${number}`, 1), store.delete(`k/${number}`)]));
  expect(await store.count('k/')).toBe(0);
  expect(sent.length).toBeLessThan(50);
});

it('applies a queue of large values and deletes in order, and fails only the invalid ones', async () => {
  const store = shuffled();
  const tooDeep: unknown = JSON.parse('['.repeat(129) + ']'.repeat(129));
  const fill = () =>
    Array.from({ length: 50 }, (_, index) =>
      index % 5 === 3 ? store.delete('k') : store.put('k', String(index).padEnd(20_000)),
    );
  const before = fill();
  const refused = Promise.allSettled([store.put('k', tooDeep), store.put('k', 'x'.repeat(2 ** 20))]);
  const revisions = await revisionsOf([...before, ...fill()]);
  expect(revisions).toEqual(revisions.map((_, index) => Number(revisions[0]) + index));
  expect(await refused).toMatchObject([{ reason: { status: 400 } }, { reason: { code: 'VALUE_TOO_LARGE' } }]);
  expect(sent.length).toBeLessThan(20);
});

it('ends a waiting write by its signal or timeout, keeps the order of the others, and delays no other key', async () => {
  const held = new Deferred<null>();
  const through = optionsThrough(server, ({ body }, send) => (body === '1' ? held.promise.then(send) : send()));
  const store = connect({ ...through, timeoutMs: 600_000 });
  const controller = new AbortController();
  const calls = [
    store.put('k', 1),
    store.put('k', 2, { signal: controller.signal }),
    store.put('k', 3, { timeoutMs: 1000 }),
    store.put('k', 4),
  ];
  controller.abort(new Error('not wanted'));
  await expect(calls[1]).rejects.toThrow('not wanted');
  await expect(calls[2]).rejects.toMatchObject({ code: 'UNREACHABLE', mayHaveHappened: false });
  await store.put('other', 5);
  held.resolve(null);
  await Promise.allSettled(calls);
  expect(await store.getItem('k')).toMatchObject({ value: 4, version: 2 });
});

it('serves batched reads while all connections for batches of writes are busy', async () => {
  const held = new Deferred<null>();
  const through = optionsThrough(server, ({ headers }, send) =>
    'idempotency-key' in headers ? held.promise.then(send) : send(),
  );
  const store = connect({ ...through, timeoutMs: 600_000 });
  const puts = Promise.all(
    Array.from({ length: (laneSizes.writeBatches + 1) * batchOperationsMax }, (_, index) => store.put(`k/${index}`, 1)),
  );
  await pause(100);
  const reads = await Promise.allSettled([1, 2, 3].map(() => store.get('level', { timeoutMs: 2000 })));
  held.resolve(null);
  await puts;
  expect(reads).toMatchObject([{ value: 1 }, { value: 1 }, { value: 1 }]);
});
