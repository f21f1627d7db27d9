import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { z } from 'zod';
import { exactJson, RaftdbClient } from '../../src/index.js';
import type { RaftdbError } from '../../src/index.js';
import type { TestServer } from '../../src/testing/test-server.js';
import { startTestServer } from '../support/in-memory-server.js';

let server: TestServer;
let store: RaftdbClient;

const outcomeOf = (write: Promise<unknown>) =>
  write.then(
    () => 'stored',
    (error: unknown) => ((error as RaftdbError).details.violation as { rule: string }).rule,
  );

beforeAll(async () => {
  server = await startTestServer();
  store = new RaftdbClient(server.options());
});

afterAll(async () => {
  await store.close();
  await server.stop();
});

it('attaches, continues the report, lists and deletes within a namespace', async () => {
  const [app, scope, schema] = [store.namespace('app/'), { prefix: 'n/' }, { type: 'integer' }];
  await store.putSchema({ key: 'outside' }, true);
  await app.putMany(Object.fromEntries(Array.from({ length: 101 }, (_, index) => [`n/${100 + index}`, 'text'])));
  expect(await app.putSchema(scope, schema)).toMatchObject({ checked: 100, next: 'n/199' });
  const rest = await app.putSchema(scope, schema, { dryRun: true, after: 'n/199' });
  expect(rest).toMatchObject({ violations: [{ key: 'n/200', scope }], next: null });
  expect(await app.listSchemas()).toEqual([{ ...scope, nested: false, digest: expect.any(Number), schema }]);
  expect([await app.deleteSchema(scope), await app.deleteSchema(scope)]).toEqual([true, false]);
});

it('changes a schema on the condition of its digest, and previews its deletion', async () => {
  const [app, scope, refused] = [store.namespace('conditional/'), { key: 'a' }, { code: 'CONDITION_FAILED' }];
  await app.putSchema(scope, { writeOnly: true }, { ifDigest: 0 });
  await expect(app.putSchema(scope, true, { ifDigest: 0 })).rejects.toMatchObject(refused);
  await expect(app.deleteSchema(scope, { ifDigest: 1 })).rejects.toMatchObject(refused);
  await expect(app.deleteSchema(scope, { ifDigest: undefined })).rejects.toThrow('unconditional');
  expect(await app.previewSchemaDeletion(scope)).toEqual({
    deleted: 1,
    warnings: [expect.stringContaining('concealing')],
  });
  const [attached] = await app.listSchemas({ level: 'stale' });
  expect(await app.deleteSchema(scope, { ifDigest: attached?.digest ?? 0 })).toBe(true);
});

it('lists a schema as plain JSON, whatever the format of values is', async () => {
  const exact = new RaftdbClient({ ...server.options(), namespace: 'exact/', json: exactJson });
  const schema = { properties: { value: { type: 'integer' } } };
  await exact.putSchema({ key: 'a' }, schema);
  expect(await exact.listSchemas()).toMatchObject([{ schema }]);
  await exact.close();
});

it('fails only the invalid ones of concurrent puts', async () => {
  await store.putSchema({ prefix: 'even/' }, { multipleOf: 2 });
  const numbers = Array.from({ length: 50 }, (_, index) => index);
  const outcomes = await Promise.all(numbers.map((number) => outcomeOf(store.put(`even/${number}`, number))));
  expect(outcomes).toEqual(numbers.map((number) => (number % 2 === 0 ? 'stored' : 'multipleOf')));
});

it('names the right method for each kind of schema', async () => {
  await expect(store.publishSchema('a/', { type: 'object' } as never)).rejects.toThrow('use putSchema');
  await expect(store.putSchema({ prefix: 'a/' }, z.object({}) as never)).rejects.toThrow('use publishSchema');
  await expect(store.putSchema({ key: 'converted' }, z.toJSONSchema(z.int()))).resolves.toMatchObject({ warnings: [] });
  await expect(store.deleteSchema('a/' as never)).rejects.toThrow(TypeError);
});

describe('a published Zod schema', () => {
  beforeAll(() =>
    store.publishSchema(
      'flags/',
      z.strictObject({
        percent: z.int().max(100).default(0),
        db: z.object({ host: z.hostname(), port: z.int(), required: z.boolean() }),
        limits: z.record(z.string(), z.number()),
        routes: z.array(z.object({ path: z.string().regex(/^\//) })),
        cache: z.discriminatedUnion('kind', [
          z.object({ kind: z.literal('off') }),
          z.object({ kind: z.literal('on'), size: z.int() }),
        ]),
        owner: z.email(),
        peers: z.array(z.object({ address: z.ipv6(), weight: z.int().catch(1) })),
        zone: z.string().regex(/^([a-z]{1,63}\.){1,125}$/),
        labels: z.looseRecord(z.string().regex(/^(?!_)/), z.string()),
        icon: z.emoji(),
        formats: z.tuple([z.uuid(), z.iso.datetime(), z.ipv6(), z.cidrv6(), z.iso.duration(), z.base64()]),
        since: z.coerce.date(),
        retries: z.coerce.number().default(1),
        hosts: z.preprocess((text) => String(text).split(','), z.array(z.string())),
        region: z.string().regex(/^eu$/i).optional(),
      }),
    ),
  );

  it.each([
    ['percent', 10, 'stored'],
    ['percent', '10', 'type'],
    ['percent', 101, 'maximum'],
    ['precent', 10, 'additionalProperties'],
    ['db/port', 5432, 'stored'],
    ['db/required', 'yes', 'type'],
    ['db', { port: 'x' }, 'type'],
    ['limits/search', 'many', 'type'],
    ['routes', [{}], 'required'],
    ['routes', [{ path: 'a' }], 'pattern'],
    ['cache/size', 5, 'stored'],
    ['cache/kind', 'maybe', 'anyOf'],
    ['peers', [{ address: '::ffff:192.0.2.1' }], 'stored'],
    ['owner', 5, 'type'],
    ['since', '2026-01-01', 'stored'],
    ['retries', '3', 'stored'],
    ['hosts', 'a,b', 'stored'],
    ['region', 'EU', 'stored'],
  ])('%s = %j: %s', async (key, value, outcome) => {
    expect(await outcomeOf(store.put(`flags/${key}`, value))).toBe(outcome);
  });
});

describe('the published schema of a document', () => {
  const named = z.object({ inner: z.object({ a: z.int() }) }).meta({ id: 'named' });
  const tree = z.object({
    get children() {
      return z.array(tree);
    },
  });
  const plain = z.object({ a: z.int(), b: z.int().default(1), c: z.int().catch(1) });
  const [unknown, missing] = ['additionalProperties', 'required'];

  it.each<[string, z.ZodType, unknown, string]>([
    ['defaults', plain, { a: 1 }, 'stored'],
    ['a typo', plain, { a: 1, bb: 1 }, unknown],
    ['a missing name', plain, {}, missing],
    ['a refined object', plain.refine(() => false).describe('text'), { a: 1, x: 1 }, unknown],
    ['a transformed object', plain.transform(({ a }) => a), { a: 1, x: 1 }, unknown],
    ['an omitted object', z.object({ db: plain.prefault({ a: 1, c: 1 }) }), {}, 'stored'],
    ['a nested typo', z.object({ db: plain.default({ a: 1, b: 1, c: 1 }) }), { db: { a: 1, x: 1 } }, unknown],
    ['a nested missing name', z.object({ db: plain.optional() }), { db: {} }, missing],
    ['a typo in an array', z.array(plain), [{ a: 1, x: 1 }], unknown],
    ['a record', z.record(z.string(), plain), { '/any': { a: 1 } }, 'stored'],
    ['a typo in a record', z.record(z.string(), plain), { any: { a: 1, x: 1 } }, unknown],
    ['a loose object', plain.loose(), { a: 1, x: 1 }, 'stored'],
    ['a typo in a union', plain.nullable(), { a: 1, x: 1 }, 'anyOf'],
    ['a typo in a recursive object', tree, { children: [{ children: [], x: 1 }] }, unknown],
    ['a reference', z.object({ one: named.describe('text') }), { one: { inner: { a: 1 } } }, 'stored'],
    ['a typo in a reference', z.object({ one: named.describe('text') }), { one: { inner: { a: 1 }, x: 1 } }, unknown],
    ['an intersection', plain.and(z.object({ x: z.int() })), { a: 1, x: 1 }, 'stored'],
    ['a loose intersection', plain.and(z.looseObject({})), { a: 1, x: 1 }, 'stored'],
    [
      'an intersection with a reference',
      named.and(z.object({ inner: z.object({ x: z.int() }), y: z.int() })),
      { inner: { a: 1, x: 1 }, y: 1 },
      'stored',
    ],
  ])('judges %s', async (key, schema, value, outcome) => {
    const { warnings } = await store.publishSchema({ key }, schema);
    expect(warnings).toHaveLength(/refined|transformed/.test(key) ? 1 : 0);
    expect(await outcomeOf(store.put(key, value))).toBe(outcome);
  });

  const secret = z.string().meta({ writeOnly: true });

  it.each<[string, z.ZodType]>([
    ['plain', secret],
    ['trimmed', secret.trim().optional()],
    ['coerced', z.coerce.string().meta({ writeOnly: true })],
    ['caught', z.object({ secret }).catch({ secret: '' })],
    ['preprocessed', z.preprocess((value) => value, z.object({ secret }))],
    ['piped', z.string().pipe(secret)],
  ])('keeps writeOnly on a %s member', async (name, member) => {
    const app = store.namespace(`${name}/`);
    await app.publishSchema({ key: 'config' }, z.object({ member }));
    expect(JSON.stringify(await app.listSchemas())).toContain('"writeOnly":true');
  });

  it('is refused if the stored document breaks it, unless it is forced', async () => {
    const [app, scope] = [store.namespace('forced/'), { key: 'config' }];
    await app.put('config', { a: 1, obsolete: 1 });
    const violation = { key: 'config', rule: unknown };
    await expect(app.publishSchema(scope, plain)).rejects.toMatchObject({
      code: 'SCHEMA_VIOLATION',
      message: expect.stringContaining('"obsolete"'),
      details: { violation },
    });
    expect(await app.publishSchema(scope, plain, { dryRun: true })).toMatchObject({ violations: [violation] });
    expect(await app.listSchemas()).toEqual([]);
    expect(await app.publishSchema(scope, plain, { force: true })).toMatchObject({ violations: [violation] });
    expect(await app.listSchemas()).toMatchObject([{ ...scope, nested: false }]);
  });
});
