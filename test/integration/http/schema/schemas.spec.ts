import { readFileSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, beforeEach, expect, jest, test } from '@jest/globals';
import { parse } from 'yaml';
import { schemaBytesMax, schemaLevel } from '../../../../src/state-machine/index.js';
import { backupFile } from '../../../tools/fuzz/backups.js';
import { bearer, TokenNode } from '../../../support/http/token-node.js';

let node: TokenNode;

const scope = { prefix: 'flags/' };
const schema = { type: 'object', properties: { percent: { maximum: 100 } } };
const [good, bad] = [{ percent: 1 }, { percent: 101 }];
const violation = { key: 'flags/a', path: '/percent', rule: 'maximum', message: 'must be <= 100', scope };
const put = (value: unknown, key = 'flags/a') => ({ op: 'put', key, value });
const many = (prefix: string, value: unknown) =>
  Object.fromEntries(Array.from({ length: 2100 }, (_, index) => [prefix + String(index), value]));

async function send(line: string, body?: unknown, headers = {}): Promise<Record<string, unknown>> {
  const [method, url] = line.split(' ') as ['PUT', string];
  const payload = body instanceof Buffer ? body : JSON.stringify(body);
  const response = await node.http.app.inject({ method, url, payload, headers: { ...bearer(node.root), ...headers } });
  return { status: response.statusCode, ...response.json<object>() };
}

const attach = () => send('PUT /schema?prefix=flags/', schema);
const detach = () => send('DELETE /schema?prefix=flags/');

/** Lets another node's change enter the log between this node's validation and its next command. */
function overtake(command: Parameters<TokenNode['apply']>[0]): void {
  const { raft } = node.http;
  jest.spyOn(raft, 'propose').mockImplementationOnce(async (...proposal) => {
    await node.apply(command);
    return raft.propose(...proposal);
  });
}

beforeAll(async () => {
  node = await TokenNode.start({ requestTimeoutMs: 60_000 });
});

beforeEach(async () => {
  await send('DELETE /key?prefix=flags/');
  await attach();
});

afterEach(() => {
  jest.restoreAllMocks();
});

afterAll(() => node.http.close());

test.each<[string, (value: unknown) => unknown]>([
  ['PUT /key/flags/a?ttl=1h', (value) => value],
  ['POST /key', (value) => ({ other: 1, 'flags/a': value })],
  ['POST /key?timeout=1m', (value) => ({ ...many('wide/', 1), ...many('flags/', good), 'flags/a': value })],
  ['POST /txn', (value) => ({ then: [put(1, 'other'), { op: 'txn', then: [put(value)] }] })],
])('%s is refused as a whole, also by a node that lags', async (line, bodyOf) => {
  const revision = node.http.store.revision();
  expect(await send(line, bodyOf(bad))).toMatchObject({
    status: 422,
    code: 'SCHEMA_VIOLATION',
    detail:
      'The value of "flags/a" at /percent must be <= 100 (rule "maximum" of the schema for "flags/"). Nothing was changed.',
    violation,
  });
  await detach();
  overtake({ kind: 'schema', step: 'attach', schema: { scope, isNested: false, text: JSON.stringify(schema) } });
  expect(await send(line, bodyOf(bad))).toMatchObject({ violation });
  expect(await send(line, bodyOf(good))).toMatchObject({ revision: revision + 1 });
  overtake({ kind: 'schema', step: 'detach', scope });
  expect(await send(line, bodyOf(bad))).toMatchObject({ revision: revision + 2 });
});

test('an operation of a batch fails alone, and so does its retry', async () => {
  const operations = [{ op: 'get', key: 'flags/a' }, put(good), put(bad), put(1, 'other')];
  const batch = () => send('POST /batch', { operations }, { 'idempotency-key': 'batch' });
  const results = [{ item: { value: good } }, { status: 200 }, { status: 422, violation }, { status: 200 }];
  expect([await batch(), await batch()]).toMatchObject([{ results }, { results }]);
  expect(await send('POST /batch?skip=2', { operations }, { 'idempotency-key': 'batch' })).toMatchObject({
    results: [{}, {}, { status: 422, detail: expect.stringContaining('at an earlier attempt') }, {}],
  });
  await detach();
  expect(await batch()).toMatchObject({ results: results.with(2, { status: 422 }) });
});

test('the retry of a write from before the schema gets its result', async () => {
  await detach();
  const write = () => send('PUT /key/flags/a', bad, { 'idempotency-key': 'early' });
  const first = await write();
  expect(await attach()).toEqual({
    status: 200,
    checked: 1,
    violations: [violation],
    next: null,
    warnings: [],
    sideEffects: [],
  });
  expect(await write()).toEqual({ ...first, status: 200 });
});

test('texts and bytes are checked, and lock holders are not', async () => {
  for (const body of [Buffer.from('{}'), Buffer.of(0xff)]) {
    expect(await send('PUT /key/flags/a?raw=true', body)).toMatchObject({ violation: { rule: 'type' } });
  }
  const { fence } = await send('POST /lock/flags/lock', { ttl: '1h' });
  expect(await send(`PUT /key/flags/a?lock=flags/lock&fence=${String(fence)}`, good)).toMatchObject({ status: 200 });
  expect(await attach()).toMatchObject({ checked: 1, violations: [] });
});

test('a dry run reports every value once over its pages, and attaches nothing', async () => {
  await send('POST /key', Object.fromEntries(Object.keys(many('dry/', 0)).map((key, index) => [key, index % 14])));
  const found: unknown[] = [];
  for (let after: string | null = ''; after !== null;) {
    const report = await send(`PUT /schema?prefix=dry/&dry-run=true&after=${after}`, { minimum: 1 });
    found.push(...(report.violations as { key: string }[]).map(({ key }) => key));
    after = report.next as string | null;
  }
  expect(found).toEqual(Array.from({ length: 150 }, (_, index) => `dry/${index * 14}`).sort());
  expect(await send('PUT /key/dry/0', 0)).toMatchObject({ status: 200 });
});

test('a token learns nothing of the schemas of other keys', async () => {
  const stranger = bearer(await node.createToken({ access: 'write', prefix: 'other/' }));
  const reader = bearer(await node.createToken({ access: 'read', ...scope }));
  expect(await send('PUT /key/flags/a', bad, stranger)).toMatchObject({ status: 403 });
  expect(await send('POST /batch', { operations: [put(bad)] }, stranger)).toMatchObject({ results: [{ status: 403 }] });
  expect(await send('GET /schema', undefined, stranger)).toMatchObject({ schemas: [] });
  expect(await send('GET /schema', undefined, reader)).toMatchObject({ schemas: [{ ...scope, schema }] });
  expect(await send('PUT /schema?prefix=flags/&dry-run=true', false, reader)).toMatchObject({ status: 403 });
});

test('a restore replaces the schemas, unless its backup is from before there were any', async () => {
  const backup = (await node.send('GET', '/backup', bearer(node.root))).rawPayload;
  const empty = { revision: 1, level: schemaLevel, keyCount: 0, blocks: [], schemas: [], limits: [] };
  await detach();
  await send('PUT /schema?key=later', true);
  const damaged = await backupFile({ ...empty, schemas: [{ scope, isNested: false, text: '{' }] });
  expect(await send('POST /restore', damaged)).toMatchObject({ code: 'INVALID_BACKUP' });
  for (const file of [backup, await backupFile({ ...empty, level: schemaLevel - 1 })]) {
    expect(await send('POST /restore', file)).toMatchObject({ status: 200 });
    expect(await send('GET /schema')).toEqual({
      status: 200,
      schemas: [{ ...scope, nested: false, digest: expect.any(Number), schema }],
    });
  }
});

test.each([
  ['', 'INVALID_PARAMETER', true],
  ['key=a&prefix=a', 'INVALID_PARAMETER', true],
  ['prefix=a&nested=true', 'INVALID_PARAMETER', true],
  ['key=a&after=a', 'INVALID_PARAMETER', true],
  ['key=a', 'INVALID_JSON', Buffer.from('type: string')],
  ['key=a', 'INVALID_SCHEMA', { type: 'word' }],
  ['key=a', 'BODY_TOO_LARGE', { title: 'a'.repeat(schemaBytesMax) }],
])('PUT /schema?%s: %s', async (query, code, body) => {
  expect(await send(`PUT /schema?${query}`, body)).toMatchObject({ code });
});

test("the chart's schema is stored as 2020-12, which earlier releases evaluate, and checks the chart's values", async () => {
  const values = parse(readFileSync('helm/values.yaml', 'utf8')) as object;
  expect(await send('PUT /schema?key=chart', readFileSync('helm/values.schema.json'))).toMatchObject({ warnings: [] });
  expect((await send('GET /schema')).schemas).toContainEqual({
    key: 'chart',
    nested: false,
    digest: expect.any(Number),
    schema: expect.objectContaining({ $schema: 'https://json-schema.org/draft/2020-12/schema' }),
  });
  expect(await send('PUT /key/chart', values)).toMatchObject({ status: 200 });
  expect(await send('PUT /key/chart', { ...values, image: { tga: 'latest' } })).toMatchObject({
    detail: expect.stringContaining('"chart" at /image must NOT have additional properties: "tga"'),
    violation: { path: '/image', member: 'tga' },
  });
  await send('DELETE /schema?key=chart');
});

test('only a nested schema gets a warning for required', async () => {
  const dryRun = (nested: boolean) =>
    send(`PUT /schema?prefix=a/&dry-run=true&nested=${nested}`, { required: ['a', 'b'] });
  expect(await dryRun(true)).toMatchObject({ warnings: [expect.stringContaining('each key is checked alone')] });
  expect(await dryRun(false)).toMatchObject({ warnings: [] });
});
