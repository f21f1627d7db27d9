import { once } from 'node:events';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { FetchTransport, RaftdbClient } from '../../src/index.js';
import type { ClientOptions } from '../../src/index.js';
import { outcomeAfter, scriptedRuntime, useVirtualTime } from '../support/scripted-client.js';

interface Sent {
  readonly url: URL;
  readonly atMs: number;
}

const grant = { name: 'a', fence: 1, lease: '1', ttlMs: 3_600_000, waitedMs: 0 };
let sent: Sent[];

function limited(limit?: string): Response {
  return Response.json({ code: 'TOO_MANY_REQUESTS', limit }, { status: 429, headers: { 'retry-after': '1' } });
}

function clientOf(respond: (request: Sent) => Response, options: Partial<ClientOptions> = {}): RaftdbClient {
  const transport = new FetchTransport((url) => {
    const request = { url: new URL(url), atMs: performance.now() };
    sent.push(request);
    return Promise.resolve(respond(request));
  });
  return new RaftdbClient({
    endpoints: '127.0.0.1,127.0.0.2,127.0.0.3',
    transport,
    runtime: scriptedRuntime(),
    ...options,
  });
}

/** A client that is over its rate for a minute. */
function limitedClient(body: unknown, options: Partial<ClientOptions> = {}): RaftdbClient {
  return clientOf(
    ({ atMs }) => (atMs < 60_000 ? limited('requests') : new Response(`${JSON.stringify(body)}\n`)),
    options,
  );
}

/** The result or the error of a call. */
function outcomeOf(call: Promise<unknown>): Promise<unknown> {
  return outcomeAfter(70_000, call);
}

beforeEach(() => {
  sent = [];
  useVirtualTime();
});

afterEach(() => {
  jest.useRealTimers();
});

test('a call over the rate obeys Retry-After at the same node, and then fails as not applied', async () => {
  expect(await outcomeOf(limitedClient({}).put('a', 1))).toMatchObject({
    code: 'TOO_MANY_REQUESTS',
    mayHaveHappened: false,
    details: { limit: 'requests', retryAfter: 1 },
  });
  expect(new Set(sent.map(({ url }) => url.host)).size).toBe(1);
  expect(sent.length).toBeGreaterThanOrEqual(12);
  expect(sent.length).toBeLessThanOrEqual(15);
});

test('waitWhenLimited outlasts the default timeout, but not that of a call', async () => {
  const client = limitedClient({ a: 1 }, { waitWhenLimited: true });
  const calls = Promise.allSettled([client.get('a'), client.get('a', { timeoutMs: 5000 })]);
  expect(await outcomeOf(calls)).toMatchObject([{ value: 1 }, { reason: { code: 'TOO_MANY_REQUESTS' } }]);
});

test('waitWhenLimited does not wait for a wrong token', async () => {
  const client = clientOf(() => limited(), { waitWhenLimited: true });
  expect(await outcomeOf(client.get('a'))).toMatchObject({ code: 'TOO_MANY_REQUESTS' });
});

test.each([false, true])('a 429 leaves an unknown outcome unknown (waitWhenLimited: %s)', async (waitWhenLimited) => {
  const unknown = Response.json({ code: 'OUTCOME_UNKNOWN' }, { status: 504 });
  const client = clientOf(() => (sent.length === 1 ? unknown : limited('requests')), { waitWhenLimited });
  expect(await outcomeOf(client.put('a', 1))).toMatchObject({ code: 'OUTCOME_UNKNOWN', mayHaveHappened: true });
});

test.each([500, 15_000])('a lock outlasts the limit with a timeout of %i ms', async (timeoutMs) => {
  expect(await outcomeOf(limitedClient(grant, { timeoutMs }).lock('a', () => 'done'))).toBe('done');
  expect(sent.length).toBeLessThanOrEqual(62);
});

test('an election outlasts the limit', async () => {
  const stop = new AbortController();
  const election = limitedClient(grant).elect('a', { signal: stop.signal }, () => {
    stop.abort();
  });
  expect(await outcomeOf(election)).toBeUndefined();
  expect(sent.length).toBeLessThanOrEqual(62);
});

test('a waiter without a slot tries every node, and stops at its waitMs', async () => {
  const client = clientOf(({ url }) =>
    url.searchParams.has('wait') ? limited('lock-waits') : Response.json({ code: 'LOCKED' }, { status: 409 }),
  );
  expect(await outcomeOf(client.lock('a', { waitMs: 3000 }, () => 'done'))).toMatchObject({ code: 'LOCKED' });
  expect(new Set(sent.map(({ url }) => url.host)).size).toBe(3);
  expect(sent.at(-1)?.atMs).toBe(3000);
  expect(sent.length).toBeLessThanOrEqual(11);
});

test('a watch backs off although its timeout is shorter than Retry-After, and keeps its cursor', async () => {
  const client = limitedClient({ event: 'progress', revision: 9 }, { timeoutMs: 500 });
  const events = client.watch({ since: 7, progress: true });
  expect(await outcomeOf(events.next())).toMatchObject({ value: { revision: 9 } });
  expect(sent.at(-1)?.url.search).toBe('?since=7');
  expect(sent.length).toBeLessThanOrEqual(61);
  await events.return();
});

test('watches without a slot try every node, and take no other call with them', async () => {
  const client = clientOf(({ url }) => (url.pathname === '/watch' ? limited('watches') : Response.json({ a: 1 })));
  const stop = new AbortController();
  const watching = client.watch({ since: 7, signal: stop.signal }).next();
  for (let reads = 0; reads < 20; reads += 1) {
    await client.get('a');
    await jest.advanceTimersByTimeAsync(500);
  }
  stop.abort();
  await outcomeOf(watching);
  const hostsOf = (path: string): number =>
    new Set(sent.filter(({ url }) => url.pathname === path).map(({ url }) => url.host)).size;
  expect([hostsOf('/watch'), hostsOf('/key/a')]).toEqual([3, 1]);
});

test('a watch without a slot gets past a node that is down', async () => {
  const client = clientOf(({ url }) => {
    switch ([...new Set(sent.map((each) => each.url.host))].indexOf(url.host)) {
      case 0:
        return limited('watches');
      case 1:
        throw new TypeError('fetch failed');
      default:
        return new Response('{"event":"progress","revision":9}\n');
    }
  });
  const events = client.watch({ since: 7, progress: true });
  expect(await outcomeOf(events.next())).toMatchObject({ value: { revision: 9 } });
  await events.return();
});

test('a lock is kept while a node hangs and the others refuse watches', async () => {
  const lock = { ...grant, ttlMs: 1000 };
  const transport = new FetchTransport(async (url, { signal } = {}) => {
    const { hostname, pathname } = new URL(url);
    if (hostname === '127.0.0.3' && signal) {
      await once(signal, 'abort');
      throw signal.reason;
    }
    return pathname === '/watch' ? limited('watches') : Response.json(lock);
  });
  const client = new RaftdbClient({
    endpoints: '127.0.0.1,127.0.0.2,127.0.0.3',
    transport,
    runtime: scriptedRuntime(),
  });
  const stop = new AbortController();
  const locking = client.lock('a', async ({ signal }) => {
    const watches = Array.from({ length: 100 }, () => client.watch({ since: 7, signal: stop.signal }).next());
    void Promise.allSettled(watches);
    await new Promise((resolve) => setTimeout(resolve, 60_000));
    return signal.aborted ? 'lost' : 'kept';
  });
  expect(await outcomeOf(locking)).toBe('kept');
  stop.abort();
});
