import { afterEach, expect, test } from '@jest/globals';
import { beginRestore, history } from '../../../support/digests/builders.js';
import { bearer, TokenNode } from '../../../support/http/token-node.js';

let node: TokenNode;

afterEach(() => node.http.close());

async function start(): Promise<void> {
  node = await TokenNode.start();
  await node.apply(history(100_000));
}

async function send(method: string, path: string, body?: unknown, headers = {}) {
  const response = await node.send(method, path, { ...bearer(node.root), ...headers }, body);
  return { status: response.statusCode, ...response.json<object>() };
}

test.each([
  ['in the path', '/erase/a/%C3%BC', 'a/\u00fc'],
  ['as a parameter', '/erase/?key=..', '..'],
])('an erase of a key %s keeps the current value, and earlier revisions are gone', async (_where, path, key) => {
  await start();
  await send('POST', '/key', { [key]: 'leaked' });
  await send('POST', '/key', { [key]: 'new' });
  const read = `/key/?key=${encodeURIComponent(key)}`;

  expect(await send('POST', path)).toEqual({ status: 200, oldest: 2, index: node.http.store.erasedIndex, known: true });
  expect(await send('GET', `${read}&revision=1`)).toMatchObject({ code: 'REVISION_GONE', oldest: 2 });
  expect(await send('GET', read)).toEqual({ status: 200, [key]: 'new' });
});

test('an erase is refused without an admin, a key or a quiet store, and with a condition or a prefix', async () => {
  await start();
  const writer = await node.createToken({ access: 'write', prefix: '' });

  expect(await send('POST', '/erase/k', undefined, bearer(writer))).toMatchObject({ status: 403 });
  expect(await send('POST', '/erase/')).toMatchObject({ code: 'INVALID_KEY' });
  expect(await send('POST', '/erase/k', undefined, { 'if-match': '"1"' })).toMatchObject({ status: 400 });
  expect(await send('POST', '/erase/k?prefix=true')).toMatchObject({ code: 'INVALID_PARAMETER' });
  await node.apply(beginRestore('r'));
  expect(await send('POST', '/erase/k')).toMatchObject({ status: 409, code: 'RESTORE_IN_PROGRESS' });
  expect(node.http.store.erasedIndex).toBe(0);
});
