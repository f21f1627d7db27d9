import { randomUUID } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, jest } from '@jest/globals';
import { Logger } from '@nestjs/common';
import { z } from 'zod';
import { RaftdbClient } from '../../src/index.js';
import { LiveConfig, RaftdbHealth, storedConfig } from '../../src/nestjs/index.js';
import type { LiveConfigOptions } from '../../src/nestjs/index.js';
import { ValidKeys } from '../../src/nestjs/config/valid-keys.js';
import type { TestServer } from '../../src/testing/test-server.js';
import { startTestServer } from '../support/in-memory-server.js';

const schema = z.object({
  percent: z.number(),
  killSwitch: z.boolean().default(false),
  db: z.object({ host: z.string(), port: z.number() }).optional(),
  mark: z.number().default(0),
});
type Values = z.infer<typeof schema>;

class Flags extends LiveConfig<Values> {}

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

beforeEach(async () => {
  namespace = `${randomUUID()}/`;
  store = new RaftdbClient({ ...server.options(), namespace });
  folder = mkdtempSync(join(tmpdir(), 'raftdb-config-'));
  copyFile = join(folder, 'flags.json');
  logged = [];
  jest.spyOn(Logger.prototype, 'error').mockImplementation((line: unknown) => void logged.push(line));
  await store.put('f/percent', 5);
});

afterEach(async () => {
  await store.close();
  jest.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

async function start(options: Partial<LiveConfigOptions<Values>> = {}): Promise<Flags> {
  return Flags.provide({ prefix: 'f/', schema, ...options }).useFactory(store);
}

/** The values after all writes so far, which a valid write of its own follows. */
async function latest(flags: Flags): Promise<Omit<Values, 'mark'>> {
  const next = flags.values.mark + 1;
  const arrived = new Promise<Values>((resolve) => {
    flags.onChange((values) => {
      if (values.mark === next) {
        resolve(values);
      }
    });
  });
  await store.put('f/mark', next);
  const { mark: _mark, ...values } = await arrived;
  return values;
}

it.each([
  ['a standard schema', schema],
  ['a function', (value: unknown) => schema.parse(value)],
])('delivers a kill switch beside a mistyped value, and then its correction, with %s', async (_name, schema) => {
  const flags = await start({ schema });
  await store.put('f/percent', '10');
  await store.put('f/killSwitch', true);
  expect(await latest(flags)).toEqual({ percent: 5, killSwitch: true });
  expect(flags.status).toMatchObject({ state: 'retrying', withheldKeys: ['f/percent'] });
  expect(logged[0]).toMatch(/percent.*Keeping the previous values of "f\/percent"\.$/s);
  await store.put('f/percent', 10);
  expect(await latest(flags)).toEqual({ percent: 10, killSwitch: true });
  expect(flags.status).toEqual({ kind: 'configuration', name: 'f/', state: 'active', error: null, inactiveMs: 0 });
});

it('withholds the deletion of a required key, and a folder in place of a number', async () => {
  const flags = await start();
  await latest(flags);
  await store.delete('f/percent');
  await store.put('f/mark/below', 1);
  expect(await latest(flags)).toEqual({ percent: 5, killSwitch: false });
  expect(flags.status.withheldKeys).toEqual(['f/mark/below', 'f/percent']);
});

it('merges a folder into the object of the same name, while it runs and at the start', async () => {
  await store.put('f/db', { host: 'a', port: 1 });
  const flags = await start({ copyFile });
  await store.put('f/db/port', 2);
  expect((await latest(flags)).db).toEqual({ host: 'a', port: 2 });
  expect((await start()).values.db).toEqual({ host: 'a', port: 2 });
  await store.delete('f/db/port');
  expect((await latest(flags)).db).toEqual({ host: 'a', port: 1 });
  expect(logged).toEqual([]);
});

it('shows no part of an invalid transaction, but takes a later write of one of its keys', async () => {
  await store.putMany({ 'f/db/host': 'a', 'f/db/port': 1 });
  const flags = await start();
  await latest(flags);
  await store.putMany({ 'f/db/host': 'b', 'f/db/port': 'two', 'f/killSwitch': false });
  await store.put('f/db/port', 'still two');
  await store.put('f/killSwitch', true);
  expect(await latest(flags)).toEqual({ percent: 5, killSwitch: true, db: { host: 'a', port: 1 } });
  expect(flags.status.withheldKeys).toEqual(['f/db/host', 'f/db/port']);
  const seen: unknown[] = [];
  flags.onChange(({ db }) => seen.push(db));
  await store.put('f/percent', 'bad');
  await Promise.all([new Promise((resolve) => flags.onChange(resolve)), store.put('f/db/port', 2)]);
  await latest(flags);
  expect(seen).toEqual([
    { host: 'b', port: 2 },
    { host: 'b', port: 2 },
  ]);
});

it('shows no part of an invalid transaction that corrects an earlier write', async () => {
  const flags = await start();
  await latest(flags);
  await store.put('f/percent', 'bad');
  await store.putMany({ 'f/percent': 6, 'f/killSwitch': 'bad' });
  expect(await latest(flags)).toEqual({ percent: 5, killSwitch: false });
});

it('keeps the stored values from a schema that changes its input', async () => {
  const changing = (input: unknown): Values => {
    (input as { db: { port: number } }).db.port *= 10;
    return schema.parse(input);
  };
  await store.put('f/db', { host: 'a', port: 1 });
  const flags = await start({ schema: changing, copyFile });
  await store.put('f/percent', 'bad');
  expect((await latest(flags)).db?.port).toBe(10);
  expect(JSON.parse(readFileSync(copyFile, 'utf8'))).toMatchObject({ db: { port: 1 } });
});

it('is healthy with a mocked client that invents every method', async () => {
  const mock = new Proxy({}, { get: () => () => undefined }) as never;
  expect(await new RaftdbHealth(mock).isHealthy('s')).toEqual({ s: { status: 'up' } });
});

it('takes writes that are valid only together, between invalid ones', async () => {
  const flags = await start();
  await latest(flags);
  await store.put('f/db/host', 'a');
  await store.put('f/percent', 'bad');
  await store.put('f/killSwitch', 'bad');
  await store.put('f/db/port', 1);
  expect(await latest(flags)).toEqual({ percent: 5, killSwitch: false, db: { host: 'a', port: 1 } });
});

it('publishes no values between two writes that it takes in one step', async () => {
  const seen = new Set<string>();
  const slow = async (value: unknown): Promise<Values> => {
    await new Promise(setImmediate);
    seen.add(JSON.stringify(running?.values.db));
    return schema.parse(value);
  };
  let running: Flags | null = null;
  await store.putMany({ 'f/db/host': 'a', 'f/db/port': 1 });
  running = await start({ schema: slow });
  await latest(running);
  await store.put('f/db/port', 'first');
  await store.put('f/percent', 'bad');
  await store.putMany({ 'f/db/host': 'b', 'f/db/port': 'second' });
  await store.put('f/db/port', 2);
  await latest(running);
  // The schema sees the published values only at its next call.
  await latest(running);
  expect([...seen].slice(1)).toEqual(['{"host":"a","port":1}', '{"host":"b","port":2}']);
});

it('names invalid values in the health check, which stays up unless it includes the configuration', async () => {
  const flags = await start();
  const health = new RaftdbHealth(store);
  await store.put('f/percent', '10');
  await latest(flags);
  expect(await health.isHealthy('s', 20_000)).toEqual({
    s: { status: 'up', message: 'The stored values of "f/percent" are invalid and not in use.' },
  });
  expect((await health.isHealthy('s', { timeoutMs: 20_000, include: 'all', graceMs: 0 })).s.status).toBe('down');
});

it('starts from its last valid copy, with the valid writes since', async () => {
  await store.putMany({ 'f/db/host': 'a', 'f/db/port': 1 });
  (await start({ copyFile })).onApplicationShutdown();
  await store.put('f/percent', '10');
  await store.put('f/db/port', 2);
  await store.put('f/killSwitch', true);
  const expected = { percent: 5, killSwitch: true, db: { host: 'a', port: 2 } };
  const flags = await start({ copyFile });
  expect(flags.values).toMatchObject(expected);
  expect(logged[0]).toMatch(/Starting with the last valid values of "f\/percent"\.$/);
  expect(JSON.parse(readFileSync(copyFile, 'utf8'))).toEqual(expected);
  expect(await storedConfig({ ...server.options(), namespace, prefix: 'f/', schema, copyFile })()).toMatchObject(
    expected,
  );
  expect(await latest(flags)).toEqual(expected);
  expect(flags.status.withheldKeys).toEqual(['f/percent']);
});

it.each([
  ['missing', null],
  ['damaged', '{"percent":'],
  ['invalid', '{"percent":true}'],
])('names the stored value and does not start if the copy is %s', async (_name, text) => {
  if (text !== null) {
    writeFileSync(copyFile, text);
  }
  await store.put('f/percent', '10');
  await expect(start({ copyFile })).rejects.toThrow(/f\/percent: .*received string/);
});

it('finds one invalid write among a thousand with few validations, and keeps one of its repetitions', async () => {
  let validations = 0;
  const schema = (values: unknown): object => {
    validations += 1;
    return z.record(z.string(), z.number()).parse(values);
  };
  const stored = new Map(Array.from({ length: 1000 }, (_, index) => [`${index}`, index === 400 ? 'bad' : index]));
  const keys = new ValidKeys({ prefix: '', schema }, new Map(), {});
  await keys.update(
    stored,
    [...stored.keys()].map((key) => [key]),
  );
  expect([keys.taken.size, keys.withheldKeys]).toEqual([999, ['400']]);
  expect(validations).toBeLessThan(30);
  validations = 0;
  await keys.update(stored, [['400'], ['400']]);
  expect(validations).toBe(1);
});

it('validates no more often for each write of an invalid burst than for the first ones, and lets timers run', async () => {
  let validations = 0;
  const schema = (): never => {
    validations += 1;
    throw new Error('invalid');
  };
  let ticks = 0;
  const timer = setInterval(() => (ticks += 1), 1);
  const keys = new ValidKeys({ prefix: '', schema }, new Map(), {});
  const stored = new Map<string, unknown>();
  for (let index = 0; index < 300; index += 1) {
    await keys.update(stored.set(`${index}`, 1), [[`${index}`]]);
  }
  clearInterval(timer);
  expect(validations).toBeLessThanOrEqual(300 * 17);
  expect(ticks).toBeGreaterThan(0);
});
