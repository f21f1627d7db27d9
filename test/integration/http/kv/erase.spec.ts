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

/** `a/k` is unknown before revision 2. */
async function eraseAmongOthers(): Promise<void> {
  await start();
  await send('POST', '/key', { 'a/k': 'leaked', 'a/z': 'first', 'b/k': 'first' });
  await send('POST', '/key', { 'a/k': 'new', 'b/k': 'second' });
  await send('POST', '/erase/a/k');
}

test('whatever covers an erased key before its last change is refused, and names it', async () => {
  await eraseAmongOthers();
  const refusal = {
    code: 'REVISION_GONE',
    oldest: 2,
    erasedKey: 'a/k',
    detail: expect.stringContaining('"a/k" was erased'),
  };

  for (const path of [
    '/key/a/k?revision=1',
    '/key?prefix=a/&revision=1',
    '/key?prefix=&delimiter=/&revision=1',
    '/key?prefix=a/&countOnly=true&revision=1',
    '/watch?prefix=a/&since=1&wait=1s',
    '/watch?key=a/k&initial=true&revision=1&wait=1s',
  ]) {
    expect({ path, ...(await send('GET', path)) }).toMatchObject({ path, status: 410, ...refusal });
  }
  expect(
    await send('POST', '/batch', {
      operations: [
        { op: 'get', key: 'a/k', revision: 1 },
        { op: 'get', key: 'b/k', revision: 1 },
      ],
    }),
  ).toMatchObject({
    results: [{ status: 410 }, { status: 200 }],
  });
});

test('whatever does not cover it reads the past as before', async () => {
  await eraseAmongOthers();

  for (const path of [
    '/key/b/k?revision=1',
    '/key/b/k?history=true',
    '/key?prefix=a/&after=a/k&revision=1',
    '/watch?prefix=b/&since=0&wait=1s',
  ]) {
    expect([path, JSON.stringify(await send('GET', path))]).toEqual([path, expect.stringContaining('"first"')]);
  }
});

test('a listing with markErased names each erased key once, in its page', async () => {
  await start();
  await send('POST', '/key', { a: 1, b: 'leaked', c: 1, d: 'leaked' });
  await send('POST', '/key', { b: 'new' });
  await send('DELETE', '/key/d');
  await Promise.all(['b', 'd'].map((key) => send('POST', `/erase/${key}`)));
  const page = (more: string) => send('GET', `/key?markErased=true&limit=1&${more}`);

  expect(await page('revision=1')).toMatchObject({ items: [{ key: 'a' }], erased: [], next: 'a' });
  expect(await page('revision=1&after=a')).toMatchObject({ items: [{ key: 'c' }], erased: ['b', 'd'], next: null });
  expect(await page('revision=2&after=a')).toMatchObject({ items: [{ value: 'new' }], erased: [], next: 'b' });
  expect(await page('delimiter=/')).toMatchObject({ code: 'INVALID_PARAMETER' });
  await node.apply(history(0));
  expect(await page('revision=1')).toMatchObject({ code: 'REVISION_GONE' });
});

test('a token that may not watch an erased key does not learn its name', async () => {
  await eraseAmongOthers();
  const reader = await node.createToken({ access: 'read', prefix: 'b/' });

  expect(await send('GET', '/watch?prefix=a/&since=1&wait=1s', undefined, bearer(reader))).toMatchObject({
    status: 403,
  });
});

test('an erase of an unknown key succeeds, and says so', async () => {
  await eraseAmongOthers();
  const before = node.http.store.erasedIndex;

  expect(await send('POST', '/erase/a/')).toEqual({ status: 200, oldest: 0, index: before + 1, known: false });
});
