import { afterAll, beforeAll, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { exactJson, FetchTransport, RaftdbClient, rawJson } from '../../../../packages/client/src/index.js';
import type { LeasePage } from '../../../../packages/client/src/index.js';
import type { Lease, Lock } from '../../../../src/shared/protocol/answers.js';
import { listings, modelListing, names } from '../../../support/state-machine/folder-model.js';
import { passTime } from '../../../support/http/http-harness.js';
import { bearer, TokenNode } from '../../../support/http/token-node.js';

let node: TokenNode;
let client: RaftdbClient;
let requests = 0;

beforeAll(async () => {
  node = await TokenNode.start();
  client = clientOf(node.root);
  await client.putMany({ 'app/': 0, 'app/a': 1, 'app/b/1': 2, 'app/b/2': 3, 'app/c//d': 4, 'apple/x': 5 });
});

afterAll(() => node.http.close());

/** Goes through a proxy's path prefix, with URLs normalized as in a browser. */
function clientOf(token: string): RaftdbClient {
  const transport = new FetchTransport(async (target, init) => {
    requests += 1;
    const { pathname, search } = new URL(target);
    const url = pathname.slice('/proxy'.length) + search;
    const { method, headers, body } = init as { method: 'GET'; headers: Record<string, string>; body: string };
    const response = await node.http.app.inject({ method, url, headers, body });
    return new Response(response.body, { status: response.statusCode });
  });
  return new RaftdbClient({ endpoints: 'http://localhost/proxy/', token, transport, json: exactJson });
}

async function get(url: string): Promise<unknown> {
  return (await node.send('GET', url, bearer(node.root))).json();
}

async function all<Entry>(entries: AsyncIterable<Entry>): Promise<Entry[]> {
  const found: Entry[] = [];
  for await (const entry of entries) {
    found.push(entry);
  }
  return found;
}

test('a delimiter combines with the other parameters', async () => {
  const url = '/key?prefix=app/&delimiter=/';
  const { revision } = await client.put('app/ttl', 1, { ttl: '1h' });
  expect(await get(`${url}&limit=3&level=consistent`)).toMatchObject({
    items: [{ key: 'app/' }, { key: 'app/a', value: 1 }],
    prefixes: ['app/b/'],
    next: 'app/b/',
  });
  expect(await get(`${url}&after=app/b/&keysOnly&min-revision=${revision}`)).toEqual({
    items: [{ key: 'app/ttl', createRevision: revision, modRevision: revision, version: 1, remainingMs: 3_600_000 }],
    prefixes: ['app/c/'],
    next: null,
    revision,
  });
  expect(await get(`${url}&revision=0`)).toEqual({ items: [], prefixes: [], next: null, revision: 0 });
  expect(await get(`${url}&countOnly`)).toMatchObject({ code: 'INVALID_PARAMETER' });
  expect(await get('/key?delimiter=%00')).toMatchObject({ code: 'INVALID_KEY' });
  expect(await get('/key?delimiter=')).toEqual(await get('/key'));
  expect(await get('/key')).not.toHaveProperty('prefixes');
});

test('a token lists folders and locks only within its prefix', async () => {
  const limited = clientOf(await node.createToken({ access: 'read', prefix: 'app/' }));
  expect((await limited.page('app/', { delimiter: '/', after: 'a' })).prefixes).toEqual(['app/b/', 'app/c/']);
  for (const prefix of ['', 'app', 'apple/']) {
    await expect(all(limited.children(prefix))).rejects.toMatchObject({ code: 'FORBIDDEN' });
    await expect(all(limited.locks(prefix))).rejects.toMatchObject({ code: 'FORBIDDEN' });
  }
});

test('the client lists the children that the model has', async () => {
  const root = 'new';
  const keys = [...new Set(await fc.sample(names(1, 5), { seed: 1, numRuns: 40 })), 'e\uffff/', 'e😀'].map(
    (key) => root + key,
  );
  // The highest keys that their folders can hold.
  for (const end of ['', '\u007f', '\u07ff', '\uffff']) {
    keys.push(`${root.padEnd(23 - Buffer.byteLength(end), 'x')}/${'\u{10ffff}'.repeat(250)}${end}`);
  }
  await client.putMany(keys.map((key) => [key, 1] as const));
  const property = fc.property(listings, async ({ delimiter, limit: pageSize, ...range }) => {
    const [prefix, after] = [root + range.prefix, root + (range.after ?? '')];
    const expected = modelListing(keys, { prefix, delimiter, after });
    for await (const entry of client.children(prefix, { delimiter, after, pageSize })) {
      expect('key' in entry ? entry.key : entry.prefix).toBe(expected.shift());
    }
    expect(expected).toEqual([]);
  });
  const whole = { prefix: '', delimiter: '/', after: null };
  await fc.assert(property, { seed: 1, numRuns: 20, examples: [[{ ...whole, limit: 1 }], [{ ...whole, limit: 99 }]] });
});

test('later pages of children have the revision of the first', async () => {
  await client.putMany({ 'pin/a/1': 1, 'pin/b/1': 1 });
  const children = client.children('pin/', { pageSize: 1 });
  await children.next();
  await client.deletePrefix('pin/');
  await client.put('pin/c/1', 1);
  expect(await all(children)).toEqual([{ prefix: 'pin/b/' }]);
});

test.each(['.', '..', 'a/../b', 'plain'])(
  'a browser reads the exact value and the history of the key %s',
  async (key) => {
    const texts = ['1.0', '{ "value": 12345678901234567890 }'];
    for (const text of texts) {
      await client.put(key, rawJson(text));
      expect(exactJson.stringify(await client.get(key))).toBe(text);
    }
    requests = 0;
    const changes = await all(client.history(key, { pageSize: 1 }));
    expect([requests, changes.map(({ value }) => exactJson.stringify(value))]).toEqual([2, texts.toReversed()]);
    expect(await all(client.history(key, { before: changes[0]?.revision, level: 'stale' }))).toEqual(changes.slice(1));
  },
);

test('a key cannot be both in the path and a parameter', async () => {
  expect(await get('/key/a?key=b')).toMatchObject({ code: 'INVALID_PARAMETER' });
});

test('the client reads metrics as text', async () => {
  expect(await client.metrics()).toMatch(/^# HELP raftdb_/m);
});

test('locks are listed in byte order with their holders', async () => {
  const owner = clientOf(await node.createToken({ access: 'write', prefix: 'jobs' }));
  const body = { ttl: '30s', value: rawJson('1.0') };
  const acquire = (name: string): Promise<Lock> => owner.request('POST', `/lock/${name}`, { body });
  const { fence, lease } = await acquire('jobs');
  const grantedMs = node.http.store.peek().timeMs;
  await Promise.all(['jobs/😀', 'jobs/\uffff', 'jobs-other', 'jobs0'].map(acquire));
  await client.put('jobs/no-lock/00000000000001', 1);
  await passTime(node.http, 10_000);
  const heldMs = node.http.store.peek().timeMs - grantedMs;
  const locks = await all(owner.locks('jobs/', { pageSize: 1 }));
  expect(locks.map(({ name }) => name)).toEqual(['jobs', 'jobs/\uffff', 'jobs/😀']);
  expect(locks[0]).toEqual({
    name: 'jobs',
    fence,
    lease,
    value: body.value,
    ttlMs: 30_000,
    remainingMs: 30_000 - heldMs,
    heldMs,
    token: 'app',
    waiters: 0,
  });
  await client.deletePrefix('jobs', { literal: true });
  expect(await all(client.locks())).toEqual([]);
});

test('leases are listed with their owners and key counts, also right after a prefix was deleted', async () => {
  const grant = (): Promise<Lease> => client.request('POST', '/lease', { body: { ttl: '1h' } });
  const [{ lease }] = await Promise.all([grant(), grant()]);
  const listed = async (): Promise<unknown> =>
    (await client.request<LeasePage>('GET', '/lease')).leases.find((each) => each.lease === lease);
  await client.putMany(
    Array.from({ length: 3000 }, (_, index) => [index === 0 ? 'stays' : `goes/${index}`, 'x'.repeat(200)] as const),
    { lease },
  );
  expect(await listed()).toMatchObject({ token: 'root', keyCount: 3000 });
  await client.deletePrefix('goes/');
  expect(await listed()).toMatchObject({ keyCount: 1 });
  expect(await get('/lease?limit=1')).toMatchObject({ leases: [{}], next: expect.any(String) });
});
