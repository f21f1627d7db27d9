import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import type { HeldLease, RaftdbClient } from '../../src/index.js';
import { laneSizes } from '../../src/requests/pools/lanes.js';
import {
  openResponse,
  outcomeAfter,
  problem,
  scriptedClient,
  silence,
  useVirtualTime,
} from '../support/scripted-client.js';
import type { Sent } from '../support/scripted-client.js';
import { pause, untilAborted } from '../support/waiting.js';

const grant = { name: 'l', fence: 1, lease: '1', ttlMs: 10_000, waitedMs: 0 };
const synced = '{"event":"synced","revision":1}\n';
const isKeepAlive = ({ path }: Sent) => path.endsWith('/keepalive');
const holdForAMinute = (client: RaftdbClient) =>
  client.lock('l', ({ signal }) => pause(60_000, signal).then(() => 'kept'));

beforeEach(useVirtualTime);

afterEach(() => {
  jest.useRealTimers();
});

describe('slow responses', () => {
  it.each([
    { ttlMs: 10_000, keepAliveMs: 2700, readMs: 2700 },
    { ttlMs: 10_000, keepAliveMs: 6000, readMs: 0 },
    { ttlMs: 30_000, keepAliveMs: 17_000, readMs: 0 },
  ])('do not cost a lock: %j', async ({ ttlMs, keepAliveMs, readMs }) => {
    const { client } = scriptedClient(async (request) => {
      await pause(request.method === 'GET' ? readMs : Number(isKeepAlive(request)) * keepAliveMs, request.signal);
      return Response.json({ ...grant, ttlMs });
    });
    expect(await outcomeAfter(61_000, holdForAMinute(client))).toBe('kept');
  });

  it('extend a lease only from when their request was sent', async () => {
    const { client } = scriptedClient((request, number) =>
      number > 2 ? silence(request) : pause((number - 1) * 5000).then(() => Response.json(grant)),
    );
    const lease = (await outcomeAfter(9000, client.lease('10s'))) as HeldLease;
    expect(lease.remainingMs).toBeCloseTo(3333 + 9500 - 9000, -1);
  });

  it('leave connections for the renewals at another node', async () => {
    let unanswered = 0;
    const { client } = scriptedClient((request) =>
      isKeepAlive(request) && (unanswered += 1) <= laneSizes.renewals ? silence(request) : Response.json(grant),
    );
    const granted = Promise.all(Array.from({ length: laneSizes.renewals + 1 }, () => client.lease('10s')));
    const leases = (await outcomeAfter(10_000, granted)) as HeldLease[];
    expect(leases.filter(({ signal }) => signal.aborted)).toHaveLength(0);
  });

  it.each([0, 1500])(
    'let updates succeed at their usual rate in an overlong queue, with a function of %i ms',
    async (functionMs) => {
      const { client } = scriptedClient(
        ({ signal }) => pause(100, signal).then(() => Response.json({ modRevision: 1 })),
        { timeoutMs: 5000 },
      );
      const outcomes: unknown[] = [];
      for (let count = 0; count < 200; count += 1) {
        client
          .update('n', () => pause(functionMs).then(() => 1))
          .then(
            () => outcomes.push('done'),
            (error: unknown) => outcomes.push(error),
          );
        await jest.advanceTimersByTimeAsync((200 + functionMs) / 2);
      }
      expect(outcomes.filter((outcome) => outcome === 'done').length).toBeGreaterThan(90);
      expect(outcomes).not.toContainEqual(expect.objectContaining({ mayHaveHappened: true }));
    },
  );
});

describe('writes to one key over a slow link', () => {
  async function respond({ body = '', signal }: Sent): Promise<Response> {
    await pause(100, signal);
    return Response.json({
      results: ((await new Response(body).text()).match(/"op"/g) ?? []).map(() => ({ status: 200 })),
    });
  }

  const burst = (client: RaftdbClient, value: unknown, length = 400) =>
    Promise.all(Array.from({ length }, () => client.put('k', value)));
  const large = 'x'.repeat(5000);

  it.each<[string, (client: RaftdbClient, index: number) => Promise<unknown>]>([
    ['small values', (client, index) => client.put('k', index)],
    ['values of 5 kB', (client) => client.put('k', large)],
    ['values of 40 kB', (client) => client.put('k', large.repeat(8))],
    [
      'puts between aborted ones',
      (client) => {
        const controller = new AbortController();
        client.put('k', 0, { signal: controller.signal }).catch(() => undefined);
        controller.abort();
        return client.put('k', 1);
      },
    ],
    ['bytes', (client) => client.put('k', new Uint8Array(5000))],
    ['values with many objects', (client) => client.put('k', new Array(200).fill({ text: '"[' }))],
    ['puts and deletes', (client, index) => (index % 2 === 0 ? client.put('k', 1) : client.delete('k'))],
  ])('keep up with a steady stream of %s', async (_name, write) => {
    const { client } = scriptedClient(respond, { timeoutMs: 1000 });
    const writes = Array.from({ length: 200 }, (_, index) => pause(20 * index).then(() => write(client, index)));
    expect(await outcomeAfter(4300, Promise.all(writes))).toHaveLength(200);
  });

  it.each([
    ['during a burst', { kilobytes: 50, idleMs: 0 }, {}],
    ['between bursts', { kilobytes: 20, idleMs: 5000 }, {}],
    ['with a short attemptMs', { kilobytes: 200, idleMs: 5000 }, { attemptMs: 1000 }],
  ])('succeed if the link slows down %s', async (_name, { kilobytes, idleMs }, options) => {
    let bytesPerMs = Infinity;
    const { client } = scriptedClient(
      (request) => pause((request.body?.length ?? 0) / bytesPerMs, request.signal).then(() => respond(request)),
      options,
    );
    expect(await outcomeAfter(1500 + idleMs, burst(client, large))).toHaveLength(400);
    bytesPerMs = kilobytes;
    expect(await outcomeAfter(120_000, burst(client, large))).toHaveLength(400);
  });

  it.each([
    [300_000, 0],
    [200_000, 1],
  ])('adapt to a body limit of %i bytes after %i refusals', async (bytesMax, expected) => {
    let refusals = 0;
    const { client } = scriptedClient((request) => {
      const isTooLarge = Buffer.byteLength(request.body ?? '') > bytesMax;
      refusals += Number(isTooLarge);
      return isTooLarge ? new Response('too large', { status: 413 }) : respond(request);
    });
    expect(await outcomeAfter(15_000, burst(client, '€'.repeat(1700), 1000))).toHaveLength(1000);
    expect(refusals).toBe(expected);
  });

  it('cause one warning if they fall behind by a whole timeout', async () => {
    const warn = jest.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
    const { client } = scriptedClient(respond);
    const writes = Promise.all(Array.from({ length: 200 }, () => client.putMany({ k: 1 })));
    await jest.advanceTimersByTimeAsync(10_000);
    expect(warn).not.toHaveBeenCalled();
    await outcomeAfter(11_000, writes);
    expect(warn.mock.calls).toEqual([[expect.stringContaining('ordering'), 'RaftdbWarning']]);
    warn.mockRestore();
  });

  it.each([
    [{}, 21_000, 200],
    [{ timeoutMs: 14_950 }, 15_000, 140],
    [{ ordering: false }, 400, 200],
  ])('with %j, a burst that cannot be batched ends within %i ms, and %i succeed', async (options, ms, count) => {
    const { client } = scriptedClient(respond, options);
    const writes = Promise.allSettled(Array.from({ length: 200 }, () => client.putMany({ k: 1 })));
    const outcomes = (await outcomeAfter(ms, writes)) as Awaited<typeof writes>;
    expect(outcomes.filter(({ status }) => status === 'fulfilled')).toHaveLength(count);
  });

  it('count the wait towards their timeout, and report an unknown outcome', async () => {
    const { client } = scriptedClient((request, number) => (number === 1 ? respond(request) : silence(request)));
    const writes = Promise.all([client.put('k', 1), client.put('k', 2, { timeoutMs: 1000 })]);
    expect(await outcomeAfter(1001, writes)).toMatchObject({ code: 'UNREACHABLE', mayHaveHappened: true });
  });
});

describe('a token that is renewed late', () => {
  /** The first token expires after a second, which breaks the watches. */
  function lateBy(lateMs: number, options = {}) {
    const expiryMs = performance.now() + 1000;
    const expiry = new AbortController();
    setTimeout(() => {
      expiry.abort();
    }, 1000);
    const respond = (request: Sent): Response => {
      const isFirst = request.headers.authorization === 'Bearer first';
      if (isFirst && expiry.signal.aborted) {
        return problem(401, 'UNAUTHENTICATED');
      }
      const signal = isFirst ? expiry.signal : request.signal;
      return request.path.startsWith('/watch') ? openResponse({ ...request, signal }, synced) : Response.json(grant);
    };
    return scriptedClient(respond, {
      token: () => (performance.now() < expiryMs + lateMs ? 'first' : 'second'),
      ...options,
    });
  }

  async function watch(client: RaftdbClient): Promise<void> {
    for await (const event of client.watch({ initial: true })) {
      expect(event.type).toBe('present');
    }
  }

  const awaited: [string, (client: RaftdbClient) => Promise<unknown>][] = [
    ['a watch', watch],
    ['an election', (client) => client.elect('l', ({ signal }) => untilAborted(signal))],
  ];

  it.each(awaited)('does not end %s', async (_name, start) => {
    const { client } = lateBy(20_000);
    expect(await outcomeAfter(25_000, start(client))).toBe('pending');
    expect(client.backgroundStatus()).toMatchObject([{ state: 'active' }]);
  });

  it.each(awaited)('is awaited by %s for minutes, with few requests', async (_name, start) => {
    const { client, sent } = lateBy(300_000);
    expect(await outcomeAfter(290_000, start(client))).toBe('pending');
    expect(client.backgroundStatus()).toMatchObject([{ state: 'retrying', error: { code: 'UNAUTHENTICATED' } }]);
    expect(sent.length).toBeLessThan(100);
    await jest.advanceTimersByTimeAsync(25_000);
    expect(client.backgroundStatus()).toMatchObject([{ state: 'active' }]);
  });

  it.each(awaited)('is not awaited by %s with a fixed token', async (_name, start) => {
    const { client } = lateBy(0, { token: 'first' });
    expect(await outcomeAfter(10_000, start(client))).toMatchObject({ code: 'UNAUTHENTICATED' });
  });

  it('ends the wait for a lock if it never comes', async () => {
    const responses = [problem(409, 'LOCKED')];
    const { client } = scriptedClient(() => responses.shift() ?? problem(401, 'UNAUTHENTICATED'), { token: () => 't' });
    expect(await outcomeAfter(32_000, holdForAMinute(client))).toMatchObject({ code: 'UNAUTHENTICATED' });
  });

  it.each(awaited)('ends %s of raftctl if it never comes, after few requests', async (_name, start) => {
    const { client, sent } = lateBy(Infinity, { limitsTokenWait: true });
    expect(await outcomeAfter(45_000, start(client))).toMatchObject({ code: 'UNAUTHENTICATED' });
    expect(sent.length).toBeLessThan(50);
  });

  it.each(['cached', 'discover'] as const)('never ends %s()', async (method) => {
    const copy = await lateBy(300_000).client[method]('a/');
    await jest.advanceTimersByTimeAsync(290_000);
    expect(copy.status).toMatchObject({ state: 'retrying', error: { code: 'UNAUTHENTICATED' } });
    await jest.advanceTimersByTimeAsync(25_000);
    expect(copy.status.state).toBe('active');
  });

  it('costs a lock only when its time ends', async () => {
    expect(await outcomeAfter(61_000, holdForAMinute(lateBy(6000).client))).toBe('kept');
    expect(await outcomeAfter(9600, holdForAMinute(lateBy(Infinity).client))).toMatchObject({
      code: 'LOCK_LOST',
      message: expect.stringContaining('token'),
    });
  });

  it('does not end the wait for a lock', async () => {
    const responses = [problem(409, 'LOCKED'), problem(401, 'UNAUTHENTICATED'), problem(401, 'UNAUTHENTICATED')];
    const { client } = scriptedClient(() => responses.shift() ?? Response.json(grant), { token: () => 'token' });
    expect(
      await outcomeAfter(
        3000,
        client.lock('l', () => 'ran'),
      ),
    ).toBe('ran');
  });

  it('causes one renewal a second while the node throttles refused tokens', async () => {
    const throttled = { status: 429, headers: { 'retry-after': '10' } };
    const { client, sent } = scriptedClient((request) =>
      isKeepAlive(request) ? Response.json({ code: 'TOO_MANY_REQUESTS' }, throttled) : Response.json(grant),
    );
    await outcomeAfter(10_000, client.lease('10s'));
    expect(sent.filter(isKeepAlive)).toHaveLength(7);
  });

  it('is not awaited by work that has never been admitted', async () => {
    const { client } = lateBy(5000);
    await jest.advanceTimersByTimeAsync(1000);
    expect(await outcomeAfter(10, watch(client))).toMatchObject({ code: 'UNAUTHENTICATED' });
  });
});
