import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { outcomeAfter, problem, silence, useVirtualTime } from '../support/scripted-client.js';
import { after, clientOf, degraded, frozenA, isProbe, slowWrites, written } from '../support/scripted-cluster.js';
import type { Request, Respond } from '../support/scripted-cluster.js';

beforeEach(useVirtualTime);
afterEach(() => {
  jest.useRealTimers();
});

describe('at a silent node', () => {
  it('repeats a write within a second at the node that responds, and stays there', async () => {
    const { client, requests, to, closeIdle } = clientOf(frozenA);
    expect(await outcomeAfter(1000, client.put('k', 1))).toEqual(written);
    await outcomeAfter(1, client.put('next', 1));
    expect(requests()).toEqual(['a/key/k', 'a/probe', 'b/probe', 'b/key/k', 'b/key/next']);
    expect(new Set(to('/key/k').map(({ headers }) => headers['idempotency-key'])).size).toBe(1);
    expect(closeIdle).toHaveLastReturnedWith('a');
    expect(jest.getTimerCount()).toBe(0);
  });

  it('moves all calls after one search, past a second failed node', async () => {
    const { client, to } = clientOf((request) => (request.node === 'b' ? problem(503, 'NO_LEADER') : frozenA(request)));
    const calls = Array.from({ length: 20 }, (_, n) => after(n * 50, {}).then(() => client.put(`k${n}`, 1)));
    expect(await outcomeAfter(1400, Promise.all(calls))).toEqual(Array(20).fill(written));
    expect(to('/probe').map(({ node }) => node)).toEqual(['a', 'b', 'c']);
    expect(to('/key').filter(({ node }) => node === 'b')).toEqual([]);
  });

  it.each([
    [1, 650],
    [2, 900],
    [5, 2900],
  ])('keeps trying a load balancer that gives %d requests to the failed node', async (lost, ms) => {
    let count = 0;
    const respond: Respond = (request) => ((count += 1) <= lost ? silence(request) : degraded(request));
    const { client, to } = clientOf(respond, { endpoints: '127.0.0.1' });
    expect(await outcomeAfter(ms, client.put('k', 1))).toEqual(written);
    expect(to('/key')).toHaveLength(2);
  });

  it('waits six seconds only once if a load balancer cannot reach a node that its peers can', async () => {
    let count = 0;
    const respond: Respond = (request) =>
      isProbe(request) ? Response.json({ degraded: false }) : (count += 1) <= 3 ? silence(request) : degraded(request);
    const { client, to } = clientOf(respond, { endpoints: 'a' });
    expect(await outcomeAfter(10_000, client.put('k', 1))).toEqual(written);
    expect(to('/key').map(({ atMs }) => Math.floor(atMs / 1000))).toEqual([0, 6, 6, 7]);
  });

  it('reports an unknown outcome if the retry of an abandoned write is refused', async () => {
    const { client } = clientOf((request) =>
      request.node === 'b' && !isProbe(request) ? problem(403, 'FORBIDDEN') : frozenA(request),
    );
    expect(await outcomeAfter(1000, client.put('k', 1))).toMatchObject({ mayHaveHappened: true });
  });

  it.each([
    ['POST', '/token'],
    ['DELETE', '/cluster/members/n2'],
    ['GET', '/watch?wait=5s'],
  ] as const)('does not abandon %s %s, even when other calls move', async (method, path) => {
    const { client, to } = clientOf(frozenA);
    const call = client.request(method, path);
    expect(await outcomeAfter(1000, client.put('k', 1))).toEqual(written);
    expect(await outcomeAfter(4000, call)).toBe('pending');
    expect(to(path)).toHaveLength(1);
  });

  it.each([
    [404, 'NOT_FOUND'],
    [503, 'UPGRADE_PENDING'],
  ])('waits six seconds if the probe gets %d %s', async (status, code) => {
    const { client, to } = clientOf((request) =>
      request.node === 'b' && isProbe(request) ? problem(status, code) : frozenA(request),
    );
    expect(await outcomeAfter(6100, client.put('k', 1))).toEqual(written);
    expect(to('/key').map(({ atMs }) => atMs)).toEqual([0, 6000]);
  });

  it('waits for an explicit attemptMs', async () => {
    const { client, to } = clientOf(frozenA, { attemptMs: 3000 });
    await outcomeAfter(3100, client.put('k', 1));
    expect(to('/').map(({ atMs }) => atMs)).toEqual([0, 3000]);
  });

  it('sends few probes while no node responds, and none after its calls', async () => {
    const { client, to } = clientOf(silence, { endpoints: '127.0.0.1,127.0.0.2,127.0.0.3' });
    await outcomeAfter(60_000, Promise.allSettled(Array.from({ length: 50 }, (_, n) => client.put(`k${n}`, 1))));
    expect(to('/probe').length).toBeLessThan(25);
    expect(to('/probe').at(-1)?.atMs).toBeLessThan(15_000);
    expect(jest.getTimerCount()).toBe(0);
  });

  it('leaves only two probes silent if its transport may start a DNS lookup for each', async () => {
    const { client, to } = clientOf(silence);
    await outcomeAfter(15_000, client.put('k', 1));
    expect(to('/probe')).toHaveLength(2);
    await outcomeAfter(15_000, client.put('k', 1));
    expect(to('/probe')).toHaveLength(4);
  });

  it('pauses the probes of such a transport after one has taken as long as a slow lookup', async () => {
    const { client, to } = clientOf((request) => after(5000, isProbe(request) ? { degraded: false } : written));
    await outcomeAfter(6000, client.put('k', 1));
    expect(await outcomeAfter(5000, client.put('k', 1))).toEqual(written);
    expect(to('/probe')).toHaveLength(2);
  });

  it('fails over as quickly after many calls have waited for an election', async () => {
    const { client } = clientOf((request) =>
      request.atMs < 2000 ? after(2000 - request.atMs, { degraded: true }) : frozenA(request),
    );
    await outcomeAfter(2000, Promise.all(Array.from({ length: 20 }, (_, n) => client.put(`k${n}`, 1))));
    expect(await outcomeAfter(1000, client.put('k', 1))).toEqual(written);
  });

  it('does not hold concurrent calls back for a lost request that asks about batches', async () => {
    const { client } = clientOf(frozenA, { batching: true });
    const calls = ['x', 'y', 'z'].map((key) => client.put(key, 1));
    expect(await outcomeAfter(1000, Promise.all(calls))).toEqual([written, written, written]);
  });

  it('searches for a free slot beyond it', async () => {
    const { client, to } = clientOf((request) => {
      if (request.node === 'a') {
        return problem(429, 'TOO_MANY_REQUESTS', { limit: 'watches' });
      }
      return request.node === 'b' ? silence(request) : degraded(request);
    });
    expect(await outcomeAfter(5000, client.put('k', 1))).toEqual(written);
    expect(to('/key').map(({ node }) => node)).toEqual(['a', 'b', 'c']);
  });

  it('names the cause when it loses a lease because it reaches no node', async () => {
    const failure = new TypeError('fetch failed', { cause: { code: 'ENOTFOUND' } });
    const { client } = clientOf(({ path }) =>
      path === '/lease' ? Response.json({ lease: 'l', ttlMs: 9000 }) : Promise.reject(failure),
    );
    const lease = await outcomeAfter(9000, client.lease('9s'));
    expect(lease).toHaveProperty('signal.reason.message', expect.stringMatching(/not renewed in time.*DNS lookup/));
  });

  it('renews a lease elsewhere', async () => {
    const { client, to } = clientOf((request) =>
      request.path === '/lease' ? Response.json({ lease: 'l', ttlMs: 9000 }) : frozenA(request),
    );
    await outcomeAfter(4000, client.lease('9s'));
    expect(to('/lease/').map(({ node }) => node)).toEqual(['a', 'b']);
  });

  it.each([0, 1, 2])('keeps a lock behind a proxy that loses every third request, in phase %d', async (phase) => {
    let count = 0;
    const lock = { name: 'job', fence: 1, lease: 'l', ttlMs: 10_000, waitedMs: 0 };
    const respond: Respond = (request) =>
      (count += 1) % 3 === phase ? silence(request) : Response.json(isProbe(request) ? { degraded: true } : lock);
    const { client } = clientOf(respond, { endpoints: 'a' });
    const work = client.lock('job', {}, () => after(60_000, {}).then(() => 'kept'));
    expect(await outcomeAfter(65_000, work)).toBe('kept');
  });

  it.each([200, 700])('moves although the program aborts each call after %d ms', async (ms) => {
    const { client } = clientOf(frozenA);
    let outcome;
    while (performance.now() <= 1400) {
      const deadline = new AbortController();
      setTimeout(deadline.abort.bind(deadline), ms);
      outcome = await outcomeAfter(ms, client.put('k', 1, { signal: deadline.signal }));
    }
    expect(outcome).toEqual(written);
  });
});

describe('in a slow cluster', () => {
  it.each([
    ['a', false],
    ['a,b,c', false],
    ['a,b,c', true],
  ])('abandons nothing at %s with degraded %s, and soon stops probing', async (endpoints, isDegraded) => {
    const { client, to } = clientOf(slowWrites(2000, { degraded: isDegraded }), { endpoints });
    for (let count = 0; count < 20; count += 1) {
      expect(await outcomeAfter(2000, client.put('k', 1))).toEqual(written);
    }
    expect(to('/key')).toHaveLength(20);
    expect(to('/probe').at(-1)?.atMs).toBeLessThan(4000);
  });

  it('sends ten probes and then two a second, however many calls are overdue', async () => {
    const { client, to } = clientOf(slowWrites(5500, { degraded: false }));
    const calls = Array.from({ length: 90 }, (_, n) => after(n * 50, {}).then(() => client.put(`k${n}`, 1)));
    await outcomeAfter(5600, Promise.all(calls));
    expect(to('/probe').filter(({ atMs }) => atMs < 4750)).toHaveLength(10 + 2 * 4);
  });

  it('stays at a node that is busier than the others, and keeps the connection of its probe', async () => {
    const { client, to } = clientOf((request) =>
      isProbe(request) ? after(request.node === 'a' ? 2000 : 0, { degraded: false }) : after(2000, written),
    );
    expect(await outcomeAfter(2000, client.put('k', 1))).toEqual(written);
    expect(to('/key')).toHaveLength(1);
    expect(to('/probe')[0]?.signal.aborted).toBe(false);
  });

  it.each([false, true])('keeps a lease whose renewals take half of its TTL, with degraded %s', async (isDegraded) => {
    const slow = slowWrites(5000, { degraded: isDegraded });
    const { client, to } = clientOf(
      (request) => (request.path === '/lease' ? Response.json({ lease: 'l', ttlMs: 10_000 }) : slow(request)),
      { endpoints: 'a' },
    );
    const lease = await outcomeAfter(5500, client.lease('10s'));
    expect(to('/lease/').filter(({ signal }) => !signal.aborted)).toHaveLength(2);
    await jest.advanceTimersByTimeAsync(30_000);
    expect(lease).toHaveProperty('signal.aborted', false);
  });

  it.each<[string, Respond]>([
    ['refuses them too', () => problem(503, 'OVERLOADED')],
    ['falls silent', silence],
  ])('keeps renewals at an overloaded node that other calls have left, until it %s', async (_how, fail) => {
    const { client, to } = clientOf((request) => {
      if (request.node === 'a' && request.atMs > 5000) {
        return fail(request);
      }
      const isRefused = request.node !== 'c' && request.method === 'PUT';
      return isRefused ? problem(503, 'OVERLOADED') : Response.json({ lease: 'l', ttlMs: 9000, degraded: true });
    });
    await outcomeAfter(1, client.lease('9s'));
    await outcomeAfter(1000, client.put('k', 1));
    await outcomeAfter(9500, client.put('next', 1));
    expect(to('/key').map(({ node }) => node)).toEqual(['a', 'b', 'c', 'c']);
    expect(to('/lease/').map(({ node }) => node)).toEqual(['a', 'a', 'c', 'c']);
  });

  it('stays at a node that learns of the new leader a moment after another', async () => {
    const { client, to } = clientOf((request) =>
      isProbe(request)
        ? after((request.node === 'a' ? 1550 : 1500) - request.atMs, { degraded: true })
        : after(1900, written),
    );
    expect(await outcomeAfter(1900, client.put('k', 1))).toEqual(written);
    expect(to('/key')).toHaveLength(1);
  });
});

describe('a lock wait', () => {
  function waiter(respond: Respond, endpoints: string) {
    const { client, to } = clientOf(
      (request) => {
        if (request.method === 'GET') {
          return respond(request);
        }
        return request.path.includes('wait=') ? silence(request) : problem(409, 'LOCKED', { holder: { fence: 7 } });
      },
      { endpoints },
    );
    void client.lock('job', {}, () => 1);
    return () => to('/lock/job?').map(({ node, path }) => `${node} ${/wait=(\d+)\d{3}ms/.exec(path)?.[1] ?? 0}s`);
  }

  it('continues at another node if its own has failed', async () => {
    const waits = waiter(frozenA, 'a,b');
    await jest.advanceTimersByTimeAsync(19_000);
    expect(waits()).toEqual(['a 20s', 'b 14s']);
  });

  it.each([
    { holder: null, degraded: false, waits: ['a 20s', 'a 0s', 'a 0s'] },
    { holder: { fence: 8 }, degraded: true, waits: ['a 20s', 'a 0s', 'a 0s'] },
    { holder: { fence: 8 }, degraded: false, waits: ['a 20s'] },
    { holder: { fence: 7 }, degraded: true, waits: ['a 20s'] },
  ])('behind one address makes $waits if the holder becomes $holder and degraded is $degraded', async (row) => {
    const waits = waiter((request) => {
      const body = isProbe(request) ? { degraded: row.degraded } : request.atMs < 12_000 ? { fence: 7 } : row.holder;
      return body === null ? problem(404, 'NOT_LOCKED') : Response.json(body);
    }, 'a');
    await jest.advanceTimersByTimeAsync(16_000);
    expect(waits()).toEqual(row.waits);
  });
});

describe('a watch', () => {
  const heartbeats = { 'raftdb-heartbeat-ms': '1000' };

  /** One piece a second, and then silence. */
  function stream({ signal }: Request, pieces: readonly string[]) {
    return new ReadableStream({
      start(controller) {
        for (const [second, piece] of pieces.entries()) {
          setTimeout(controller.enqueue.bind(controller), second * 1000, new TextEncoder().encode(piece));
        }
        signal.addEventListener('abort', controller.error.bind(controller));
      },
    });
  }

  it.each([
    ['five missed heartbeats', heartbeats, Array<string>(11).fill('\n'), 15],
    ['five seconds without any part of a line', heartbeats, Array<string>(11).fill(' '), 15],
    ['40 seconds of silence without heartbeats', {}, [], 40],
    ['its node has ended it', heartbeats, ['{"event":"end","revision":1,"reason":"TIMEOUT"}\n'], 0],
  ])('continues at the next node after %s', async (...[, headers, pieces, seconds]) => {
    const { client, to } = clientOf((request) => {
      const body = request.node === 'a' && seconds === 0 ? pieces.join('') : stream(request, pieces);
      return new Response(body, { headers });
    });
    await outcomeAfter(seconds * 1000 + 500, client.watch().next());
    expect(to('/watch').map(({ node, atMs }) => `${node} ${Math.floor(atMs / 1000)}`)).toEqual(['a 0', `b ${seconds}`]);
    expect(to('/watch')[0]?.headers.accept).toBe('application/x-ndjson; heartbeat=true');
  });
});
