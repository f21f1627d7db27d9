import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { RaftdbClient } from '../../src/index.js';
import type { TestServer } from '../../src/testing/test-server.js';
import { optionsThrough, startTestServer } from '../support/in-memory-server.js';

let server: TestServer;
let client: RaftdbClient;

beforeEach(async () => {
  server = await startTestServer();
  client = new RaftdbClient(optionsThrough(server, (_request, send) => send()));
  // That gets the log time.
  await client.erase('ready');
});

afterEach(async () => {
  await client.close();
  await server.stop();
});

test.each([
  ['', 'db'],
  ['app/', 'db'],
  ['', '..'],
  ['app/', '/a/../b'],
])(
  'an erase in the namespace "%s" of %s follows the writes before it, even if they are not awaited',
  async (prefix, key) => {
    const store = client.namespace(prefix, { literal: true });

    const [, , { revision }, { oldest }] = await Promise.all([
      store.put(key, 'leaked'),
      store.put(key, 'too'),
      store.put(key, 'new'),
      store.erase(key),
    ]);

    const values = [];
    for await (const change of store.history(key)) {
      values.push('value' in change && change.value);
    }
    expect([values, oldest]).toEqual([['new'], revision]);
  },
);

test('an erase says whether the key was known, also after its deletion and a second time', async () => {
  await client.put('leak', 'secret');
  await client.delete('leak');

  const results = [await client.erase('leak'), await client.erase('leak'), await client.erase('laek')];

  expect(results.map(({ known }) => known)).toEqual([true, true, false]);
  const changes = client.history('leak');
  expect([await changes.next(), await changes.next()]).toMatchObject([{ value: { type: 'delete' } }, { done: true }]);
});

test('listings and watches notice an erase only if they cover the key', async () => {
  for (const key of ['a/1', 'a/2', 'b/1']) {
    await client.put(key, 'first');
  }
  const { revision: since } = await client.put('b/2', 'first');
  const [covering, other] = [client.list('a/', { pageSize: 1 }), client.list('b/', { pageSize: 1 })];
  await Promise.all([covering.next(), other.next()]);
  await client.put('a/2', 'second');
  await client.put('b/2', 'second');
  await client.erase('a/2');
  const firstEventOf = async (prefix: string): Promise<string | undefined> => {
    for await (const { type } of client.watch({ prefixes: [prefix], since })) {
      if (type !== 'progress') {
        return type;
      }
    }
    return undefined;
  };

  await expect(covering.next()).rejects.toMatchObject({ code: 'REVISION_GONE', details: { erasedKey: 'a/2' } });
  expect((await other.next()).value).toMatchObject({ key: 'b/2', value: 'first' });
  expect([await firstEventOf('a/'), await firstEventOf('b/')]).toEqual(['gone', 'change']);
});
