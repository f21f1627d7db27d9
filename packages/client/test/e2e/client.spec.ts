import { afterAll, afterEach, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { Deferred } from '../../../../src/shared/lib/deferred.js';
import { ProcessCluster, quickBootstrap } from '../../../../test/support/cluster/process-cluster.js';
import { hasCode, RaftdbClient } from '../../src/index.js';
import type { ClientOptions, HeldLock, Holder, WatchEvent } from '../../src/index.js';
import { systemRuntime } from '../../src/runtime.js';
import { shiftWallClock } from '../support/clock.js';
import { optionsThrough, startTestServer } from '../support/in-memory-server.js';

interface Server {
  readonly options: ClientOptions;
  readonly stop: () => Promise<void>;
}

/** Timers take ten times as long, because no option extends the three seconds that a release gets after an abort. */
const patient: Partial<ClientOptions> = {
  timeoutMs: 120_000,
  runtime: { ...systemRuntime, setTimer: (callback, ms) => systemRuntime.setTimer(callback, 10 * ms) },
};

async function threeNodes(): Promise<Server> {
  const cluster = await ProcessCluster.start(3, quickBootstrap);
  return { options: { endpoints: cluster.nodes.map(({ url }) => url) }, stop: () => cluster.destroy() };
}

async function inMemory(): Promise<Server> {
  const server = await startTestServer();
  return { options: server.options(), stop: () => server.stop() };
}

/** What the client promises, whatever answers it. */
describe.each([
  ['three nodes', threeNodes],
  ['the test server', inMemory],
])('the client of %s', (_name, start) => {
  let options: ClientOptions;
  let store: RaftdbClient;
  let stop: () => Promise<void>;

  beforeAll(async () => {
    const server = await start();
    options = { ...server.options, ...patient };
    stop = server.stop;
    store = new RaftdbClient(options);
  });

  afterEach(() => {
    jest.restoreAllMocks();
  });

  afterAll(async () => {
    await store.close();
    await stop();
  });

  it('writes, reads and deletes keys of every kind', async () => {
    for (const key of [
      'a',
      'a/b',
      '/a',
      'a//b',
      'a/../b',
      '.',
      '..',
      './x',
      'é ?#%+&',
      '\u{1f600}',
      '__proto__',
      'a/',
    ]) {
      const { revision } = await store.put(key, { key });
      expect(await store.get(key)).toEqual({ key });
      expect(await store.getItem(key)).toMatchObject({ key, modRevision: revision });
      expect(await store.delete(key)).toMatchObject({ deleted: 1 });
      expect(await store.get(key)).toBeUndefined();
    }
  });

  it.each(['a', '.'])('reads the key %j as of a revision', async (key) => {
    const { revision } = await store.put(key, 'old');
    await store.put(key, 'new', { timeoutMs: Infinity });
    expect([await store.get(key, { revision }), await store.get(key)]).toEqual(['old', 'new']);
  });

  it.each(['once', '..'])('writes the key %j under conditions', async (key) => {
    const failed = { code: 'CONDITION_FAILED', status: 412 };
    const { revision } = await store.put(key, 1, { ifMissing: true });
    await expect(store.put(key, 2, { ifMissing: true })).rejects.toMatchObject(failed);
    await expect(store.put(key, 2, { ifRevision: 0 })).rejects.toMatchObject(failed);
    await store.put(key, 2, { ifRevision: revision });
    await expect(store.delete(key, { ifRevision: revision })).rejects.toMatchObject(failed);
    expect(await store.get(key)).toBe(2);
    await store.delete(key);
    await store.put(key, 3, { ifRevision: 0 });
    expect(await store.get(key)).toBe(3);
  });

  it('lists pages of one revision, also while others write', async () => {
    const entries = Array.from(
      { length: 25 },
      (_, number) => [`list/${String(number).padStart(2, '0')}`, number] as const,
    );
    await store.putMany(new Map(entries));
    const found: unknown[] = [];
    for await (const { key, value } of store.list<number>('list/', { pageSize: 10 })) {
      found.push([key, value]);
      await store.put('list/99', 'later');
    }
    expect(found).toEqual(entries);
    expect(await store.count('list/')).toBe(26);
    expect(await store.deletePrefix('list/')).toMatchObject({ deleted: 26 });
  });

  it('runs transactions, and shows what a key was', async () => {
    await store.put('tx', 1);
    const answer = await store.txn({
      if: [{ key: 'tx', value: 1 }],
      then: [
        { op: 'put', key: 'tx', value: 2 },
        { op: 'get', key: 'tx' },
      ],
    });
    expect(answer).toMatchObject({
      succeeded: true,
      results: [{ revision: answer.revision }, { item: { value: 2 } }],
    });
    const changes: unknown[] = [];
    for await (const { value } of store.history('tx')) {
      changes.push(value);
    }
    expect(changes).toEqual([2, 1]);
    expect(await store.get('tx', { revision: answer.revision - 1 })).toBe(1);
  });

  it('follows changes, and keeps a copy of them', async () => {
    await store.put('watched/a', 1);
    const copy = await store.cached<number>('watched/');
    expect([...copy.entries()]).toEqual([['watched/a', 1]]);
    const ending = new AbortController();
    const events: WatchEvent[] = [];
    const changed = new Promise<void>((resolve) => {
      copy.onChange((keys) => {
        if (keys.includes('watched/b')) {
          resolve();
        }
      });
    });
    const since = copy.revision;
    await store.put('watched/b', 2);
    await store.delete('watched/a');
    for await (const event of store.watch({ prefixes: ['watched/'], since, signal: ending.signal })) {
      events.push(event);
      if (events.length === 2) {
        break;
      }
    }
    await changed;
    expect(events).toMatchObject([
      { type: 'change', changes: [{ type: 'put', key: 'watched/b', value: 2 }] },
      { type: 'change', changes: [{ type: 'delete', key: 'watched/a', reason: 'deleted' }] },
    ]);
    expect(copy.get('watched/b')).toBe(2);
    expect(copy.ageMs).toBeLessThan(15_000);
    copy.close();
  });

  it('gives a lock to one at a time, and refuses what others write under it', async () => {
    let inside = 0;
    const order: number[] = [];
    let former: HeldLock | null = null;
    await Promise.all(
      [1, 2, 3].map((number) =>
        store.lock('locks/one', { ttl: '1h' }, async (held) => {
          inside += 1;
          expect(inside).toBe(1);
          await held.put('under', number);
          order.push(held.fence);
          former = held;
          inside -= 1;
        }),
      ),
    );
    expect(order).toEqual([...order].sort((left, right) => left - right));
    await expect((former as HeldLock | null)?.put('under', 'late')).rejects.toMatchObject({ code: 'LOCK_LOST' });
    await store.lock('locks/one', { value: 'me' }, async () => {
      expect(await store.holder('locks/one')).toMatchObject({ value: 'me' });
      await expect(store.lock('locks/one', { waitMs: 0 }, () => 0)).rejects.toMatchObject({ code: 'LOCKED' });
    });
    expect(await store.holder('locks/one')).toBeNull();
  });

  it('elects a leader that others can follow', async () => {
    const ending = new AbortController();
    const seen: (Holder | null)[] = [];
    const began = new Deferred<null>();
    const leading = store.elect('locks/leader', { value: 'one', signal: ending.signal }, (held) => {
      began.resolve(null);
      return new Promise<void>((resolve) => {
        held.signal.addEventListener('abort', () => {
          resolve();
        });
      });
    });
    for await (const holder of store.followHolder('locks/leader')) {
      seen.push(holder);
      if (holder !== null) {
        break;
      }
    }
    // Others can hear of the leader before it does.
    await began.promise;
    ending.abort();
    await leading;
    expect(seen.at(-1)).toMatchObject({ name: 'locks/leader', value: 'one' });
    expect(await store.holder('locks/leader')).toBeNull();
  });

  it('lets keys go with a lease', async () => {
    const lease = await store.lease('1h');
    await store.put('service/a', 'up', { lease: lease.id });
    await lease.revoke();
    expect(await store.get('service/a')).toBeUndefined();
  });

  it('lets the work under a lock end in order when it should end', async () => {
    const ending = new AbortController();
    await store.lock('locks/order', { ttl: '1h', signal: ending.signal }, async (held) => {
      const ended = new Promise((resolve) => {
        held.signal.addEventListener('abort', resolve);
      });
      ending.abort();
      await ended;
      await held.put('order', 'done');
    });
    expect(await store.get('order')).toBe('done');
    expect(await store.holder('locks/order')).toBeNull();
  });

  it('notices that a lock was taken away', async () => {
    const taken = store.lock('locks/taken', { ttl: '1h' }, async (held) => {
      await store.deletePrefix('locks/taken/');
      // Makes the renewal due.
      shiftWallClock(30 * 60_000);
      await new Promise((resolve) => {
        held.signal.addEventListener('abort', resolve);
      });
    });
    await expect(taken).rejects.toMatchObject({ code: 'LOCK_LOST' });
  });

  it('reads and writes values by another JSON', async () => {
    const isLong = (value: unknown): value is string => typeof value === 'string' && value.startsWith('long:');
    const json = {
      parse: (text: string): unknown =>
        JSON.parse(text.replace(/\b\d{17,}\b/g, '"long:$&"'), (_, value: unknown) =>
          isLong(value) ? BigInt(value.slice(5)) : value,
        ),
      stringify: (value: unknown): string =>
        JSON.stringify(value, (_, part: unknown) => (typeof part === 'bigint' ? `long:${part}` : part)).replace(
          /"long:(\d+)"/g,
          '$1',
        ),
    };
    const exact = new RaftdbClient({ ...options, json });
    const id = 12345678901234567890n;
    await exact.put('long', id);
    await exact.putMany({ 'long/more': [id] });
    await exact.txn({ if: [{ key: 'long', value: id }], then: [{ op: 'put', key: 'long/checked', value: { id } }] });
    const copy = await exact.cached('long');
    expect(Object.fromEntries(copy.entries())).toEqual({ long: id, 'long/checked': { id }, 'long/more': [id] });
    expect(await exact.get('long')).toBe(id);
    await exact.close();
  });

  it('says what is wrong by a code', async () => {
    const error: unknown = await store.put('a', 1, { ttl: '30' }).catch((caught: unknown) => caught);
    expect(hasCode(error, 'INVALID_PARAMETER')).toBe(true);
    expect(error).toMatchObject({ status: 400, mayHaveHappened: false });
    await expect(store.get('a', { signal: AbortSignal.abort(new Error('enough')) })).rejects.toThrow('enough');
  });
});

it('lets tests put the clock of the test server forward', async () => {
  const server = await startTestServer();
  const store = new RaftdbClient(server.options());
  await store.put('short', 1, { ttl: '12h' });
  await store.put('long', 1, { ttl: '14h' });
  const isLost = new Promise<unknown>((resolve) => {
    void store
      .lock('l', { ttl: '1h' }, async (held) => {
        await server.skip(13 * 3_600_000);
        await held.put('under', 1);
      })
      .catch(resolve);
  });
  expect(await isLost).toMatchObject({ code: 'LOCK_LOST' });
  expect(await store.get('short')).toBeUndefined();
  expect(await store.get('long')).toBe(1);
  await store.close();
  await server.stop();
});

it.each(['lock', 'lease'])('has the whole time of a %s if the answer to the first request was lost', async (kind) => {
  const server = await startTestServer();
  let isLost = false;
  const options = optionsThrough(server, async ({ path }, send) => {
    const answer = await send();
    if (!isLost && path.startsWith(`/${kind}`)) {
      isLost = true;
      await answer.text();
      await server.skip(4 * 60_000);
      throw new Error('the connection has ended');
    }
    return answer;
  });
  // The node remembers the first request for as long as its timeout.
  const store = new RaftdbClient({ ...options, timeoutMs: 6 * 60_000 });
  const look = async (): Promise<readonly number[]> => {
    const { leases } = await store.request<{ leases: { remainingMs: number }[] }>('GET', '/lease');
    return leases.map(({ remainingMs }) => remainingMs);
  };
  const remaining = await (kind === 'lock' ? store.lock('l', { ttl: '6m' }, look) : store.lease('6m').then(look));
  expect(isLost).toBe(true);
  expect(remaining).toEqual([expect.any(Number)]);
  expect(remaining[0]).toBeGreaterThan(5 * 60_000);
  await store.close();
  await server.stop();
});
