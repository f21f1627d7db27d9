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
