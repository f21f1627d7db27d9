import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { RaftdbClient } from '../../src/index.js';
import { storedConfig } from '../../src/nestjs/index.js';
import type { TestServer } from '../../src/testing/test-server.js';
import { startTestServer } from '../support/in-memory-server.js';

/** More than two pages, and more than one event of a watch. Each key needs encoding as a cursor. */
const keys = Array.from({ length: 2100 }, (_, index) => `p/${1000 + index} +&%é`);

let server: TestServer;
let store: RaftdbClient;
let requests = 0;

beforeAll(async () => {
  server = await startTestServer();
  store = new RaftdbClient({ ...server.options(), onAttempt: () => (requests += 1) });
  await store.putMany(keys.map((key) => [key, 'x'.repeat(600)] as const));
});

afterAll(async () => {
  await store.close();
  await server.stop();
});

it('counts, caches and loads all keys', async () => {
  const config = await storedConfig({ ...server.options(), prefix: 'p/' })();
  expect([await store.count('p/'), (await store.cached('p/')).size, Object.keys(config).length]).toEqual([
    2100, 2100, 2100,
  ]);
});

it.each([false, true])('lists all pages at one revision (keysOnly: %s)', async (keysOnly) => {
  const listed: string[] = [];
  requests = 0;
  for await (const { key } of store.list('p/', { keysOnly })) {
    if (listed.push(key) === 1) {
      await store.put('p/later', 1);
    }
  }
  expect(requests).toBeGreaterThan(2);
  await store.delete('p/later');
  expect(listed).toEqual(keys);
});

it('lists all pages of folders', async () => {
  const listed: unknown[] = [];
  for await (const entry of store.children('p/', { delimiter: '+&%' })) {
    listed.push(entry);
  }
  expect(listed).toEqual(keys.map((key) => ({ prefix: key.slice(0, -1) })));
});

it('lists all pages of a history', async () => {
  const written: number[] = [];
  for (let batch = 0; batch < 11; batch += 1) {
    await Promise.all(Array.from({ length: 100 }, async () => written.push((await store.put('h', batch)).revision)));
  }
  const listed: number[] = [];
  requests = 0;
  for await (const { revision } of store.history('h')) {
    listed.push(revision);
  }
  expect(requests).toBeGreaterThan(1);
  expect(listed).toEqual(written.sort((left, right) => right - left));
});
