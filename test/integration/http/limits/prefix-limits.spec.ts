import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { Scheduler } from '../../../../src/consensus/ports/scheduler.port.js';
import { ReadBarrier } from '../../../../src/services/gateway/read-barrier.js';
import { Random } from '../../../../src/shared/lib/random.js';
import { limitLevel } from '../../../../src/state-machine/index.js';
import type { Rule } from '../../../../src/state-machine/index.js';
import { pick } from '../../../support/draw.js';
import { bearer, TokenNode } from '../../../support/http/token-node.js';
import { recount, wrongTotals } from '../../../support/state-machine/recount.js';

let node: TokenNode;

async function send(line: string, body?: unknown, token = node.root): Promise<Record<string, unknown>> {
  const [method, url] = line.split(' ') as ['PUT', string];
  const payload = body instanceof Buffer ? body : JSON.stringify(body);
  const response = await node.http.app.inject({ method, url, payload, headers: bearer(token) });
  return { status: response.statusCode, ...response.json<object>() };
}

async function tokenFor(...rules: Rule[]): Promise<string> {
  return String((await send('POST /token', { name: 'shop', rules })).token);
}

const write = (keys: readonly string[]) => send('POST /key', Object.fromEntries(keys.map((key) => [key, 1])));
const backup = async () => (await node.send('GET', '/backup', bearer(node.root))).rawPayload;
const metrics = async () => (await node.send('GET', '/metrics', bearer(node.root))).body.split('\n');

beforeEach(async () => {
  node = await TokenNode.start({ requestTimeoutMs: 60_000 });
});

afterEach(() => node.http.close());

test('every kind of write gets 507 with the prefix, and the metrics name its token', async () => {
  const shop = await tokenFor({ access: 'write', prefix: 'shop/' });
  await write(['shop/a', 'shop/b']);
  expect(await send('PUT /limit?prefix=shop/', { maxKeys: 1 })).toMatchObject({ keys: 2, bytes: 438, exceeded: true });
  const full = {
    status: 507,
    code: 'STORAGE_FULL',
    prefix: 'shop/',
    maxKeys: 1,
    detail: expect.stringContaining('"shop/"'),
  };
  const put = { op: 'put', key: 'shop/c', value: 1 };
  expect(await send('PUT /key/shop/c', 1, shop)).toMatchObject(full);
  expect(await send('POST /increment/shop/c', undefined, shop)).toMatchObject(full);
  expect(await send('POST /txn', { then: [put] }, shop)).toMatchObject(full);
  const operations = [put, { ...put, key: 'shop/a' }, { op: 'increment', key: 'shop/d' }];
  expect(await send('POST /batch', { operations }, shop)).toMatchObject({ results: [full, { status: 200 }, full] });
  expect(await metrics()).toEqual(
    expect.arrayContaining([
      'raftdb_client_requests_total{token="shop"} 6',
      'raftdb_client_refusals_total{token="shop",limit="prefix"} 5',
      'raftdb_prefix_used{prefix="shop/",resource="keys"} 2',
      'raftdb_prefix_limit{prefix="shop/",resource="keys"} 1',
    ]),
  );
  expect(await send('DELETE /limit?prefix=shop/')).toEqual({ status: 200, deleted: 1 });
  expect(await send('PUT /key/shop/c', 1, shop)).toMatchObject({ status: 200 });
  const after = await metrics();
  expect(after).toContain('raftdb_client_requests_total{token="shop"} 7');
  expect(after.filter((line) => line.startsWith('raftdb_prefix'))).toEqual([]);
});

test('only an admin changes limits, and others see those of the prefixes that they may read', async () => {
  const shop = await tokenFor({ access: 'write', prefix: 'shop/' });
  for (const prefix of ['shop/', 'shop/carts/', 'sh', 'other/']) {
    await send(`PUT /limit?prefix=${prefix}`, { maxBytes: 1000 });
  }
  expect(await send('PUT /limit?prefix=shop/', { maxBytes: 9999 }, shop)).toMatchObject({ status: 403 });
  expect(await send('DELETE /limit?prefix=shop/', undefined, shop)).toMatchObject({ status: 403 });
  expect(await send('GET /limit', undefined, shop)).toMatchObject({
    limits: [{ prefix: 'shop/', maxBytes: 1000, maxKeys: null, exceeded: false }, { prefix: 'shop/carts/' }],
  });
});

test.each([
  ['', { maxKeys: 1 }, 'not empty'],
  ['a%00', { maxKeys: 1 }, 'NUL'],
  ['a/', {}, 'maxBytes, maxKeys or both'],
  ['a/', { maxKeys: 0 }, 'at least 1'],
  ['a/', { maxBytes: '1MiB' }, 'maxBytes'],
  ['a/', { maxBytes: 1.5 }, 'maxBytes'],
  ['a/', { maxKeys: 1, bytes: 5 }, 'maxBytes'],
])('the prefix %j with %j is refused', async (prefix, body, reason) => {
  const refusal = { status: 400, detail: expect.stringContaining(reason) };
  expect(await send(`PUT /limit?prefix=${prefix}`, body)).toMatchObject(refusal);
  expect(await send('GET /limit')).toEqual({ status: 200, limits: [] });
});

test('a restore ignores limits, brings those of its backup, and leaves those of other prefixes', async () => {
  await write(['a/1', 'a/2', 'a/3']);
  const plain = await backup();
  await send('PUT /limit?prefix=a/', { maxKeys: 2, managed: true });
  const limited = await backup();
  await send('DELETE /key?prefix=a/');
  await send('PUT /limit?prefix=b/', { maxKeys: 1 });
  const restored = { prefix: 'a/', maxKeys: 2, managed: true, keys: 3, exceeded: true };
  await send('POST /restore', plain);
  expect(await send('GET /limit')).toMatchObject({ limits: [restored, { prefix: 'b/' }] });
  await send('PUT /limit?prefix=a/', { maxKeys: 9 });
  await send('POST /restore', limited);
  expect(await send('GET /limit')).toMatchObject({ limits: [restored, { prefix: 'b/' }] });
  expect(wrongTotals(node.http.store)).toEqual([]);
  // The eighth byte is the format, of which 0.8.0 reads up to 3.
  expect([plain[7], limited[7]]).toEqual([3, 4]);
});

test('below its level, a cluster shows the usage, but takes neither a limit nor a backup that has one', async () => {
  await send('PUT /limit?prefix=a/', { maxKeys: 2 });
  const limited = await backup();
  await node.http.close();
  node = await TokenNode.start({}, limitLevel - 1);
  await write(['a/1']);
  expect(await send('PUT /limit?prefix=a/', { maxKeys: 2 })).toMatchObject({ code: 'UPGRADE_PENDING' });
  expect(await send('POST /restore', limited)).toMatchObject({ code: 'UPGRADE_PENDING' });
  expect(await send('GET /usage')).toMatchObject({ folders: [{ prefix: 'a/', keys: 1 }] });
});

test('the usage equals a recount, for large and small folders beyond one page', async () => {
  const random = new Random(1);
  const keys = Array.from({ length: 20_000 }, (_, index) => {
    const folder = pick(random, ['big/', 'big/sub/', '\uffff/', '😀/', `u${index % 3000}/`, `u${index % 3000}`, 'x::']);
    return `${folder}${index}`;
  });
  await write([...new Set(keys)]);
  const usageOf = (prefix: string) => ({ prefix, ...recount(node.http.store, prefix) });
  for (const [prefix, delimiter, limit] of [
    ['', '/', 10_000],
    ['', '/', 7],
    ['big/', '/', 5],
    ['u1', '/', 9],
    ['', '::', 2],
  ] as const) {
    const inside = keys.filter((key) => key.startsWith(prefix) && key.includes(delimiter, prefix.length));
    const names = new Set(inside.map((key) => key.slice(0, key.indexOf(delimiter, prefix.length) + delimiter.length)));
    const byName = [...names].sort((left, right) => Buffer.compare(Buffer.from(left), Buffer.from(right)));
    const folders = byName
      .map(usageOf)
      .sort((left, right) => right.bytes - left.bytes)
      .slice(0, limit);
    expect(await send(`GET /usage?prefix=${prefix}&delimiter=${delimiter}&limit=${limit}`)).toEqual({
      status: 200,
      ...usageOf(prefix),
      folders,
      folderCount: names.size,
      partial: false,
    });
  }
});

test('a count that outlasts its timeout says so', async () => {
  await write(Array.from({ length: 20_000 }, (_, index) => String(index)));
  const barrier = node.http.app.get(ReadBarrier);
  const scan = barrier.scan.bind(barrier);
  jest.spyOn(barrier, 'scan').mockImplementationOnce(async (context, ...rest) => {
    const next = await scan(context, ...rest);
    jest.spyOn(context.deadline, 'timeoutMs', 'get').mockReturnValue(1);
    jest.spyOn(node.http.app.get(Scheduler), 'tryRun').mockReturnValue(false);
    return next;
  });
  expect(await send('GET /usage')).toMatchObject({ code: 'TIMEOUT', detail: expect.stringContaining('longer prefix') });
});

test('the usage counts only what the token may read', async () => {
  await write(['a/1', 'a/x/1', 'a/x/2', 'a/y/1', 'a/z', 'b/1', 'c']);
  const token = await tokenFor(
    { access: 'read', key: 'c' },
    { access: 'read', key: 'a/z' },
    { access: 'write', prefix: 'a/x/' },
    { access: 'read', prefix: 'a/x/1' },
    { access: 'read', key: 'a/x/2' },
  );
  const usage = (prefix: string) => send(`GET /usage?prefix=${prefix}`, undefined, token);
  expect(await usage('')).toMatchObject({ keys: 4, partial: true, folders: [{ prefix: 'a/', keys: 3 }] });
  expect(await usage('a/')).toMatchObject({ keys: 3, partial: true, folders: [{ prefix: 'a/x/', keys: 2 }] });
  expect(await usage('a/x/')).toMatchObject({ keys: 2, partial: false, folders: [] });
  expect(await usage('b/')).toMatchObject({ status: 403 });
});
