import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { z } from 'zod';
import { exactJson, RaftdbClient } from '../../src/index.js';
import type { TestServer } from '../../src/testing/test-server.js';
import { startTestServer } from '../support/in-memory-server.js';

let server: TestServer;
let store: RaftdbClient;

beforeAll(async () => {
  server = await startTestServer();
  store = new RaftdbClient(server.options());
});

afterAll(async () => {
  await store.close();
  await server.stop();
});

describe('a rule that only the application can check', () => {
  const pool = z.object({ min: z.int(), max: z.int() });
  const refined = pool.refine(({ min, max }) => Promise.resolve(min < max), { path: ['min'], error: 'too high' });

  it.each([
    ['JSON', JSON],
    ['exactJson', exactJson],
  ])('is applied to the stored document by a client with %s', async (name, json) => {
    const app = new RaftdbClient({ ...server.options(), namespace: `${name}/`, json });
    const scope = { key: 'pool' };
    const violation = {
      ...scope,
      scope,
      path: '/min',
      rule: 'application',
      message: expect.stringContaining('too high'),
    };
    await app.put('pool', { min: 5, max: 5 });
    await expect(app.publishSchema(scope, refined)).rejects.toMatchObject({
      code: 'SCHEMA_VIOLATION',
      details: { violation },
    });
    expect(await app.publishSchema(scope, refined, { dryRun: true })).toMatchObject({ violations: [violation] });
    expect(await app.listSchemas()).toEqual([]);
    expect(await app.publishSchema(scope, refined, { force: true })).toMatchObject({ violations: [violation] });
    expect(await app.listSchemas()).toHaveLength(1);
    await app.put('pool', { min: 4, max: 5 });
    expect(await app.publishSchema(scope, refined)).toMatchObject({ checked: 1, violations: [] });
    await app.close();
  });

  it('cannot be applied to a deleted document, which causes a warning', async () => {
    await store.put('deleted', { min: 5, max: 5 });
    await store.delete('deleted');
    const { warnings } = await store.publishSchema({ key: 'deleted' }, refined);
    expect(warnings).toContainEqual(expect.stringContaining('"deleted" was deleted'));
  });

  it('counts as broken if it throws, and its message is concealed with the document', async () => {
    const throwing = z.string().transform((text) => BigInt(text));
    await store.put('thrown', 'made-up');
    await expect(store.publishSchema({ key: 'thrown' }, throwing)).rejects.toThrow(/not published.*made-up/);
    await expect(store.publishSchema({ key: 'thrown' }, throwing.meta({ writeOnly: true }))).rejects.toThrow(
      'whose message is concealed. Change',
    );
  });

  const even = z.int().refine((number) => number % 2 === 0);
  const named = z.object({ even }).meta({ id: 'named' });
  const tree = z.object({
    even,
    get children() {
      return z.array(tree);
    },
  });

  it.each<[string, z.ZodType, string | undefined]>([
    [
      'exact rules',
      z.object({ a: z.int().min(1), b: z.uuid(), c: z.string().startsWith('a'), d: z.enum(['a']) }),
      undefined,
    ],
    ['a caught error', even.catch(0), undefined],
    ['a URL', z.url().optional().describe('text'), '"m"'],
    ['a format without a pattern', z.jwt(), '"m"'],
    ['a lookahead', z.string().regex(/^(?!_)/), '"m"'],
    ['a flag', z.string().regex(/a/i), '"m"'],
    ['a trimmed string', z.string().trim().min(1), '"m"'],
    ['a coerced number', z.coerce.number().default(1), '"m"'],
    ['a pipe', z.string().pipe(z.uuid()), '"m"'],
    ['preprocessing', z.preprocess(Number, z.int()), '"m"'],
    ['a shared rule', z.object({ a: even, b: z.int(), c: even.nullable() }), '"m.a", "m.c"'],
    ['a shared definition', z.object({ a: named, b: named }), '"m.a.even", "m.b.even"'],
    ['collections', z.record(z.string(), z.array(z.tuple([z.int(), even]))), '"m.*.*.1"'],
    ['an intersection', z.object({ even }).and(refined), '"m.even", "m"'],
    ['recursion', tree, '"m.even"'],
  ])('is named in a warning: %s', async (_name, m, members) => {
    for (const scope of [{ key: 'warned' }, { prefix: 'warned/' }]) {
      const { warnings } = await store.publishSchema(scope, z.object({ m }), { dryRun: true });
      expect(warnings.map((each) => /rules for (.*)\. If/.exec(each)?.[1])).toEqual(
        members === undefined ? [] : [members],
      );
    }
  });
});

describe('the published schema of a URL', () => {
  it.each<[string, z.ZodType, string]>([
    ['plain', z.url().default('a:'), 'hooks.example/b'],
    ['a check', z.string().check(z.url()), '10.0.0.1:80'],
    ['with a pattern', z.url().endsWith('/b'), 'hooks.example/b'],
    ['for several protocols', z.url({ protocol: /^(https?|mongodb\+srv)$/ }), 'db.internal:5432/b'],
    ['for HTTP', z.httpUrl(), 'hooks.example:8080/b'],
  ])('refuses an address without a scheme: %s', async (key, webhook, address) => {
    await store.publishSchema({ key }, z.object({ webhook }));
    await store.put(key, { webhook: 'https://hooks.example/b' });
    await expect(store.put(key, { webhook: address })).rejects.toThrow(/webhook.* must be a URL/);
  });

  const skipped = fc.string({
    unit: fc.constantFrom(' ', '\t', '\n', '\r', '\u0001', '\u00a0', '\ufeff'),
    maxLength: 2,
  });
  const url = fc.oneof(
    fc.webUrl(),
    fc.constantFrom('HTTPS://例え.example', 'mailto:a@b', 'git+ssh://[::1]', 'a.b-1:', 'http:a.example', 'a.example/b'),
  );

  it.each<[string, z.ZodType]>([
    ['any', z.url()],
    ['HTTP', z.httpUrl({ normalize: true })],
    ['another protocol', z.url({ protocol: /^(?:https?|git\+ssh|a\.b-1)$/ })],
    ['an open-ended protocol', z.url({ protocol: /^http|ssh$/ })],
    [
      'completed',
      z
        .string()
        .overwrite((text) => `a:${text}`)
        .check(z.url()),
    ],
  ])('refuses nothing that Zod accepts: %s', async (key, schema) => {
    const sample = await fc.sample(fc.tuple(url, fc.nat(6), skipped), { seed: 1, numRuns: 2000 });
    const candidates = sample.map(
      ([text, position, inserted]) => text.slice(0, position) + inserted + text.slice(position),
    );
    const valid = candidates.filter((each) => schema.safeParse(each).success);
    expect(valid.length).toBeGreaterThan(200);
    await store.put(key, valid);
    expect(await store.publishSchema({ key }, z.array(schema))).toMatchObject({ checked: 1, violations: [] });
  });
});

it.each([{ key: 'secret' }, { prefix: 'secret/' }])('warns when a schema ends the concealment of %j', async (scope) => {
  const plain = z.object({ percent: z.int() });
  const warningsOf = async (schema: z.ZodType, options = {}) =>
    (await store.publishSchema(scope, schema, options)).warnings;
  const warnings = [expect.stringContaining('secrets in earlier versions')];
  expect(await warningsOf(plain.extend({ password: z.string().meta({ writeOnly: true }) }))).toEqual([]);
  expect(await store.putSchema(scope, true, { dryRun: true })).toMatchObject({ warnings });
  expect(await warningsOf(plain.meta({ writeOnly: true }))).toEqual([]);
  expect(await warningsOf(plain)).toEqual(warnings);
  expect(await warningsOf(plain)).toEqual([]);
});
