import { beforeEach, expect, it } from '@jest/globals';
import { Deferred } from '../../../../src/shared/lib/deferred.js';
import { until } from '../../../../test/support/eventually.js';
import type { HeldLock, RaftdbClient, SemaphoreOptions } from '../../src/index.js';
import { connect } from '../support/clients.js';
import { optionsThrough, optionsWithOutage } from '../support/in-memory-server.js';
import { server, store, useTestStore } from '../support/test-store.js';
import { pause, untilAborted } from '../support/waiting.js';

const name = 'locks/partner';
const folder = `${name}/tickets/`;

let started: string[];

useTestStore();

beforeEach(() => {
  started = [];
});

/** A caller that has its ticket. Its work lasts until `release()`. */
async function enter(who: string, options: Partial<SemaphoreOptions> = {}, client = store) {
  const released = new Deferred<null>();
  const granted = new Deferred<HeldLock>();
  const before = await store.count(folder);
  const result = client
    .semaphore(name, { limit: 1, ttl: '1h', value: who, ...options }, async (held) => {
      started.push(who);
      granted.resolve(held);
      await Promise.race([released.promise, untilAborted(held.signal)]);
      return who;
    })
    .catch((error: unknown) => error);
  await until(async () => (await store.count(folder)) > before);
  const release = () => {
    released.resolve(null);
    return result;
  };
  return { result, release, held: granted.promise };
}

it('lets three work at a time, in order of arrival, for two writes each', async () => {
  const clients = [store, connect(server.options())];
  const { revision } = await store.page();
  const callers = [];
  for (const [index, who] of Array.from('abcdefgh').entries()) {
    callers.push(await enter(who, { limit: 3 }, clients[index % 2]));
  }
  for (const [index, { release, held }] of callers.entries()) {
    await callers[Math.min(index + 2, 7)]?.held;
    await held;
    await pause(500);
    expect(started.join('')).toBe('abcdefgh'.slice(0, index + 3));
    expect(await release()).toBe('abcdefgh'[index]);
  }
  expect(await store.page()).toMatchObject({ items: [], revision: revision + 2 * callers.length });
});

it('shares one watch among the waiters of a client, and opens none without contention', async () => {
  let watches = 0;
  const client = connect(
    optionsThrough(server, ({ path }, send) => {
      watches += Number(path.startsWith('/watch'));
      return send();
    }),
  );
  const holder = await enter('a', {}, client);
  await holder.held;
  expect(watches).toBe(0);
  const waiters = [await enter('b', {}, client), await enter('c', {}, client.namespace('', { literal: true }))];
  await pause(500);
  await Promise.all([holder, ...waiters].map(({ release }) => release()));
  expect([watches, client.backgroundStatus()]).toEqual([1, []]);
});

it('grants every free permit to callers that do not wait, and refuses the others', async () => {
  const done = new Deferred<null>();
  const outcomes: unknown[] = [];
  const calls = Array.from({ length: 10 }, () =>
    store
      .semaphore(name, { limit: 5, ttl: '1h', waitMs: 0 }, () => outcomes.push('granted') && done.promise)
      .catch((error: unknown) => outcomes.push((error as { code: string }).code)),
  );
  await until(() => outcomes.length === 10);
  done.resolve(null);
  await Promise.all(calls);
  expect(outcomes.sort()).toEqual([...Array<string>(5).fill('LOCKED'), ...Array<string>(5).fill('granted')]);
});

it.each([
  ['the end of waitMs', () => ({ waitMs: 5000 }), { code: 'LOCKED', message: expect.stringContaining(name) }],
  ['an abort', (signal: AbortSignal) => ({ signal }), { name: 'AbortError' }],
])('gives up the ticket at %s', async (_what, optionsOf, error) => {
  await enter('a');
  const controller = new AbortController();
  const { result } = await enter('b', optionsOf(controller.signal));
  controller.abort();
  expect(await result).toMatchObject(error);
  expect([started, await store.count(folder), store.backgroundStatus()]).toEqual([['a'], 1, []]);
});

it.each([
  ['by reading the tickets each second', undefined],
  ['at the end of waitMs', 900],
])('gets its turn without a watch, %s', async (_what, waitMs) => {
  const holder = await enter('a');
  const blind = optionsThrough(server, async ({ path }, send) => {
    if (!path.startsWith('/watch')) {
      return send();
    }
    await holder.release();
    throw new Error('refused');
  });
  expect(await connect(blind).semaphore(name, { limit: 1, ttl: '1h', waitMs }, () => 'b')).toBe('b');
});

it('refuses a caller that does not wait without a write', async () => {
  await enter('a');
  const { revision } = await store.page();
  await expect(store.semaphore(name, { limit: 1, waitMs: 0 }, () => 'b')).rejects.toMatchObject({ code: 'LOCKED' });
  expect((await store.page()).revision).toBe(revision);
});

it('gives no place to a key that is no ticket', async () => {
  await store.put(`${folder}note`, 1);
  for (const waitMs of [0, undefined]) {
    expect(await store.semaphore(name, { limit: 1, ttl: '1h', waitMs }, () => 'a')).toBe('a');
  }
});

it('does not take an earlier grant of its own ticket for its turn', async () => {
  let earlier = '';
  const client = connect(
    optionsThrough(server, async ({ method, path }, send) => {
      if (method === 'POST' && path.startsWith('/lock/') && earlier === '') {
        earlier = `${path.slice('/lock/'.length).replace(/\?.*/, '')}/0a`;
        await store.put(earlier, null);
      }
      return send();
    }),
  );
  const waiter = await enter('a', {}, client);
  await pause(500);
  expect(started).toEqual([]);
  await store.delete(earlier);
  await waiter.held;
  expect(await waiter.release()).toBe('a');
});

it('asks for few tickets at a time in a burst, and fails all of it within two timeouts in an outage', async () => {
  const asking = { now: 0, max: 0 };
  const counting = optionsThrough(server, async ({ method, path }, send) => {
    const step = Number(method === 'POST' && path.startsWith('/lock/'));
    asking.max = Math.max(asking.max, (asking.now += step));
    return send().finally(() => (asking.now -= step));
  });
  const burst = (client: RaftdbClient) =>
    Promise.allSettled(Array.from({ length: 100 }, () => client.semaphore(name, { limit: 3, ttl: '1h' }, () => 0)));
  expect(new Set((await burst(connect(counting))).map(({ status }) => status))).toEqual(new Set(['fulfilled']));
  expect(asking.max).toBe(8);

  const sinceMs = Date.now();
  await burst(connect(optionsThrough(server, () => Promise.reject(new Error('down')))));
  expect(Date.now() - sinceMs).toBeLessThan(31_000);
});

it('applies the limit of each caller', async () => {
  await enter('a', { limit: 2 });
  await enter('b', { limit: 1 });
  await (
    await enter('c', { limit: 3 })
  ).held;
  await enter('d', { limit: 3 });
  await pause(500);
  expect(started).toEqual(['a', 'c']);
});

it('passes on the permit of a holder that has expired, and refuses its writes', async () => {
  const holder = await enter('a', { ttl: '10m' });
  const held = await holder.held;
  const waiter = await enter('b');
  await server.skip(11 * 60_000);
  await waiter.held;
  await expect(held.put('result', 1)).rejects.toMatchObject({ code: 'LOCK_LOST' });
  expect([await holder.result, started]).toMatchObject([{ code: 'LOCK_LOST' }, ['a', 'b']]);
});

it('queues a waiter again whose ticket expires in an outage that outlasts every call', async () => {
  let isDown = false;
  const holder = await enter('a');
  const waiter = await enter('b', { ttl: '10m' }, connect(optionsWithOutage(server, () => isDown)));
  await pause(500);
  isDown = true;
  await server.skip(11 * 60_000);
  await pause(60_000);
  isDown = false;
  await until(async () => (await store.count(folder)) === 2);
  expect(started).toEqual(['a']);
  await holder.release();
  expect(await waiter.release()).toBe('b');
});

it('gives the reason of its signal to a waiter that is aborted while it releases a lost ticket', async () => {
  const [caller, reason] = [new AbortController(), new Error('no longer wanted')];
  const options = optionsThrough(server, (request, send) => {
    if (request.method === 'DELETE') {
      caller.abort(reason);
    }
    return send();
  });
  await enter('a');
  const waiter = await enter('b', { ttl: '10m', signal: caller.signal }, connect(options));
  await server.skip(11 * 60_000);
  expect(await waiter.result).toBe(reason);
});

it('does not queue again when the lock that it waits under is lost', async () => {
  await enter('a');
  const waiting = new Deferred<{ readonly result: Promise<unknown> }>();
  const outer = store.lock('locks/outer', { ttl: '10m' }, async ({ signal }) => {
    const waiter = await enter('b', { signal });
    waiting.resolve(waiter);
    await waiter.result;
  });
  const [{ result }, ended] = [await waiting.promise, outer.catch((error: unknown) => error)];
  await server.skip(11 * 60_000);
  expect([await result, await ended]).toMatchObject([{ code: 'LOCK_LOST' }, { code: 'LOCK_LOST' }]);
});

it('keeps the semaphores of two namespaces apart, and releases all tickets at close()', async () => {
  const client = connect(server.options());
  const work = (held: HeldLock) => {
    started.push(held.name);
    return untilAborted(held.signal);
  };
  const calls = ['x/', 'x/', 'y/'].map((prefix) => client.namespace(prefix).semaphore(name, { limit: 1 }, work));
  const outcomes = Promise.allSettled(calls);
  await until(async () => started.length === 2 && (await store.count()) === 3);
  await client.close();
  expect((await outcomes).map(({ status }) => status).sort()).toEqual(['fulfilled', 'fulfilled', 'rejected']);
  expect([started.map((each) => each.startsWith(folder)), await store.count()]).toEqual([[true, true], 0]);
});

it.each([{}, { limit: 0 }, { limit: 1.5 }, { limit: '3' }, { limit: Infinity }])('refuses %j', async (options) => {
  await expect(store.semaphore(name, options as never, () => undefined)).rejects.toThrow(/limit/);
});
