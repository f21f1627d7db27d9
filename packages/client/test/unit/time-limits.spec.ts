import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { batchOperationsMax } from '../../../../src/shared/protocol/batches.js';
import type { HeldLease } from '../../src/index.js';
import { waitersPerLockMax } from '../../src/requests/pools/named-pools.js';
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

const grant = { name: 'l', fence: 1, lease: '1', ttlMs: 30_000, waitedMs: 0 };
const progress = '{"event":"progress","revision":1}\n';
const backup = (): AsyncIterable<Uint8Array> => ReadableStream.from([new Uint8Array(8)]);

beforeEach(useVirtualTime);

afterEach(() => {
  jest.useRealTimers();
});

describe('the queue', () => {
  const many = 3 * laneSizes.calls;
  const slowKeys = (request: Sent): Promise<Response> | Response =>
    request.path.startsWith('/key') ? pause(4000).then(() => Response.json({ revision: 1 })) : Response.json(grant);

  it('sends calls in order, and fails those whose time is over as not sent', async () => {
    const { client, sent } = scriptedClient(slowKeys, { timeoutMs: 8500, batching: false });
    const writes = Promise.allSettled(Array.from({ length: many }, (_, index) => client.put(`k${index}`, 1)));
    const results = (await outcomeAfter(9000, writes)) as PromiseSettledResult<unknown>[];
    expect(sent.map(({ path }) => path)).toEqual(
      Array.from({ length: 2 * laneSizes.calls }, (_, index) => `/key/k${index}`),
    );
    expect(results.filter(({ status }) => status === 'fulfilled')).toHaveLength(sent.length);
    expect(results.at(-1)).toMatchObject({
      reason: { code: 'UNREACHABLE', mayHaveHappened: false, message: expect.stringMatching(/timeoutMs/) },
    });
  });

  it('drops a call whose signal aborts, and gives its turn to the next', async () => {
    const { client, sent } = scriptedClient(slowKeys, { batching: false });
    const stop = new AbortController();
    const writes = Array.from({ length: laneSizes.calls + 3 }, (_, index) =>
      client.put(`k${index}`, 1, index === laneSizes.calls + 1 ? { signal: stop.signal } : {}).catch(String),
    );
    stop.abort(new Error('enough'));
    const results = (await outcomeAfter(9000, Promise.all(writes))) as unknown[];
    expect(results.slice(-3)).toEqual([{ revision: 1 }, 'Error: enough', { revision: 1 }]);
    expect(sent).toHaveLength(laneSizes.calls + 2);
  });

  it('sends batches in order, and fails the calls of those whose time is over as not sent', async () => {
    const batches: string[][] = [];
    const slowBatches = async (request: Sent): Promise<Response> => {
      if (request.path !== '/batch') {
        return slowKeys(request);
      }
      const { operations } = JSON.parse(request.body ?? '') as { operations: { key: string }[] };
      if (operations.length > 0) {
        batches.push(operations.map(({ key }) => key));
        await pause(4000);
      }
      return Response.json({ results: operations.map(() => ({ status: 200, revision: 1 })) });
    };
    const { client } = scriptedClient(slowBatches, { timeoutMs: 8500 });
    const keys = Array.from({ length: 3 * laneSizes.writeBatches * batchOperationsMax }, (_, index) => `k${index}`);
    const writes = Promise.allSettled(keys.map((key) => client.put(key, 1)));
    const results = (await outcomeAfter(9000, writes)) as PromiseSettledResult<unknown>[];
    const sentCount = 1 + 2 * laneSizes.writeBatches * batchOperationsMax;
    expect(batches.flat()).toEqual(keys.slice(1, sentCount));
    expect(results.filter(({ status }) => status === 'fulfilled')).toHaveLength(sentCount);
    expect(results.at(-1)).toMatchObject({
      reason: { code: 'UNREACHABLE', mayHaveHappened: false, message: expect.stringMatching(/timeoutMs/) },
    });
  });

  it('does not hold up locks, releases, watches or health checks', async () => {
    const { client } = scriptedClient((request) =>
      request.path === '/watch?since=0' ? openResponse(request, progress) : slowKeys(request),
    );
    void Promise.allSettled(Array.from({ length: many }, () => client.get('a')));
    const others = [client.lock('l', () => 'ran'), client.watch({ since: 0, progress: true }).next(), client.ready()];
    expect(await outcomeAfter(1, Promise.all(others))).toMatchObject(['ran', { done: false }, undefined]);
    await client.close();
  });

  it('does not hold a write behind the reads that wait for it', async () => {
    const { client } = scriptedClient((request) =>
      request.method === 'GET' ? silence(request) : Response.json({ revision: 2 }),
    );
    const reads = [() => client.get('a', { minRevision: 2 }), () => client.request('GET', '/watch?wait=5s')];
    void Promise.allSettled(reads.flatMap((read) => Array.from({ length: laneSizes.calls }, read)));
    expect(await outcomeAfter(1, client.put('a', 1))).toEqual({ revision: 2 });
    await client.close();
  });

  it('limits the connections of raw batches that wait for a revision', async () => {
    const { client, sent } = scriptedClient(silence);
    const batch = () => client.request('POST', '/batch?min-revision=2', { body: { operations: [] } });
    await outcomeAfter(1, Promise.allSettled(Array.from({ length: many }, batch)));
    expect(sent).toHaveLength(laneSizes.waitingReads);
    await client.close();
  });

  it('does not count the wait behind calls whose time requests are rate-limited', async () => {
    const { client } = scriptedClient(
      ({ atMs }) =>
        atMs < 40_000 ? problem(429, 'TOO_MANY_REQUESTS', { limit: 'requests', retryAfter: 4 }) : Response.json({}),
      { waitWhenLimited: true, timeoutMs: 8000, endpoints: ['127.0.0.1', '127.0.0.2', '127.0.0.3'] },
    );
    const operations = [{ op: 'put', key: 'a', value: 'x'.repeat(20_000) }];
    const batch = () => client.request('POST', '/batch?min-revision=2', { body: { operations } });
    const results = await outcomeAfter(45_000, Promise.all(Array.from({ length: many }, batch)));
    expect(results).toHaveLength(many);
  });

  it('does not count the wait behind rate-limited calls with waitWhenLimited', async () => {
    const { client } = scriptedClient(
      ({ atMs }) =>
        atMs < 40_000
          ? problem(429, 'TOO_MANY_REQUESTS', { limit: 'requests', retryAfter: 4 })
          : Response.json({ a: 1 }),
      { waitWhenLimited: true },
    );
    const reads = Promise.all(Array.from({ length: many }, () => client.get('a')));
    expect(await outcomeAfter(45_000, reads)).toEqual(Array<number>(many).fill(1));
  });
});

describe('many leases and locks', () => {
  /** A store that takes `ms` for each keepalive and release. Its locks have a ttl of 5 s, and its leases one of a minute. */
  const slowStore =
    (ms: number) =>
    async ({ method, path }: Sent): Promise<Response> => {
      await pause(method === 'DELETE' || path.endsWith('/keepalive') ? ms : 0);
      return Response.json({ ...grant, ttlMs: path === '/lease' ? 60_000 : 5000 });
    };
  const count = 8 * laneSizes.renewals;

  it('keeps a short lock beside bursts of renewals and revocations, and releases all leases at close()', async () => {
    const { client, sent } = scriptedClient(slowStore(700));
    const leases = (await outcomeAfter(
      1000,
      Promise.all(Array.from({ length: count }, () => client.lease('1m'))),
    )) as HeldLease[];
    const locked = client.lock('l', async () => {
      await pause(30_000);
      await Promise.all(leases.slice(count / 2).map((lease) => lease.revoke()));
      return 'kept';
    });
    expect(await outcomeAfter(40_000, locked)).toBe('kept');
    expect(await outcomeAfter(10_000, client.close())).toBeUndefined();
    expect(sent.filter(({ method, path }) => method === 'DELETE' && path.startsWith('/lease'))).toHaveLength(count);
  });

  it('fails no lock and no election of a burst that takes longer than the timeout', async () => {
    const { client } = scriptedClient(
      ({ method }) => pause(method === 'POST' ? 1000 : 0).then(() => Response.json(grant)),
      { timeoutMs: 3000 },
    );
    const locks = Array.from({ length: 6 * laneSizes.locks }, (_, index) => client.lock(`l${index}`, () => 'ran'));
    const election = client.elect('leader', () => Promise.reject(new Error('elected'))).catch(String);
    expect(await outcomeAfter(8000, Promise.all([...locks, election]))).toEqual([
      ...locks.map(() => 'ran'),
      'Error: elected',
    ]);
  });

  it('confirms a release over a slow link', async () => {
    const { client } = scriptedClient(slowStore(2000));
    expect(
      await outcomeAfter(
        2100,
        client.lease('1m').then((lease) => lease.revoke()),
      ),
    ).toBeUndefined();
  });

  it('bounds the waiters of one lock, and delays neither their waitMs nor other locks', async () => {
    const { client, sent } = scriptedClient((request) => {
      if (request.path.startsWith('/lock/busy?')) {
        return silence(request);
      }
      return request.path.includes('?') ? Response.json(grant) : problem(409, 'LOCKED');
    });
    void Promise.allSettled(Array.from({ length: 2 * waitersPerLockMax }, () => client.lock('busy', () => 'ran')));
    await jest.advanceTimersByTimeAsync(100);
    const others = Promise.allSettled([
      client.lock('busy', { waitMs: 500 }, () => 'ran'),
      client.lock('l', () => 'ran'),
    ]);
    expect(await outcomeAfter(510, others)).toMatchObject([{ reason: { code: 'LOCKED' } }, { value: 'ran' }]);
    expect(sent.filter(({ path }) => path.startsWith('/lock/busy?'))).toHaveLength(waitersPerLockMax);
    await outcomeAfter(5000, client.close());
  });
});

describe('transfers', () => {
  it('fails a backup whose node falls silent, but not one whose reader is slow', async () => {
    const { client } = scriptedClient((request) => openResponse(request, 'piece'));
    const pieces = (await client.backup({ timeoutMs: 3000 })).bytes[Symbol.asyncIterator]();
    await pieces.next();
    await jest.advanceTimersByTimeAsync(60_000);
    const next = pieces.next();
    expect(await outcomeAfter(2900, next)).toBe('pending');
    expect(await outcomeAfter(200, next)).toMatchObject({
      code: 'UNREACHABLE',
      message: expect.stringMatching(/silent/),
    });
  });

  it('reads a piece that waits in the socket when a paused process runs its overdue timers', async () => {
    let controller: ReadableStreamDefaultController<Uint8Array> | undefined;
    const { client } = scriptedClient(
      () => new Response(new ReadableStream({ start: (given) => void (controller = given) })),
    );
    const next = (await client.backup({ timeoutMs: 3000 })).bytes[Symbol.asyncIterator]().next();
    await jest.advanceTimersByTimeAsync(3000);
    controller?.enqueue(new Uint8Array(1));
    expect(await outcomeAfter(1, next)).toMatchObject({ done: false });
  });

  it('fails metrics that stop halfway', async () => {
    const { client } = scriptedClient((request) => openResponse(request, '# HELP'));
    expect(await outcomeAfter(16_000, client.metrics())).toMatchObject({ code: 'UNREACHABLE' });
  });

  /** The requests for the log time are neither scripted nor counted. */
  function restoringClient(respond: Parameters<typeof scriptedClient>[0]) {
    const sent: Sent[] = [];
    const { client } = scriptedClient((request) =>
      request.headers['raftdb-expiry'] === '0'
        ? problem(409, 'EXPIRY_REJECTED', { logTimeMs: 0, scope: 'c', retentionMs: 600_000 })
        : respond(request, sent.push(request)),
    );
    return { client, sent };
  }

  it('sends a restore again after a node that is silent also to a probe', async () => {
    const { client, sent } = restoringClient((request, number) =>
      number <= 2 ? silence(request) : Response.json({ keys: 1 }),
    );
    expect(await outcomeAfter(10_000, client.restore(backup))).toEqual({ keys: 1 });
    expect(sent.map(({ path }) => path)).toEqual(['/restore', '/livez', '/restore']);
  });

  it('waits for a busy node beyond the timeout, and sends the restore again if it breaks then', async () => {
    let restores = 0;
    const { client } = restoringClient(async ({ path }) => {
      if (path === '/restore' && (restores += 1) === 1) {
        await pause(240_000);
        throw new Error('the connection was reset');
      }
      return Response.json({ keys: 1 });
    });
    expect([await outcomeAfter(250_000, client.restore(backup)), restores]).toEqual([{ keys: 1 }, 2]);
  });

  it('reports an error of the source at once, as one that changed nothing', async () => {
    const cause = new Error('the file is missing');
    const open = jest.fn((): never => {
      throw cause;
    });
    const { client } = restoringClient(() => Response.json({}));
    expect(await outcomeAfter(20_000, client.restore(open))).toMatchObject({ cause, mayHaveHappened: false });
    expect(open).toHaveBeenCalledTimes(1);
  });

  it('does not complete a second upload after the record of the first may have expired', async () => {
    let uploads = 0;
    async function* slowerEachTime(): AsyncGenerator<Uint8Array> {
      uploads += 1;
      for (let seconds = 0; seconds < (uploads === 1 ? 1 : 600); seconds += 1) {
        yield new Uint8Array(1);
        await pause(1000);
      }
    }
    const { client, sent } = restoringClient(({ path }) => new Response('', { status: path === '/livez' ? 200 : 502 }));
    expect(await outcomeAfter(700_000, client.restore(slowerEachTime))).toMatchObject({ mayHaveHappened: true });
    expect([uploads, sent.filter(({ path }) => path === '/restore').length]).toEqual([2, 1]);
  });
});

describe('close()', () => {
  it('leaves no timer of a watch that nobody reads', async () => {
    const { client, sent } = scriptedClient((request) => openResponse(request, progress));
    await client.watch({ progress: true }).next();
    await client.close();
    expect([jest.getTimerCount(), sent.map(({ signal }) => signal.aborted)]).toEqual([0, [true]]);
  });

  it('gives up releases after three seconds of an outage', async () => {
    const { client } = scriptedClient((request) =>
      request.method === 'DELETE' ? silence(request) : Response.json(grant),
    );
    const lease = await client.lease('30s');
    const locked = client.lock('l', ({ signal }) => untilAborted(signal));
    await outcomeAfter(1, locked);
    const closed = client.close();
    // A program that registers again after a loss must not do so at its shutdown.
    expect([lease.ended.aborted, lease.signal.aborted]).toEqual([true, false]);
    expect([await outcomeAfter(2900, closed), await outcomeAfter(200, closed)]).toEqual(['pending', undefined]);
    expect(jest.getTimerCount()).toBe(0);
  });
});
