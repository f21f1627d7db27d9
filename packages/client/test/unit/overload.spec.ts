import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { Random } from '../../../../src/shared/lib/random.js';
import type { RaftdbClient, RaftdbError } from '../../src/index.js';
import { laneSizes } from '../../src/requests/pools/lanes.js';
import { outcomeAfter, problem, scriptedClient, silence, useVirtualTime } from '../support/scripted-client.js';
import type { Sent } from '../support/scripted-client.js';
import { pause } from '../support/waiting.js';

beforeEach(useVirtualTime);

afterEach(() => {
  jest.useRealTimers();
});

/** Responds to a write after `ms`, which is more than the last second with which a call can leave a queue. */
async function slowly(request: Sent, ms = 2400): Promise<Response> {
  const { operations } = (request.path === '/batch' ? JSON.parse(request.body ?? '') : {}) as { operations?: object[] };
  if (operations?.length !== 0) {
    await Promise.race([pause(ms), silence(request)]);
  }
  const written = { status: 200, revision: 1 };
  return Response.json(operations ? { results: operations.map(() => written) } : { ...written, results: [] });
}

const put = (client: RaftdbClient, number: number) => client.put(`k${number}`, 1);
const txn = (client: RaftdbClient, number: number) =>
  client.txn({ then: [{ op: 'put', key: `k${number}`, value: 1 }] });

/** Makes `count` calls every `everyMs`, whatever has become of the earlier ones. */
async function offer(call: (number: number) => Promise<unknown>, { count = 1, everyMs = 100, seconds = 45 }) {
  const ends: { atMs: number; tookMs: number; error?: RaftdbError }[] = [];
  const startMs = performance.now();
  let number = 0;
  while (performance.now() - startMs < seconds * 1000) {
    const calledMs = performance.now();
    const end = (error?: RaftdbError) =>
      ends.push({ atMs: performance.now() - startMs, tookMs: performance.now() - calledMs, error });
    for (let left = count; left > 0; left -= 1) {
      call((number += 1)).then(() => end(), end);
    }
    await jest.advanceTimersByTimeAsync(everyMs);
  }
  await jest.advanceTimersByTimeAsync(16_000);
  expect(ends).toHaveLength(number);
  const third = (place: number) => ends.filter(({ atMs }) => Math.floor((3 * atMs) / (seconds * 1000)) === place);
  const completed = (some: typeof ends) => some.filter(({ error }) => error === undefined).length;
  return {
    ends,
    late: third(2),
    earlyCount: completed(third(0)),
    lateCount: completed(third(2)),
    unknownCount: ends.filter(({ error }) => error?.mayHaveHappened).length,
  };
}

describe('at four times what the cluster serves', () => {
  it.each([
    ['single puts', put, { batching: false }, { count: 16 }],
    ['transactions', txn, {}, { count: 16 }],
    ['batches', put, {}, { count: 3, everyMs: 37 }],
    ['calls with a short timeout', txn, { timeoutMs: 3000 }, { count: 16 }],
  ])('%s level off, and the surplus fails quickly and certainly', async (_name, write, options, load) => {
    const { client } = scriptedClient((request) => slowly(request, 'timeoutMs' in options ? 1200 : 2400), options);
    const { earlyCount, lateCount, unknownCount, late } = await offer((number) => write(client, number), load);
    expect(lateCount).toBeGreaterThan(0.8 * earlyCount);
    expect(unknownCount).toBe(0);
    const failed = late.filter(({ error }) => error !== undefined);
    expect(new Set(failed.map(({ error }) => error?.code))).toEqual(new Set(['OVERLOADED']));
    expect(Math.max(...failed.map(({ tookMs }) => tookMs))).toBeLessThan(2000);
  });

  it('writes to one key level off under a timeout of the program', async () => {
    const { client } = scriptedClient((request) => slowly(request), { timeoutMs: 15_000 });
    const { earlyCount, lateCount, late } = await offer(() => txn(client, 1), { everyMs: 600, seconds: 90 });
    expect(lateCount).toBeGreaterThan(0.8 * earlyCount);
    expect(late.filter(({ error }) => error?.mayHaveHappened)).toEqual([]);
  });

  it('a refused write is not sent again with too little time to finish', async () => {
    const random = new Random(1);
    const { client } = scriptedClient((request) =>
      random.fraction() < 0.9 ? problem(503, 'OVERLOADED') : slowly(request),
    );
    const { lateCount, unknownCount } = await offer((number) => txn(client, number), {});
    expect(lateCount).toBeGreaterThan(0);
    expect(unknownCount).toBe(0);
  });

  it('the backlog fails little by little, so that the program does not stall', async () => {
    const { client } = scriptedClient((request) => slowly(request));
    const { ends } = await offer((number) => txn(client, number), { count: 32, seconds: 25 });
    const counts = new Map<number, number>();
    for (const { atMs } of ends.filter(({ error }) => error?.code === 'OVERLOADED')) {
      counts.set(atMs, (counts.get(atMs) ?? 0) + 1);
    }
    expect(Math.max(...counts.values())).toBe(32 + 4 * laneSizes.calls);
  });

  it.each([
    ['OVERLOADED', (request: Sent) => slowly(request)],
    [undefined, () => problem(503, 'NO_LEADER')],
  ])('the cause of a timeout in the queue is %s', async (code, respond) => {
    const { client } = scriptedClient(respond);
    const { ends } = await offer((number) => txn(client, number), { count: 16, seconds: 15 });
    const timedOut = ends.filter(({ error }) => error?.message.includes('connections were busy'));
    expect(new Set(timedOut.map(({ error }) => (error?.cause as RaftdbError | undefined)?.code))).toEqual(
      new Set([code]),
    );
  });

  it('a later burst has its whole timeout again', async () => {
    const { client } = scriptedClient((request) => slowly(request));
    await offer((number) => txn(client, number), { count: 16, seconds: 25 });
    const burst = Array.from({ length: 5 * laneSizes.calls }, (_, number) => txn(client, number));
    expect(await outcomeAfter(15_000, Promise.all(burst))).toHaveLength(burst.length);
  });
});

describe('no call is taken for surplus', () => {
  it('after an outage in which others have timed out', async () => {
    const endMs = performance.now() + 20_000;
    const { client } = scriptedClient((request) =>
      request.atMs < endMs ? problem(503, 'NO_LEADER') : slowly(request, 200),
    );
    const { ends } = await offer((number) => txn(client, number), { count: 10, seconds: 25 });
    const errors = ends.flatMap(({ error, tookMs }) => (error === undefined ? [] : [{ code: error.code, tookMs }]));
    expect(errors.length).toBeGreaterThan(0);
    expect(errors.filter(({ code }) => code === 'OVERLOADED')).toEqual([]);
  });

  it('because one with a shorter timeout has timed out behind it', async () => {
    const { client } = scriptedClient((request) => slowly(request));
    const burst = Array.from({ length: 4 * laneSizes.calls }, (_, number) => txn(client, number));
    await jest.advanceTimersByTimeAsync(1);
    expect(await outcomeAfter(3000, client.get('a', { timeoutMs: 3500 }))).toMatchObject({ code: 'UNREACHABLE' });
    burst.push(txn(client, -1));
    expect(await outcomeAfter(12_000, Promise.all(burst))).toHaveLength(burst.length);
  });
});

describe('beside reads of a revision that never comes', () => {
  const far = 1e9;
  const store = (request: Sent) =>
    /revision=\d{9}/.test(request.path) ? silence(request) : pause(10).then(() => Response.json({ a: 1, revision: 5 }));
  const reads = {
    minRevision: (client: RaftdbClient, minRevision: number) => client.get('a', { minRevision }),
    revision: (client: RaftdbClient, revision: number) => client.get('a', { revision }),
    'a raw request': (client: RaftdbClient, revision: number) => client.request('GET', `/key/a?revision=${revision}`),
    'a raw batch': (client: RaftdbClient, revision: number) =>
      client.request('POST', `/batch?min-revision=${revision}`, { body: { operations: [] } }),
  };

  it.each(Object.entries(reads))('by %s, all other calls go on at full width', async (_name, read) => {
    const { client, sent } = scriptedClient(store);
    void Promise.allSettled(Array.from({ length: 1000 }, (_, index) => read(client, far - index)));
    await jest.advanceTimersByTimeAsync(1);
    expect(sent).toHaveLength(2 * laneSizes.waitingReads);
    const near = Array.from({ length: laneSizes.waitingReads }, (_, index) => read(client, 1 + (index % 5)));
    const others = Promise.all([client.get('a'), client.put('a', 1), ...near]);
    expect(await outcomeAfter(11, others)).toHaveLength(near.length + 2);
    await client.close();
  });

  it('the connections are bounded, even if each read has a lower revision than those before', async () => {
    const { client, sent } = scriptedClient(store);
    for (let index = 0; index < 1000; index += 1) {
      await outcomeAfter(1, client.get('a', { revision: far - index }));
    }
    expect(sent).toHaveLength(4 * laneSizes.waitingReads);
    await client.close();
  });
});
