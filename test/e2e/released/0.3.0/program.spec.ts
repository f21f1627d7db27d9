import { expect, it } from '@jest/globals';
import { clientTargets, expectFields, ProgramNode } from '../../../support/released/program-node.js';

const node = new ProgramNode();

it('the API supports folders, raw values, the list of locks and the console', async () => {
  await node.request('POST', '/key', { 'r/a': 'text', 'r/b/c': 2, '..': 3 });
  expectFields(await node.request('GET', '/key?prefix=r/&delimiter=/'), { prefixes: ['r/b/'], next: null });
  expectFields(await node.request('GET', '/key/?key=..'), { '..': 3 });
  expect(await (await fetch(`${node.url}/key/r/a?raw=true`)).text()).toBe('text');
  const typed = await fetch(`${node.url}/key/r/typed`, {
    method: 'PUT',
    body: '{"n": 1}',
    headers: { 'content-type': 'text/plain' },
  });
  expect(typed.status).toBe(200);
  // A JSON body is JSON under any content type.
  expect((await node.request('GET', '/key/r/typed'))['r/typed']).toEqual({ n: 1 });
  const { fence } = await node.request<{ fence: number }>('POST', '/lock/jobs/a', { ttl: '1m', value: 'me' });
  expect(JSON.stringify(await node.request('GET', '/lock?prefix=jobs/'))).toContain(`"fence":${fence}`);
  expect((await fetch(`${node.url}/ui`)).status).toBe(200);
});

it.each(clientTargets)('the client supports folders, concurrent writes and the list of locks on %s', (target) =>
  node.withClient(target, async (store) => {
    await store.putMany({ 'c/a': 1, 'c/d/e': 2 });
    expect((await all(store.children('c/'))).map((entry) => ('key' in entry ? entry.key : entry.prefix))).toEqual([
      'c/a',
      'c/d/',
    ]);
    expectFields(await store.page('c/', { delimiter: '/' }), { prefixes: ['c/d/'], next: null });
    const revisions = (await Promise.all(Array.from({ length: 50 }, (_, n) => store.put('c/same', n)))).map(
      ({ revision }) => revision,
    );
    // Every write has a revision of its own.
    expect(new Set(revisions).size).toBe(50);
    const racers = await Promise.allSettled(
      Array.from({ length: 20 }, (_, n) => store.put('c/first', n, { ifMissing: true })),
    );
    // Concurrent writes succeed or fail one by one.
    expect(racers.filter(({ status }) => status === 'fulfilled').length).toBe(1);
    await store.lock('locks/c', { ttl: '1m' }, async (held) => {
      expect(held.remainingMs).toBeGreaterThan(0);
      expectFields((await all(store.locks('locks/')))[0], { name: 'locks/c', fence: held.fence });
    });
  }),
);

it('raftctl lists folders and backups', async () => {
  await node.request('PUT', '/key/r/b/c', 2);
  expectFields(await node.raftctl('ls', '-d', '/', 'r/b/'), { out: 'r/b/c\n' });
  expectFields(await node.raftctl('get', '--raw', 'r/b/c'), { code: 0 });
  expectFields(await node.raftctl('backup', `${node.folder}/`), { code: 0 });
  expect((await node.raftctl('backups', `${node.folder}/`)).out.trim()).not.toBe('');
});

async function all<Item>(iterable: AsyncIterable<Item>): Promise<Item[]> {
  const items: Item[] = [];
  for await (const item of iterable) {
    items.push(item);
  }
  return items;
}
