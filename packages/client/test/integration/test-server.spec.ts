import { EventEmitter, once } from 'node:events';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { Deferred } from '../../../../src/shared/lib/deferred.js';
import { RaftdbClient } from '../../src/index.js';
import type { WatchEvent } from '../../src/index.js';
import type { TestServer } from '../../src/testing/test-server.js';
import { optionsThrough, startTestServer } from '../support/in-memory-server.js';

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;

let server: TestServer;
const clients: RaftdbClient[] = [];

afterEach(async () => {
  await Promise.all(clients.splice(0).map((client) => client.close()));
  await server.stop();
  jest.useRealTimers();
});

function connect(): RaftdbClient {
  const client = new RaftdbClient(server.options());
  clients.push(client);
  return client;
}

async function untilDeleted(events: AsyncIterable<WatchEvent>): Promise<void> {
  for await (const event of events) {
    if (event.type === 'change' && event.changes.some(({ type }) => type === 'delete')) {
      return;
    }
  }
  throw new Error('the watch has ended');
}

describe.each(['before', 'after'])('with fake timers from %s its start, the test server', (when) => {
  async function start(): Promise<RaftdbClient> {
    if (when === 'before') {
      jest.useFakeTimers();
    }
    server = await startTestServer();
    if (when === 'after') {
      jest.useFakeTimers();
    }
    return connect();
  }

  it('expires keys in real time and reports that to a watch', async () => {
    const store = await start();
    const events = store.watch({ keys: 'a' });
    await store.put('a', 1, { ttl: '1s' });
    await untilDeleted(events);
    expect(await store.get('a')).toBeUndefined();
  });

  it('passes a lock from one client to the next', async () => {
    const stores = [await start(), connect()];
    const fences = await Promise.all(
      stores.map((store) =>
        store.lock('l', {}, async (held) => {
          await held.put('a', 1);
          return held.fence;
        }),
      ),
    );
    expect(new Set(fences).size).toBe(2);
  });

  it('follows skip() and not the fake clock', async () => {
    const store = await start();
    await store.put('a', 1, { ttl: '1h' });
    await jest.advanceTimersByTimeAsync(2 * hourMs);
    expect(await store.get('a')).toBe(1);
    await server.skip(hourMs);
    expect(await store.get('a')).toBeUndefined();
  });
});

describe('skip()', () => {
  it('passes years at once, and expires exactly what is due', async () => {
    server = await startTestServer();
    const store = connect();
    await store.put('due', 1, { ttl: '364d' });
    await store.put('later', 1, { ttl: '365d' });
    const before = process.cpuUsage();
    await server.skip(364 * dayMs);
    expect([await store.get('due'), await store.get('later')]).toEqual([undefined, 1]);
    await server.skip(100 * 365 * dayMs + 0.5);
    expect(await store.get('later')).toBeUndefined();
    expect(process.cpuUsage(before).user / 1000).toBeLessThan(5000);
    await store.put('new', 1, { ttl: '1h' });
    expect(await store.get('new')).toBe(1);
  });

  it('aborts the signals of the leases that expire, during the call', async () => {
    server = await startTestServer();
    const store = connect();
    const aborted: string[] = [];
    for (const ttl of ['30s', '1h', '2h']) {
      (await store.lease(ttl)).signal.addEventListener('abort', () => aborted.push(ttl));
    }
    const skipped = server.skip(hourMs);
    expect(aborted).toEqual(['30s', '1h']);
    await skipped;
  });

  it('leaves a lease that outlasts it to be renewed', async () => {
    server = await startTestServer();
    const renewed = new Deferred<null>();
    const options = optionsThrough(server, async ({ path }, send) => {
      const response = await send();
      if (path.endsWith('/keepalive')) {
        renewed.resolve(null);
      }
      return response;
    });
    const store = new RaftdbClient({ ...server.options(), ...options });
    clients.push(store);
    const lease = await store.lease('3h');
    await store.put('a', 1, { lease: lease.id });
    await server.skip(2 * hourMs);
    await renewed.promise;
    expect(await store.get('a')).toBe(1);
    await server.skip(2 * hourMs);
    expect([lease.signal.aborted, await store.get('a')]).toEqual([false, 1]);
  });

  it('refuses an infinite time', async () => {
    server = await startTestServer();
    await expect(server.skip(Infinity)).rejects.toThrow('finite');
  });
});

describe.each(['real', 'fake'])('after skip() with %s timers', (timers) => {
  beforeEach(async () => {
    if (timers === 'fake') {
      // The pauses of clients, such as that between two campaigns, follow the fake clock.
      jest.useFakeTimers({ advanceTimers: true });
    }
    server = await startTestServer();
  });

  it('a waiter gets the lock, and its former holder has stopped', async () => {
    const isHeld = new Deferred<AbortSignal>();
    const first = connect()
      .lock('l', {}, ({ signal }) => {
        isHeld.resolve(signal);
        return once(signal, 'abort');
      })
      .catch((error: unknown) => error);
    const former = await isHeld.promise;
    const second = connect().lock('l', {}, async (held) => {
      const hadStopped = former.aborted;
      await held.put('a', 1);
      return hadStopped;
    });
    const observer = connect();
    while ((await observer.locks('l').next()).value?.waiters !== 1) {
      // No event announces a waiter.
    }
    await server.skip(hourMs);
    expect(await first).toMatchObject({ code: 'LOCK_LOST' });
    expect(await second).toBe(true);
  });

  it('an election continues, and never has two leaders', async () => {
    const terms = new EventEmitter();
    const signals: AbortSignal[] = [];
    let leadersMax = 0;
    for (const store of [connect(), connect()]) {
      void store.elect('leader', {}, async ({ signal }) => {
        signals.push(signal);
        leadersMax = Math.max(leadersMax, signals.filter(({ aborted }) => !aborted).length);
        terms.emit('start');
        await once(signal, 'abort');
      });
    }
    await once(terms, 'start');
    for (const ms of [hourMs, 365 * dayMs]) {
      await Promise.all([once(terms, 'start'), server.skip(ms)]);
    }
    expect(leadersMax).toBe(1);
  });

  it('watches and copies continue', async () => {
    const store = connect();
    const copy = await store.cached('');
    const events = store.watch({ keys: 'a' });
    await store.put('a', 1, { ttl: '1h' });
    await server.skip(7 * dayMs);
    await untilDeleted(events);
    const isCopied = new Deferred<null>();
    copy.onChange((keys) => {
      if (keys.includes('b')) {
        isCopied.resolve(null);
      }
    });
    await store.put('b', 2);
    await isCopied.promise;
    expect([copy.get('a'), copy.get('b')]).toEqual([undefined, 2]);
    expect(copy.ageMs).toBeLessThan(hourMs);
  });
});

it('a write in progress does not expire by a skip', async () => {
  server = await startTestServer();
  const store = connect();
  await Promise.all([store.put('a', 1), server.skip(hourMs)]);
  expect(await store.get('a')).toBe(1);
});
