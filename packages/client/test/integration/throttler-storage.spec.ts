import { expect, it } from '@jest/globals';
import type { ThrottlerStorage } from '@nestjs/throttler';
import { passTime, startHttp } from '../../../../test/support/http/http-harness.js';
import { listenOnLoopback } from '../../../../test/support/ports.js';
import type { ClientOptions } from '../../src/index.js';
import { RaftdbThrottlerStorage } from '../../src/nestjs/index.js';
import { closeClients, connect } from '../support/clients.js';
import { stopVirtualClock } from '../support/clock.js';
import { optionsThrough, optionsWithFullStore, optionsWithOutage } from '../support/in-memory-server.js';
import { server, store, useTestStore } from '../support/test-store.js';

useTestStore();

const hourMs = 3_600_000;
const defaults = { key: 'visitor', ttl: 10 * hourMs, limit: 2, blockDuration: 0, name: 'default' };

type Hit = (more?: Partial<typeof defaults>) => Promise<string>;

/** The test server's time also passes by itself, so a result has whole hours. */
function replica(rule: Partial<typeof defaults> = {}, options: ClientOptions = server.options()): Hit {
  const storage: ThrottlerStorage = new RaftdbThrottlerStorage(connect(options));
  const hours = (seconds: number) => `${Math.round(seconds / 3600)}h`;
  return async (more) => {
    const { key, ttl, limit, blockDuration, name } = { ...defaults, ...rule, ...more };
    const record = await storage.increment(key, ttl, limit, blockDuration, name);
    return record.isBlocked
      ? `wait ${hours(record.timeToBlockExpire)}`
      : `${record.totalHits} for ${hours(record.timeToExpire)}`;
  };
}

const times = (count: number, hit: Hit) => Promise.all(Array.from({ length: count }, () => hit()));

it('without a block, refuses until the window ends', async () => {
  const [one, other] = [replica(), replica()];
  expect(await one()).toBe('1 for 10h');
  await server.skip(3 * hourMs);
  expect([await other(), await one()]).toEqual(['2 for 7h', 'wait 7h']);
  await server.skip(7 * hourMs);
  expect(await other()).toBe('1 for 10h');
});

it.each([4, 10, 30 * 24])('blocks for %i hours from the first refusal, and then starts a new window', async (hours) => {
  const rule = { blockDuration: hours * hourMs };
  const [one, other] = [replica(rule), replica(rule)];
  await times(2, one);
  await server.skip(2 * hourMs);
  expect(await one()).toBe(`wait ${hours}h`);
  await server.skip((hours - 1) * hourMs);
  expect([await other(), await one({ limit: 99 })]).toEqual(['wait 1h', 'wait 1h']);
  await server.skip(hourMs);
  expect(await other()).toBe('1 for 10h');
});

it('rounds the time to wait up', async () => {
  const storage = new RaftdbThrottlerStorage(store);
  const hit = () => storage.increment('a', hourMs, 1, 1000.5, 'default');
  await hit();
  expect(await hit()).toEqual({ totalHits: 2, timeToExpire: 2, isBlocked: true, timeToBlockExpire: 2 });
});

it('lets exactly the limit of a burst pass, with few requests', async () => {
  let requests = 0;
  const counted = optionsThrough(server, (_request, send) => ((requests += 1), send()));
  const replicas = [1, 2].map(() => replica({ limit: 5, blockDuration: hourMs }, counted));
  const results = (await Promise.all(replicas.map((hit) => times(200, hit)))).flat();
  expect(results.filter((each) => each !== 'wait 1h').sort()).toEqual([1, 2, 3, 4, 5].map((hits) => `${hits} for 10h`));
  expect(requests).toBeLessThan(30);
});

it.each([
  ['another replica has started one', (other: Hit) => other().then(() => server.skip(hourMs)), 'wait 3h'],
  ['a new window has begun', (other: Hit) => server.skip(10 * hourMs).then(() => other()), '2 for 10h'],
])('starts no block if %s since the refusal', async (_name, meanwhile, expected) => {
  const rule = { blockDuration: 4 * hourMs };
  let overtake: typeof meanwhile | null = meanwhile;
  const delayed = optionsThrough(server, async ({ path }, send) => {
    if (path.startsWith('/txn') && overtake !== null) {
      const work = overtake;
      overtake = null;
      await work(replica(rule));
    }
    return send();
  });
  expect((await times(3, replica(rule, delayed)))[2]).toBe(expected);
});

it('counts each throttler apart, and stores no text of a visitor', async () => {
  const hit = replica();
  const keys = ['ann@example.com', '', '../\0\ud800', 'x'.repeat(100_000)];
  const results = await Promise.all(keys.flatMap((key) => ['short', 'long'].map((name) => hit({ key, name }))));
  expect(new Set(results)).toEqual(new Set(['1 for 10h']));
  const { items } = await store.request<{ items: { key: string }[] }>('GET', '/key?prefix=rates/');
  expect(items.map(({ key }) => key)).toEqual(
    Array(8).fill(expect.stringMatching(/^rates\/(short|long)\/[\da-f]{64}$/)),
  );
});

it.each([
  [0, ['wait 10h', 'wait 10h']],
  [1.5, ['1 for 10h', 'wait 10h']],
  [Infinity, ['1 for 10h', '2 for 10h']],
])('takes a limit of %d', async (limit, expected) => {
  expect(await times(2, replica({ limit }))).toEqual(expected);
});

it.each([
  ['ttl', 60],
  ['ttl', Infinity],
  ['limit', -1],
  ['limit', NaN],
  ['blockDuration', 999],
  ['blockDuration', -1],
])('refuses the %s %d, and counts nothing', async (option, value) => {
  const message = new RegExp(`^The ${option} of the throttler "default" must be .*, not ${value}\\.$`);
  await expect(replica({ [option]: value })()).rejects.toThrow(message);
  expect(await store.count('rates/')).toBe(0);
});

it('says what is missing if it gets no client', () => {
  expect(() => new RaftdbThrottlerStorage(undefined as never)).toThrow('inject: [RaftdbClient]');
});

it('below level 10, keeps the limit and reports whole durations', async () => {
  stopVirtualClock();
  const http = await startHttp({}, { level: 9 });
  try {
    const hit = replica({ blockDuration: 4 * hourMs }, { endpoints: `127.0.0.1:${await listenOnLoopback(http.app)}` });
    const results = [];
    for (let call = 0; call < 4; call += 1) {
      results.push(await hit());
      await passTime(http, hourMs);
    }
    expect(results).toEqual(['1 for 10h', '2 for 10h', 'wait 4h', 'wait 4h']);
  } finally {
    await closeClients();
    await http.close();
  }
});

it('lets no call pass during an outage', async () => {
  await expect(
    replica(
      {},
      optionsWithOutage(server, () => true),
    )(),
  ).rejects.toMatchObject({ code: 'NO_LEADER' });
});

it('starts the block with a later call if the store has refused it', async () => {
  let isFull = true;
  const hit = replica(
    { blockDuration: hourMs },
    optionsWithFullStore(server, ({ path }) => isFull && path.startsWith('/txn')),
  );
  await times(2, hit);
  await expect(hit()).rejects.toMatchObject({ code: 'STORAGE_FULL' });
  isFull = false;
  expect(await hit()).toBe('wait 1h');
});
