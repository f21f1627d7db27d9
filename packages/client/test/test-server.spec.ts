import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { RaftdbClient } from '../src/index.js';
import type { WatchEvent } from '../src/index.js';
import type { TestServer } from '../src/testing/test-server.js';
import { startTestServer } from './in-memory-server.js';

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

  it('refuses an infinite time', async () => {
    server = await startTestServer();
    await expect(server.skip(Infinity)).rejects.toThrow('finite');
  });
});
