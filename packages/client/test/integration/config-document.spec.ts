import { randomUUID } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, jest } from '@jest/globals';
import { Logger } from '@nestjs/common';
import { z } from 'zod';
import { until } from '../../../../test/support/eventually.js';
import { exactJson, RaftdbClient } from '../../src/index.js';
import type { ClientOptions } from '../../src/index.js';
import { LiveConfig, RaftdbHealth, storedConfig } from '../../src/nestjs/index.js';
import type { LiveDocumentOptions } from '../../src/nestjs/index.js';
import type { TestServer } from '../../src/testing/test-server.js';
import { optionsThrough, optionsWithOutage, startTestServer } from '../support/in-memory-server.js';

const key = 'config/shop';
const schema = z.object({ percent: z.number().default(0) }).refine(({ percent }) => Promise.resolve(percent <= 100));
type Values = z.infer<typeof schema>;

class Settings extends LiveConfig<Values> {}

const clients: RaftdbClient[] = [];
let server: TestServer;
/** Separates the keys of each test. */
let namespace: string;
let store: RaftdbClient;
let folder: string;
let copyFile: string;
let logged: unknown[];

beforeAll(async () => {
  server = await startTestServer();
});

afterAll(() => server.stop());

beforeEach(() => {
  namespace = `${randomUUID()}/`;
  store = connect(server.options());
  folder = mkdtempSync(join(tmpdir(), 'raftdb-document-'));
  copyFile = join(folder, 'copy.json');
  logged = [];
  jest.spyOn(Logger.prototype, 'error').mockImplementation((line: unknown) => void logged.push(line));
  jest.spyOn(Logger.prototype, 'warn').mockImplementation(() => undefined);
});

afterEach(async () => {
  await Promise.all(clients.splice(0).map((client) => client.close()));
  jest.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

function connect(options: ClientOptions): RaftdbClient {
  const client = new RaftdbClient({ ...options, namespace });
  clients.push(client);
  return client;
}

async function start(options: Partial<LiveDocumentOptions<Values>> = {}, client = store): Promise<Settings> {
  return Settings.provide({ key, schema, ...options }).useFactory(client);
}

function load(options: object = {}): Promise<object> {
  return storedConfig({ ...server.options(), namespace, key, ...options })();
}

async function after(settings: Settings, write: () => unknown): Promise<unknown> {
  return (await Promise.all([new Promise((resolve) => settings.onChange(resolve)), write()]))[0];
}

it('starts with the defaults, follows only its key in a namespace, and withholds invalid versions and deletions', async () => {
  const app = store.namespace('prod/');
  const settings = await start({ copyFile }, app);
  await until(() => settings.ageMs < Infinity);
  expect([settings.values, settings.status.state]).toEqual([{ percent: 0 }, 'active']);
  await app.putMany({ [`${key}/percent`]: 1, [`${key}ping`]: 2 });
  expect(await after(settings, () => app.put(key, { percent: 5 }))).toEqual({ percent: 5 });
  await app.put(key, { percent: 'many' });
  await until(() => logged.length === 1);
  await app.delete(key);
  await until(() => logged.length === 2);
  expect(logged).toEqual([expect.stringContaining('config/shop at percent: '), expect.stringContaining('was deleted')]);
  expect([settings.values, readFileSync(copyFile, 'utf8')]).toEqual([{ percent: 5 }, '{"percent":5}']);
  expect(settings.status).toMatchObject({ name: key, state: 'retrying', withheldKeys: [key] });
  expect(await load({ schema, namespace: `${namespace}prod/` })).toEqual({ percent: 5 });
  expect(await after(settings, () => app.put(key, { percent: 6 }))).toEqual({ percent: 6 });
  expect(settings.status).toEqual({ kind: 'configuration', name: key, state: 'active', error: null, inactiveMs: 0 });
});

it.each([
  ['invalid', () => store.put(key, { percent: 101 })],
  ['deleted', () => store.delete(key)],
])('starts with the last valid version if the document is %s, and reports that once', async (_name, damage) => {
  await store.put(key, { percent: 4 });
  await load({ copyFile });
  const { revision } = await store.put(key, { percent: 5 });
  await damage();
  const onError = jest.fn();
  const settings = await start({ copyFile, onError });
  const status = { state: 'retrying', error: expect.any(Error), withheldKeys: [key] };
  expect([settings.values, settings.status]).toMatchObject([{ percent: 5 }, status]);
  await until(() => settings.ageMs < Infinity);
  expect(settings.status).toMatchObject(status);
  expect(logged).toEqual([expect.stringContaining(`version of "config/shop", from revision ${revision}.`)]);
  expect(onError).toHaveBeenCalledTimes(1);
  expect(await new RaftdbHealth(store).isHealthy('s', 20_000)).toEqual({
    s: { status: 'up', message: expect.stringContaining(key) },
  });
});

it.each([
  ['invalid', () => store.put(key, { percent: 101 })],
  ['deleted', () => store.delete(key)],
])("does not start with whenInvalid: 'fail' if the document is %s, but keeps running", async (word, damage) => {
  const options = { schema, copyFile, whenInvalid: 'fail' } as const;
  const settings = await start(options);
  await after(settings, () => store.put(key, { percent: 5 }));
  await damage();
  await expect(start(options)).rejects.toThrow(word);
  await expect(load(options)).rejects.toThrow(word);
  await until(() => settings.status.state === 'retrying');
  expect(settings.values).toEqual({ percent: 5 });
});

it("does not start from the copy of a folder with whenInvalid: 'fail', or with a misspelled one", async () => {
  const options = { key: undefined, prefix: 'f/', schema, copyFile };
  await load(options);
  await store.put('f/percent', 101);
  expect(await load(options)).toEqual({ percent: 0 });
  await expect(load({ ...options, whenInvalid: 'fail' })).rejects.toThrow('is invalid');
  await expect(load({ ...options, whenInvalid: 'throw' })).rejects.toThrow(TypeError);
});

it('names only the key and the path in the health check, and logs no object that a schema quotes', async () => {
  const db = z
    .any()
    .refine((value) => value === 1, { error: ({ input }) => `must fit (was ${JSON.stringify(input)})` });
  await store.put(key, { percent: 1, db: 1 });
  await start({ schema: z.object({ percent: z.int(), db }) });
  await store.put(key, { percent: 1, db: { password: 'made-up' } });
  await until(() => logged.length === 1);
  const { s } = await new RaftdbHealth(store).isHealthy('s', { timeoutMs: 20_000, include: 'all', graceMs: 0 });
  expect(s.message).toBe(
    `The configuration "${key}" is retrying: The stored values of "${key}" are invalid and not in use. Check "db".`,
  );
  expect(logged).toEqual([expect.stringContaining('at db: must fit. Keeping')]);
});

it('prefers the copy to the defaults if the store has forgotten the document', async () => {
  await load({ schema, copyFile });
  expect([await load({ schema, copyFile }), logged]).toEqual([{ percent: 0 }, []]);
  writeFileSync(copyFile, '{"percent":77}');
  const settings = await start({ copyFile });
  await until(() => settings.ageMs < Infinity);
  expect([settings.values, settings.status.withheldKeys]).toEqual([{ percent: 77 }, [key]]);
  expect(logged).toEqual([expect.stringContaining('from the copy')]);
  expect(readFileSync(copyFile, 'utf8')).toBe('{"percent":77}');
});

it('tries ten large versions over several pages, and then the copy', async () => {
  const padding = 'x'.repeat(2 ** 20 - 100);
  await store.put(key, { percent: 5, padding });
  for (let count = 0; count < 9; count += 1) {
    await store.put(key, { percent: 101, padding });
  }
  let pages = 0;
  const counting = optionsThrough(server, ({ path }, send) => {
    pages += Number(path.includes('history'));
    return send();
  });
  expect(await load({ ...counting, schema, copyFile })).toEqual({ percent: 5 });
  expect(pages).toBeGreaterThan(1);
  await store.put(key, { percent: 'many' });
  await expect(load({ schema })).rejects.toThrow('config/shop at percent: ');
  expect(await load({ schema, copyFile })).toEqual({ percent: 5 });
  expect(logged.at(-1)).toContain(`from the copy in ${copyFile}.`);
});

it('finds the last valid version once the outage in which it started is over', async () => {
  await store.put(key, { percent: 5 });
  await store.delete(key);
  let isDown = true;
  const settings = await start({ whenUnreachable: 'empty' }, connect(optionsWithOutage(server, () => isDown)));
  expect(settings.values).toEqual({ percent: 0 });
  expect(await after(settings, () => (isDown = false))).toEqual({ percent: 5 });
  expect(settings.status.withheldKeys).toEqual([key]);
});

it('reads the history again at the next event if that has failed', async () => {
  await store.put(key, { percent: 5 });
  await store.delete(key);
  let isDown = true;
  const client = connect(optionsWithOutage(server, ({ path }) => isDown && path.includes('history')));
  const settings = await start({ whenUnreachable: 'empty' }, client);
  await until(() => settings.status.withheldKeys !== undefined);
  isDown = false;
  expect(await after(settings, () => store.put(key, { percent: 101 }))).toEqual({ percent: 5 });
});

it('does not take an unreachable history for an empty one', async () => {
  await store.put(key, { percent: 5 });
  await store.delete(key);
  await expect(load(optionsWithOutage(server, ({ path }) => path.includes('history')))).rejects.toMatchObject({
    code: 'NO_LEADER',
  });
});

it.each([
  ['odd names', JSON, { '/login': { '': 1, 'a/b': {} }, ['__proto__']: { value: null } }],
  ['exactJson', exactJson, { value: 1 }],
  ['an array', JSON, [{ key: 'a', value: 1 }]],
  ['bytes', JSON, Uint8Array.of(255)],
])('delivers a document with %s unchanged, also from the copy', async (_name, json, document) => {
  await store.put(key, document);
  const options = { json, copyFile, whenUnreachable: 'copy', schema: (value: unknown) => value };
  expect(json.stringify(await load(options))).toBe(JSON.stringify(document));
  expect(json.stringify(await load({ ...options, ...optionsWithOutage(server, () => true) }))).toBe(
    JSON.stringify(document),
  );
});

it('names the cause when it cannot start', async () => {
  await expect(load({ prefix: 'config/' })).rejects.toThrow('either a key');
  await expect(load({ key: undefined })).rejects.toThrow('either a key');
  await expect(load({ schema: z.object({ a: z.int() }) })).rejects.toThrow('"config/shop" does not exist');
  await store.put(key, '{"percent":5}');
  await expect(load()).rejects.toThrow('config/shop: expected a JSON object');
});

it('keeps a rejected string out of its error', async () => {
  await store.put(key, { password: 'hunter2' });
  const issues = [{ message: 'received "hunter2"', path: [{ key: 'password' }], input: 'hunter2' }];
  const shown = await load({ schema: { '~standard': { validate: () => ({ issues }) } } }).catch(inspect);
  expect(shown).toContain('at password: received a string');
  expect(shown).not.toContain('hunter2');
});

it.each([
  [{ percent: 5 }, 5],
  [undefined, 0],
])('needs only get() of a mocked client, which returns %j', async (document, percent) => {
  const settings = await start({}, { get: () => Promise.resolve(document) } as never);
  await new Promise(setImmediate);
  expect([settings.values, logged]).toEqual([{ percent }, []]);
});
