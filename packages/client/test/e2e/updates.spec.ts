import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { Deferred } from '../../../../src/shared/lib/deferred.js';
import { ProcessCluster, quickBootstrap } from '../../../../test/support/cluster/process-cluster.js';
import { exactJson, FetchTransport, rawJson } from '../../src/index.js';
import type { RaftdbClient } from '../../src/index.js';
import type { TestServer } from '../../src/testing/test-server.js';
import { closeClients, connect } from '../support/clients.js';
import { optionsThrough, startTestServer } from '../support/in-memory-server.js';

let server: TestServer;
let store: RaftdbClient;

beforeEach(async () => {
  server = await startTestServer();
  store = connect(server.options());
});

afterEach(async () => {
  await closeClients();
  await server.stop();
});

const increment = (count = 0): number => count + 1;

it('applies each of 200 concurrent updates from four processes once', async () => {
  const cluster = await ProcessCluster.start(3, quickBootstrap);
  try {
    const program = `import { RaftdbClient } from 'raftdb-client';
const store = new RaftdbClient({ endpoints: process.argv[1], timeoutMs: 120_000 });
await store.put('ready/' + process.pid, true);
for await (const _ of store.watch({ prefixes: 'ready/', initial: true })) if ((await store.count('ready/')) === 4) break;
const updates = await Promise.all(Array.from({ length: 50 }, () => store.update('count', (count = 0) => count + 1)));
console.log(JSON.stringify(updates.map(({ value }) => value)));
await store.close();`;
    const args = ['--input-type=module', '-e', program, cluster.nodes.map(({ url }) => url).join()];
    const outputs = await Promise.all([1, 2, 3, 4].map(() => promisify(execFile)(process.execPath, args)));
    const values = outputs.flatMap(({ stdout }) => JSON.parse(stdout) as number[]).sort((left, right) => left - right);
    expect(values).toEqual(Array.from({ length: 200 }, (_, index) => index + 1));
  } finally {
    await cluster.destroy();
  }
});

it('calls the function once for each concurrent update of one client, also through a namespace', async () => {
  let calls = 0;
  const counted = (count?: number): number => increment(((calls += 1), count));
  const updates = await Promise.all([
    store.update('a/n', counted),
    store.namespace('a/').update('n', counted),
    store.update('a/n', counted),
  ]);
  expect([calls, updates.map(({ value }) => value)]).toEqual([3, [1, 2, 3]]);
  expect(await store.getItem('a/n')).toMatchObject({ modRevision: updates[2].revision });
});

it('starts again from a write that came between', async () => {
  const seen: unknown[] = [];
  const { value } = await store.update<number>('n', async (count) => {
    if (seen.push(count) === 1) {
      await store.put('n', 10);
    }
    return increment(count);
  });
  expect([seen, value]).toEqual([[undefined, 10], 11]);
});

it('counts an update once whose response was lost', async () => {
  let puts = 0;
  const lossy = connect(
    optionsThrough(server, async (request, send) => {
      const response = await send();
      if (request.method === 'PUT' && (puts += 1) === 1) {
        throw new Error('connection reset');
      }
      return response;
    }),
  );
  await lossy.update('n', increment);
  expect([puts, await store.get('n')]).toEqual([2, 1]);
});

it('writes nothing if the function returns undefined or throws, and lets the next update run', async () => {
  expect(await store.update('n', () => undefined)).toEqual({ value: undefined, revision: 0 });
  const { revision } = await store.put('n', 1);
  const failing = store.update('n', () => store.put('n', 5, { ifMissing: true }));
  const unchanged = store.update('n', () => undefined);
  await expect(failing).rejects.toThrow('The key exists');
  expect(await unchanged).toEqual({ value: 1, revision });
  await expect(store.update('n', 2 as never)).rejects.toThrow('To write a value, use put.');
});

it('keeps the lease or the remaining ttl of the key, unless it is given another', async () => {
  const lease = await store.lease('1h');
  await store.put('leased', 1, { lease: lease.id });
  await store.put('long', 1, { ttl: '365d' });
  await store.put('timed', 1, { ttl: '20m' });
  await server.skip(10 * 60_000 + 1000);
  // A remaining time is as of the last write.
  await store.put('other', 1);
  await Promise.all(['leased', 'long', 'timed'].map((key) => store.update(key, increment)));
  const minutesOf = async (key: string) => Math.ceil(((await store.getItem(key))?.remainingMs ?? 0) / 600_000) * 10;
  expect(await store.getItem('leased')).toMatchObject({ value: 2, lease: lease.id });
  expect([await minutesOf('long'), await minutesOf('timed')]).toEqual([365 * 24 * 60 - 10, 10]);
  await store.update('timed', increment, { ttl: '1h' });
  expect(await minutesOf('timed')).toBe(60);
});

it.each(['n', 'a//b'])('does not prolong %s by the time that its write is on the way', async (key) => {
  const slow = optionsThrough(server, async ({ method }, send) => {
    await server.skip(method === 'GET' ? 0 : 10 * 60_000);
    return send();
  });
  await store.put(key, 1, { ttl: '1h' });
  await connect(slow).update(key, increment);
  expect((await store.getItem(key))?.remainingMs).toBeLessThanOrEqual(50 * 60_000);
});

it('applies a ttl beside keepTtl only when it creates the key, also in a batch', async () => {
  const keys = ['a', 'b', 'c'];
  for (const ttl of ['1h', '7d']) {
    await Promise.all(keys.map((key) => store.update(key, increment, { ttl, keepTtl: true })));
  }
  await Promise.all(keys.map((key) => store.put(key, 0, { keepTtl: true })));
  const { items } = await store.page('');
  expect(items.map(({ version, remainingMs = Infinity }) => [version, remainingMs <= 3_600_000])).toEqual(
    keys.map(() => [3, true]),
  );
});

it('returns the stored value if the function changes its argument and returns nothing', async () => {
  await store.put('o', { a: 1 });
  expect(await store.update<object>('o', (value = {}) => void Object.assign(value, { a: 2 }))).toMatchObject({
    value: { a: 1 },
  });
});

it('gives the function the stored text with exactJson', async () => {
  const exact = connect({ ...server.options(), json: exactJson });
  await exact.put('n', rawJson('1.0'));
  await exact.update('n', (value) => [value]);
  expect(exactJson.stringify(await exact.get('n'))).toBe('[1.0]');
});

it('waits at a rate limit beyond its timeout with waitWhenLimited, also behind another update', async () => {
  const init = { status: 429, headers: { 'retry-after': '0.001' } };
  const limited = new FetchTransport(() =>
    Promise.resolve(Response.json({ code: 'TOO_MANY_REQUESTS', limit: 'requests' }, init)),
  );
  let requests = 0;
  const options = optionsThrough(server, async (request, send) => {
    if ((requests += 1) > 3) {
      return send();
    }
    await server.skip(50_000);
    return limited.send(request);
  });
  const client = connect({ ...server.options(), ...options, waitWhenLimited: true, timeoutMs: 100_000 });
  expect(await Promise.all([client.update('n', increment), client.update('n', increment)])).toMatchObject([
    { value: 1 },
    { value: 2 },
  ]);
});

it('gives up at its timeout if other writes keep coming between', async () => {
  const disturbed = async (): Promise<number> => {
    await store.put('n', 0);
    await server.skip(40_000);
    return 1;
  };
  const failure = { code: 'CONDITION_FAILED', mayHaveHappened: false, message: expect.stringContaining('timeoutMs') };
  await expect(store.update('n', disturbed, { timeoutMs: 150_000 })).rejects.toMatchObject(failure);
  // A fourth call would not have ended in time.
  expect(await store.getItem('n')).toMatchObject({ version: 3 });
});

it('sends no write if its function returns after the timeout, before a timer could fire', async () => {
  const late = (): Promise<number> => server.skip(200_000).then(() => 1);
  const failure = { code: 'UNREACHABLE', mayHaveHappened: false, message: expect.stringContaining('its function') };
  await expect(store.update('n', late, { timeoutMs: 150_000 })).rejects.toMatchObject(failure);
  expect(await store.get('n')).toBeUndefined();
});

it('ends a waiting update by its signal or timeout, and keeps the order of the others', async () => {
  const first = new Deferred<number>();
  const controller = new AbortController();
  const updates = [
    store.update('n', () => first.promise),
    store.update('n', () => 100, { signal: controller.signal }),
    store.update('n', () => 200, { timeoutMs: 1 }),
    store.update('n', increment),
  ] as const;
  controller.abort(new Error('not wanted'));
  await Promise.all([
    expect(updates[1]).rejects.toThrow('not wanted'),
    expect(updates[2]).rejects.toMatchObject({ code: 'UNREACHABLE', mayHaveHappened: false }),
  ]);
  first.resolve(1);
  expect(await updates[3]).toMatchObject({ value: 2 });
});
