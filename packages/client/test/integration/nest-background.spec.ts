import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { Inject, Injectable, Logger } from '@nestjs/common';
import { Cron } from '@nestjs/schedule';
import { Deferred } from '../../../../src/shared/lib/deferred.js';
import { until } from '../../../../test/support/eventually.js';
import { exactJson, FetchTransport, RaftdbClient, rawJson } from '../../src/index.js';
import type { ClientOptions, JsonFormat } from '../../src/index.js';
import { LeaderOnly, LiveConfig, OnKeyChange, RaftdbHealth, storedConfig, WithLock } from '../../src/nestjs/index.js';
import type { KeyChange, LiveConfigOptions } from '../../src/nestjs/index.js';
import type { TestServer } from '../../src/testing/test-server.js';
import { startVirtualClock, stopVirtualClock } from '../support/clock.js';
import { optionsThrough, optionsWithOutage, startTestServer } from '../support/in-memory-server.js';
import { closeReplicas, startReplica } from '../support/replicas.js';
import { tick } from '../support/scheduler.js';
import { pause } from '../support/waiting.js';

let server: TestServer;
let store: RaftdbClient;
let folder: string;

beforeEach(async () => {
  startVirtualClock();
  server = await startTestServer();
  store = new RaftdbClient({ ...server.options(), json: exactJson });
  folder = mkdtempSync(join(tmpdir(), 'raftdb-nest-'));
});

afterEach(async () => {
  await closeReplicas();
  await store.close();
  await server.stop();
  stopVirtualClock();
  rmSync(folder, { recursive: true });
});

class Flags extends LiveConfig<Record<string, unknown>> {}

async function flagsOf(
  client: RaftdbClient,
  options: Partial<LiveConfigOptions<Record<string, unknown>>> = {},
): Promise<Flags> {
  return Flags.provide({ prefix: 'f/', ...options }).useFactory(client);
}

function refusing(refusal: () => Response, isRefused: (path: string) => boolean): ClientOptions {
  const refuser = new FetchTransport(() => Promise.resolve(refusal()));
  return optionsThrough(server, (request, send) => (isRefused(request.path) ? refuser.send(request) : send()));
}

it('logs when a listener and a configuration are watched again', async () => {
  const logged = jest.spyOn(Logger.prototype, 'log');
  @Injectable()
  class Listener {
    @OnKeyChange('f/')
    hear(): undefined {
      return undefined;
    }
  }
  let isDown = true;
  const options = optionsWithOutage(server, ({ path }) => isDown && path.startsWith('/watch'));
  const client = new RaftdbClient(options);
  await Promise.all([flagsOf(client), startReplica(Listener, options)]);
  isDown = false;
  const lines = () => logged.mock.calls.map(([line]) => String(line)).filter((line) => line.endsWith(' again.'));
  await until(() => lines().length === 2);
  expect(lines().sort()).toEqual(['Listener.hear receives changes again.', 'f/ is watched again.']);
  logged.mockRestore();
  await client.close();
});

it('logs an untrusted certificate once, also in an outage that began otherwise', async () => {
  const warnings = jest.spyOn(Logger.prototype, 'warn');
  let code = 'ECONNREFUSED';
  const options = optionsThrough(server, ({ path }, send) =>
    path.startsWith('/watch') ? Promise.reject(Object.assign(new Error(code), { code })) : send(),
  );
  const client = new RaftdbClient(options);
  await flagsOf(client);
  await until(() => warnings.mock.calls.length === 1);
  code = 'SELF_SIGNED_CERT_IN_CHAIN';
  await pause(60_000);
  expect(warnings.mock.calls).toEqual([
    [expect.stringContaining('is unreachable')],
    [expect.stringContaining('is not trusted')],
  ]);
  warnings.mockRestore();
  await client.close();
});

it('tells a listener of no further key once the application closes', async () => {
  const heard: string[] = [];
  const closing = new Deferred<{ readonly closed: Promise<void> }>();
  @Injectable()
  class Listener {
    @OnKeyChange('f/')
    async hear({ key }: KeyChange): Promise<void> {
      heard.push(key);
      closing.resolve({ closed: closeReplicas() });
      await new Promise(setImmediate);
    }
  }
  await startReplica(Listener, server.options());
  await store.putMany({ 'f/a': 1, 'f/b': 1, 'f/c': 1 });
  await (
    await closing.promise
  ).closed;
  expect(heard).toEqual(['f/a']);
});

it.each([true, false])(
  'keeps a decorator between @Cron and @WithLock (copies metadata: %s)',
  async (copiesMetadata) => {
    let passes = 0;
    const Traced: MethodDecorator = (_target, _name, descriptor: PropertyDescriptor) => {
      const inner = descriptor.value as () => unknown;
      descriptor.value = async function (this: unknown): Promise<unknown> {
        passes += 1;
        await new Promise(setImmediate);
        return inner.call(this);
      };
      for (const key of copiesMetadata ? Reflect.getMetadataKeys(inner) : []) {
        Reflect.defineMetadata(key, Reflect.getMetadata(key, inner), descriptor.value as object);
      }
    };
    @Injectable()
    class Job {
      @Cron('0 2 * * *')
      @Traced
      @WithLock('l', { oncePer: '1h', ifTaken: 'skip' })
      run(): Promise<string> {
        return Promise.resolve('ran');
      }
    }
    let refusals = 0;
    const job = await startReplica(
      Job,
      optionsWithOutage(server, () => (refusals += 1) <= 2),
    );
    await expect(job.run()).rejects.toMatchObject({ code: 'NO_LEADER' });
    expect([await tick(job, 'run'), passes]).toEqual(['ran', 2]);
  },
);

const bigInts: JsonFormat = {
  parse: (text): unknown => JSON.parse(text, (name, value: unknown) => (name === 'value' && value === 2 ? 2n : value)),
  stringify: (value) =>
    JSON.stringify(value, (_name, part: unknown) => (typeof part === 'bigint' ? Number(part) : part)),
};

it.each([
  ['exactJson', exactJson, rawJson('2')],
  ['BigInt', bigInts, 2n],
])('follows and saves live configuration with %s', async (_name, json, two) => {
  const copyFile = join(folder, 'flags.json');
  const client = new RaftdbClient({ ...server.options(), json });
  await store.put('f/a', 1);
  const flags = await flagsOf(client, { copyFile });
  const changed = new Promise((resolve) => flags.onChange(resolve));
  await store.put('f/a', 2);
  expect(await changed).toEqual({ a: two });
  await client.close();
  const cutOff = { ...optionsWithOutage(server, () => true), json };
  expect(await storedConfig({ ...cutOff, prefix: 'f/', whenUnreachable: 'copy', copyFile })()).toEqual({ a: two });
});

it.each([
  ['JSON', JSON],
  ['exactJson', exactJson],
])('keeps bytes as a leaf of live, stored and saved configuration with %s', async (_name, json) => {
  const copyFile = join(folder, 'flags.json');
  const client = new RaftdbClient({ ...server.options(), json });
  await store.putMany({ 'f/tls/key': Uint8Array.of(255), 'f/alike': { value: '/w==', encoding: 'base64' } });
  const flags = await flagsOf(client, { copyFile });
  expect(flags.values.tls).toEqual({ key: Uint8Array.of(255) });
  const changed = new Promise((resolve) => flags.onChange(resolve));
  await store.put('f/tls/key', Uint8Array.of(254));
  const expected = { tls: { key: Uint8Array.of(254) }, alike: await client.get('f/alike') };
  expect(await changed).toEqual(expected);
  await client.close();
  const cutOff = { ...optionsWithOutage(server, () => true), json };
  expect(await storedConfig({ ...cutOff, prefix: 'f/', whenUnreachable: 'copy', copyFile })()).toEqual(expected);
  expect(await storedConfig({ ...server.options(), json, prefix: 'f/' })()).toEqual(expected);
});

it('takes the correction of a value that its json option rejected', async () => {
  const parse = (text: string): unknown => JSON.parse(text.includes('constructor') ? '' : text);
  const client = new RaftdbClient({ ...server.options(), json: { ...exactJson, parse } });
  const failed = new Deferred<unknown>();
  const flags = await flagsOf(client, { onError: failed.resolve });
  const nextChange = (): Promise<unknown> => new Promise((resolve) => flags.onChange(resolve));
  await Promise.all([nextChange(), store.put('f/a', 1)]);
  await store.put('f/a', { constructor: 1 });
  expect(await failed.promise).toMatchObject({ code: 'PARSE_FAILED' });
  expect(await Promise.all([nextChange(), store.put('f/a', 2)])).toMatchObject([{ a: 2 }, {}]);
  await client.close();
});

it('waits for its configuration at a rate limit instead of starting empty', async () => {
  await store.put('f/a', 1);
  let requests = 0;
  const limited = (): Response =>
    Response.json({ code: 'TOO_MANY_REQUESTS', limit: 'requests' }, { status: 429, headers: { 'retry-after': '1' } });
  const options = refusing(limited, () => (requests += 1) === 1);
  expect(await storedConfig({ ...options, prefix: 'f/', whenUnreachable: 'empty', timeoutMs: 900 })()).toEqual({
    a: 1,
  });
});

it('shows invalid values in the status, the callback and the health check, until they are corrected', async () => {
  const failed = new Deferred<unknown>();
  const schema = (values: unknown): Record<string, unknown> => {
    if ('bad' in (values as object)) {
      throw new Error('f/bad is not allowed.');
    }
    return {};
  };
  const flags = await flagsOf(store, { schema, onError: failed.resolve });
  const check = async (graceMs: number): Promise<unknown> =>
    (await new RaftdbHealth(store).isHealthy('s', { timeoutMs: 20_000, include: [flags], graceMs })).s;
  await store.put('f/bad', 1);
  expect([await failed.promise, flags.status]).toMatchObject([
    { message: 'f/bad is not allowed.' },
    { kind: 'configuration', state: 'retrying' },
  ]);
  expect([await check(0), await check(3_600_000)]).toEqual([
    {
      status: 'down',
      message: 'The configuration "f/" is retrying: The stored values of "f/bad" are invalid and not in use.',
    },
    { status: 'up' },
  ]);
  const changed = new Promise((resolve) => flags.onChange(resolve));
  await store.delete('f/bad');
  await changed;
  expect(await check(0)).toEqual({ status: 'up' });
});

it('includes the elections and listeners of decorators in the health check', async () => {
  @Injectable()
  class Service {
    constructor(@Inject(RaftdbHealth) readonly health: RaftdbHealth) {}

    @LeaderOnly('l')
    @OnKeyChange('f/')
    hear(): Promise<void> {
      return Promise.resolve();
    }
  }
  const forbidden = (): Response => Response.json({ code: 'FORBIDDEN', detail: 'No permission.' }, { status: 403 });
  const { health } = await startReplica(
    Service,
    refusing(forbidden, (path) => /^\/(lock|watch)/.test(path)),
  );
  const timeoutMs = 20_000;
  expect([
    await health.isHealthy('s', timeoutMs),
    await health.isHealthy('s', { timeoutMs, include: 'all', graceMs: 0 }),
  ]).toEqual([
    { s: { status: 'up' } },
    {
      s: {
        status: 'down',
        message: 'The watch "f/" is retrying: No permission. The election "l" is retrying: No permission.',
      },
    },
  ]);
});
