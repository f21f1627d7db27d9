import { Readable } from 'node:stream';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from '@jest/globals';
import { Injectable } from '@nestjs/common';
import { RaftdbClient } from '../../src/index.js';
import { heldLock, storedConfig, WithLock } from '../../src/nestjs/index.js';
import type { TestServer } from '../../src/testing/test-server.js';
import { optionsWithFullStore, startTestServer } from '../support/in-memory-server.js';
import { closeReplicas, startReplica } from '../support/replicas.js';

let server: TestServer;
let root: RaftdbClient;
let app: RaftdbClient;

const outside = { a: 'outside', 'app.': 'before', app0: 'after' };

beforeAll(async () => {
  server = await startTestServer();
});

afterAll(() => server.stop());

beforeEach(async () => {
  root = new RaftdbClient(server.options());
  app = root.namespace('app/');
  await root.deletePrefix('app/');
  await root.putMany(outside);
});

afterEach(async () => {
  await closeReplicas();
  const others = (await all(root.list())).filter(({ key }) => !key.startsWith('app/'));
  await root.close();
  expect(Object.fromEntries(others.map(({ key, value }) => [key, value]))).toEqual(outside);
});

async function all<Entry>(entries: AsyncIterable<Entry>): Promise<Entry[]> {
  const found: Entry[] = [];
  for await (const entry of entries) {
    found.push(entry);
  }
  return found;
}

async function storedKeys(): Promise<string[]> {
  return (await all(root.list('app/'))).map(({ key }) => key);
}

it.each(['a', '../a', '/a', '..', 'ä ?'])('keeps every call on the key %j inside the prefix', async (key) => {
  expect(await app.get(key)).toBeUndefined();
  await app.put(key, 1, { ifMissing: true });
  await app.putMany({ [key]: 2 });
  await app.putMany({ [key]: Uint8Array.of(255) });
  await app.putRaw(key, Buffer.from('text'));
  expect(await storedKeys()).toEqual([`app/${key}`]);
  expect([await app.get(key), await app.getItem(key), await app.getRaw(key)]).toMatchObject([
    'text',
    { key, version: 4 },
    new TextEncoder().encode('text'),
  ]);
  expect((await all(app.history(key, { pageSize: 1 })))[0]).toMatchObject({ value: 'text' });
  expect(await app.delete(key)).toMatchObject({ deleted: 1 });
});

it('keeps concurrent calls of two namespaces apart', async () => {
  const clients = [app, app.namespace('inner/')];
  const keys = Array.from({ length: 40 }, (_, index) => `k${index}`);
  await Promise.all(keys.flatMap((key) => clients.map((client, index) => client.put(key, index))));
  const items = await Promise.all(keys.flatMap((key) => clients.map((client) => client.getItem(key))));
  expect(items).toMatchObject(keys.flatMap((key) => [0, 1].map((value) => ({ key, value }))));
  expect([await root.count('app/k'), await root.count('app/inner/k')]).toEqual([40, 40]);
});

it('lists, counts and deletes only its own keys, over several pages', async () => {
  await root.put('app/', 0);
  await app.putMany({ a: 1, 'b/c': 2, 'b/d': 3, e: 4 });
  expect((await all(app.list('', { pageSize: 1 }))).map(({ key }) => key)).toEqual(['', 'a', 'b/c', 'b/d', 'e']);
  expect(await all(app.children('', { pageSize: 1, after: 'a' }))).toMatchObject([{ prefix: 'b/' }, { key: 'e' }]);
  expect(await app.page('b/', { pageSize: 1 })).toMatchObject({ items: [{ key: 'b/c' }], next: 'b/c' });
  expect([await app.count(), await app.deletePrefix('a', { literal: true })]).toMatchObject([5, { deleted: 1 }]);
});

it('confines the conditions, operations and results of nested transactions', async () => {
  await app.putMany({ a: 1, b: { key: 'a' }, c: 3, 'd/e': 4 });
  const answer = await app.lock('l', ({ name, fence }) =>
    app.txn({
      if: [
        { key: 'a', value: 1 },
        { lock: name, fence },
      ],
      then: [
        { op: 'deletePrefix', prefix: 'd', literal: true },
        {
          op: 'txn',
          if: [{ key: 'app0', exists: true }],
          else: [
            { op: 'get', key: 'b' },
            { op: 'get', key: 'app0' },
            { op: 'list', prefix: '', after: 'a', limit: 1 },
          ],
        },
      ],
    }),
  );
  const b = { key: 'b', value: { key: 'a' } };
  expect(answer.results).toMatchObject([
    { deleted: 1 },
    { succeeded: false, results: [{ item: b }, { item: null }, { items: [b], next: 'b' }] },
  ]);
});

it.each([{}, { keys: 'a' }, { prefixes: ['a'] }])('watches and caches its own keys: %j', async (selected) => {
  await app.put('a', 1);
  const events = app.watch({ ...selected, initial: true });
  expect((await events.next()).value).toMatchObject({ items: [{ key: 'a', value: 1 }] });
  const copy = await app.cached('');
  const changed = new Promise((resolve) => copy.onChange(resolve));
  await root.put('a', outside.a);
  await app.delete('a');
  expect((await events.next()).value).toMatchObject({ changes: [{ type: 'delete', key: 'a' }] });
  expect(await changed).toEqual(['a']);
});

it('holds locks, writes through them and leads under the prefix', async () => {
  await app.lock('l', async (held) => {
    await held.put('a', held.name);
    await expect(root.lock('app/l', { waitMs: 0 }, () => null)).rejects.toMatchObject({ code: 'LOCKED' });
    const views = [await app.holder('l'), (await app.followHolder('l').next()).value, ...(await all(app.locks()))];
    expect(views).toMatchObject([0, 1, 2].map(() => ({ name: 'l', fence: held.fence })));
  });
  expect(await root.get('app/a')).toBe('l');
  const leader = await new Promise((resolve) => {
    void app.elect('e', async () => {
      resolve(await root.holder('app/e'));
    });
  });
  expect(leader).toMatchObject({ name: 'app/e' });
});

it('refuses a backup, a restore, and a key that is empty or no string', async () => {
  for (const call of [
    () => app.put('', 1),
    () => app.get(''),
    () => app.deletePrefix(''),
    () => app.txn({ then: [{ op: 'deletePrefix', prefix: '' }] }),
  ]) {
    await expect(call()).rejects.toMatchObject({ code: 'INVALID_KEY' });
  }
  await expect(app.backup()).rejects.toThrow('backup covers the whole store');
  await expect(app.restore(() => Readable.from([]))).rejects.toThrow('restore covers the whole store');
  await expect(app.put(undefined as never, 1)).rejects.toThrow('A key must be a string');
});

it('confines the Nest module by the option, also the note of a run in a full store', async () => {
  @Injectable()
  class Job {
    @WithLock('l', { oncePer: '1h' })
    async run(): Promise<void> {
      await heldLock().put('config/runs', 1);
      isFull = true;
    }
  }
  let isFull = false;
  const options = optionsWithFullStore(server, ({ path }) => isFull && path.startsWith('/txn'));
  const job = await startReplica(Job, { ...options, namespace: 'app/' });
  await expect(job.run()).rejects.toMatchObject({ status: 507 });
  expect(await storedKeys()).toContainEqual(expect.stringMatching(/^app\/l\/done\/Job\.run\/\d+\//));
  expect(await storedConfig({ ...server.options(), namespace: 'app/', prefix: 'config/' })()).toEqual({ runs: 1 });
});

const disguised = (json: unknown) => ({ toJSON: () => json });

it.each([
  { then: [{ op: 'put', key: disguised('a'), value: 1 }] },
  { then: [{ op: 'deletePrefix', prefix: Object('a') as object }] },
  { then: [{ op: disguised('list') }] },
  { then: [disguised({ op: 'delete', key: 'a' })] },
  { then: disguised([{ op: 'delete', key: 'a' }]) },
  { if: [{ lock: disguised('a'), fence: 1 }] },
])('refuses a transaction that only serializing turns into %j', async (transaction) => {
  await expect(app.txn(transaction as never)).rejects.toThrow(TypeError);
});
