import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { TokenBucket } from 'limiter';
import type { BatchResult } from '../../../../src/shared/protocol/batches.js';
import type { Settings } from '../../../../src/platform/config/table/settings.js';
import { NoLeaderError } from '../../../../src/consensus/callers/consensus.errors.js';
import { Deferred } from '../../../../src/shared/lib/deferred.js';
import { AuditLog } from '../../../../src/services/auth/audit-log.js';
import { bearer, TokenNode } from '../../../support/http/token-node.js';
import { temporaryFolder } from '../../../support/temporary-folder.js';

let node: TokenNode;

async function start(settings: Partial<Settings> = {}): Promise<void> {
  node = await TokenNode.start(settings);
}

afterEach(() => {
  jest.restoreAllMocks();
  return node.http.close();
});

function send(operations: readonly unknown[], { query = '', headers = {} } = {}) {
  return node.send('POST', `/batch${query}`, { ...bearer(node.root), ...headers }, { operations });
}

async function run(...request: Parameters<typeof send>): Promise<(BatchResult | null)[]> {
  const response = await send(...request);
  expect([response.statusCode, response.body]).toEqual([200, expect.anything()]);
  return response.json<{ results: BatchResult[] }>().results;
}

const put = (key: string, more = {}) => ({ op: 'put', key, value: 1, ...more });
const get = (key: string, more = {}) => ({ op: 'get', key, ...more });
const puts = (count: number) => Array.from({ length: count }, (_, index) => put(`k${index}`));
const codesOf = (results: (BatchResult | null)[]) => results.map((result) => result && (result.code ?? result.status));
const keyed = { 'idempotency-key': 'batch-1' };

test('each write has a revision of its own, and the reads follow the writes', async () => {
  await start();
  const bytes = { value: '/w==', encoding: 'base64' };
  const operations = [
    get('a'),
    put('a', bytes),
    put('b', { ttl: '1m' }),
    { op: 'delete', key: 'b' },
    get('b'),
    get('b', { revision: 2 }),
  ];
  expect(await run(operations)).toEqual([
    { status: 200, revision: 3, item: { key: 'a', ...bytes, createRevision: 1, modRevision: 1, version: 1 } },
    { status: 200, revision: 1 },
    { status: 200, revision: 2 },
    { status: 200, revision: 3, deleted: 1 },
    { status: 404, code: 'KEY_NOT_FOUND', detail: expect.any(String), revision: 3 },
    { status: 200, revision: 2, item: { key: 'b', value: 1, createRevision: 2, modRevision: 2, version: 1 } },
  ]);
});

test('an operation fails alone', async () => {
  await start({ valueBytesMax: 1024 });
  const cases = [
    [put('a', { ifRevision: 0 }), 200],
    [put('a', { ifRevision: 0 }), 'CONDITION_FAILED'],
    [put('a', { ifRevision: 1 }), 200],
    [put('b', { ifRevision: '*' }), 'CONDITION_FAILED'],
    [put('b', { lease: 'abc' }), 'LEASE_NOT_FOUND'],
    [put('b', { lock: 'l', fence: 1 }), 'LOCK_LOST'],
    [put('b', { lock: 'l' }), 'INVALID_PARAMETER'],
    [put('b', { ttl: 5 }), 'INVALID_PARAMETER'],
    [put('b', { value: 'x'.repeat(1024) }), 'VALUE_TOO_LARGE'],
    [put(''), 'INVALID_KEY'],
    [{ op: 'list', prefix: '' }, 'INVALID_PARAMETER'],
    [7, 'INVALID_JSON'],
    [get('a', { revision: 99 }), 'INVALID_PARAMETER'],
    [put('c'), 200],
  ];
  expect(codesOf(await run(cases.map(([operation]) => operation)))).toEqual(cases.map(([, code]) => code));
  expect(node.http.store.revision()).toBe(3);
});

test('permissions are checked for each operation', async () => {
  await start();
  const headers = bearer(await node.createToken({ access: 'write', prefix: 'own/' }));
  await node.require(true);
  expect(await run([put('own/a'), put('other'), get('own/a'), get('other')], { headers })).toMatchObject([
    { status: 200 },
    { status: 403, rule: { access: 'write', key: 'other' } },
    { status: 200 },
    { status: 403, rule: { access: 'read', key: 'other' } },
  ]);
});

test.each([
  [256, 200],
  [257, 400],
  [0, 200],
])('%i operations get status %i', async (count, status) => {
  await start();
  expect((await send(puts(count))).statusCode).toBe(status);
  expect(node.http.store.revision()).toBe(status === 200 ? count : 0);
});

describe('a retry', () => {
  test('gets every result of its writes again, and reads anew', async () => {
    await start();
    const operations = [put('a'), put('b', { ifRevision: '*' }), get('b')];
    const first = await run(operations, { headers: keyed });
    await run([put('b')]);
    const again = await run(operations, { headers: keyed });
    expect(again.slice(0, 2)).toEqual(first.slice(0, 2));
    expect(codesOf(again)).toEqual([200, 'CONDITION_FAILED', 200]);
    expect((await send([put('a')], { headers: keyed })).json()).toMatchObject({ code: 'IDEMPOTENCY_KEY_REUSED' });
  });

  test('leaves out what it skips, and so does an attempt that arrives after it', async () => {
    await start();
    expect(codesOf(await run(puts(3), { headers: keyed, query: '?skip=0,2' }))).toEqual([null, 200, null]);
    expect(codesOf(await run(puts(3), { headers: keyed }))).toEqual([null, 200, null]);
    expect(node.http.store.revision()).toBe(1);
    expect((await send(puts(3), { query: '?skip=3' })).statusCode).toBe(400);
  });

  test('that skips every write costs one request, and no later attempt applies any', async () => {
    jest.spyOn(TokenBucket.prototype, 'drip').mockReturnValue(false);
    await start({ clientRequestsPerSecond: 4 });
    expect(await run(puts(3), { headers: keyed, query: '?skip=0,1,2' })).toEqual([null, null, null]);
    expect(await run(puts(3), { headers: keyed })).toEqual([null, null, null]);
    await run(puts(2));
    expect(node.http.store.revision()).toBe(2);
  });

  test('gets the results of the skipped writes that an earlier attempt has applied', async () => {
    await start();
    const first = await run(puts(3), { headers: keyed });
    expect(await run(puts(3), { headers: keyed, query: '?skip=0,1,2' })).toEqual(first);
  });
});

describe('reads', () => {
  test('share one barrier, count as operations, and never enter the log', async () => {
    await start();
    const [read, propose] = [jest.spyOn(node.http.raft, 'read'), jest.spyOn(node.http.raft, 'propose')];
    await run([get('a'), get('b'), get('c')], { query: '?level=consistent' });
    expect(read.mock.calls).toEqual([['consistent', expect.objectContaining({ operations: 3 })]]);
    expect(propose).not.toHaveBeenCalled();
  });

  test('that fail take the request along, unless its writes were applied', async () => {
    await start();
    jest.spyOn(node.http.raft, 'read').mockRejectedValue(new NoLeaderError('none'));
    expect((await send([get('a')])).json()).toMatchObject({ code: 'NO_LEADER' });
    expect(codesOf(await run([put('a'), get('a')]))).toEqual([200, 'NO_LEADER']);
  });

  test('beyond 1 MiB of values are refused alone', async () => {
    await start();
    await run([put('large', { value: 'x'.repeat(1024 * 1024 - 2) }), put('small')]);
    expect(codesOf(await run([get('large'), get('large'), get('none')]))).toEqual([
      200,
      'RESULT_TOO_LARGE',
      'KEY_NOT_FOUND',
    ]);
    expect(codesOf(await run([get('small'), get('large'), get('small')]))).toEqual([200, 'RESULT_TOO_LARGE', 200]);
  });

  test('above their maxBytes are refused alone, and take nothing from the others', async () => {
    await start();
    await run([put('large', { value: 'x'.repeat(1024 * 1024 - 2) }), put('small', { value: 'é' })]);
    const reads = [get('large', { maxBytes: 4 }), ...[4, 3, -1].map((maxBytes) => get('small', { maxBytes }))];
    expect(codesOf(await run(reads))).toEqual(['RESULT_TOO_LARGE', 200, 'RESULT_TOO_LARGE', 'INVALID_PARAMETER']);
  });
});

test('the rate limit counts operations, but not those of a retry that took effect', async () => {
  jest.spyOn(TokenBucket.prototype, 'drip').mockReturnValue(false);
  await start({ clientRequestsPerSecond: 10 });
  expect((await send(puts(11))).json()).toMatchObject({
    limit: 'requests',
    detail: expect.stringContaining('fewer operations'),
  });
  await run(puts(6), { headers: keyed });
  expect((await send(puts(4))).json()).toMatchObject({
    limit: 'requests',
    detail: expect.stringContaining('Retry-After'),
  });
  await run(puts(6), { headers: keyed });
  expect(node.http.store.revision()).toBe(6);
  expect((await node.send('GET', '/metrics', bearer(node.root))).body).toContain(
    'client_refusals_total{token="root",limit="requests"} 15',
  );
});

test('reads count even under the key of a write that took effect', async () => {
  jest.spyOn(TokenBucket.prototype, 'drip').mockReturnValue(false);
  await start({ clientRequestsPerSecond: 10 });
  await run(puts(1), { headers: keyed });
  expect(
    (
      await send(
        puts(10).map(({ key }) => get(key)),
        { headers: keyed },
      )
    ).statusCode,
  ).toBe(429);
});

test('a retry with an unknown outcome exceeds the rate, and the next request waits for that', async () => {
  jest.spyOn(TokenBucket.prototype, 'drip').mockReturnValue(false);
  await start({ clientRequestsPerSecond: 10 });
  await run(puts(15), { headers: { ...keyed, 'idempotency-age': '1s' } });
  expect((await send(puts(1), { headers: { 'idempotency-key': 'next', 'idempotency-age': '1s' } })).statusCode).toBe(
    429,
  );
});

test('batches wait while as many of their writes are pending as the node takes, and single writes do not', async () => {
  await start({ proposalsPendingMax: 10 });
  const { raft } = node.http;
  const [propose, proposed, held] = [raft.propose.bind(raft), new Deferred<unknown>(), new Deferred<void>()];
  jest.spyOn(raft, 'propose').mockImplementationOnce(async (command, options) => {
    proposed.resolve(options.operations);
    await held.promise;
    return propose(command, options);
  });
  const first = run(puts(10));
  expect(await proposed.promise).toBe(10);
  const waiting = run(puts(2), { query: '?timeout=1m' });
  expect((await send(puts(2), { query: '?timeout=20ms' })).json()).toMatchObject({ code: 'OVERLOADED' });
  expect((await node.send('PUT', '/key/single', bearer(node.root), 1)).json()).toEqual({ revision: 1 });
  held.resolve();
  await Promise.all([first, waiting]);
  expect(node.http.store.revision()).toBe(13);
});

test('the audit log has a line for each write', async () => {
  const folder = temporaryFolder();
  const auditFile = join(folder, 'audit.log');
  await start({ auditFile });
  await run([put('a'), get('a'), { op: 'delete', key: 'b', ifRevision: 7 }]);
  // Writes the pending lines.
  await node.http.app.get(AuditLog).onApplicationShutdown();
  const lines = (await readFile(auditFile, 'utf8')).trimEnd().split('\n');
  expect(lines.map((line): unknown => JSON.parse(line))).toMatchObject([
    { action: 'put', on: { key: 'a' }, outcome: 'done', revision: 1, token: { name: 'root' } },
    { action: 'delete', on: { key: 'b' }, outcome: 'CONDITION_FAILED' },
  ]);
});
