import { EventEmitter, once } from 'node:events';
import { connect } from 'node:net';
import { afterEach, expect, it, jest } from '@jest/globals';
import { until } from '../../../support/eventually.js';
import type { Settings } from '../../../../src/platform/config/table/settings.js';
import { Deferred } from '../../../../src/shared/lib/deferred.js';
import { digestOf } from '../../../../src/services/auth/credentials.js';
import { LockService } from '../../../../src/services/lock/lock.service.js';
import { encodeCommand } from '../../../../src/state-machine/index.js';
import { RequestLog } from '../../../../src/http/telemetry/request-log.js';
import { Telemetry } from '../../../../src/http/telemetry/telemetry.js';
import { defaultSettings, startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';
import { exchange } from '../../../support/http/raw-http.js';
import { listenOnLoopback } from '../../../support/ports.js';

const slowMs = 30_000;
const traceId = 'ab'.repeat(16);
const parent = `${traceId}-${'cd'.repeat(8)}-01`;
const written = new EventEmitter();
let http: HttpHarness;
let port: number;
let lines: string[];

afterEach(async () => {
  jest.restoreAllMocks();
  await http.close();
});

it('a line says who asked for what, and has no key, value, query or secret', async () => {
  const secret = 's'.repeat(40);
  await start({ rootTokenFile: secret });
  const command = { kind: 'rights', step: 'root', digest: digestOf(secret), replaces: false } as const;
  await http.raft.propose(encodeCommand({ idempotency: null, command }), { timeoutMs: 1000 });
  const authorization = `authorization: Bearer root.${secret}`;
  const { text } = await send('PUT /key/private?timeout=9s', [authorization, `traceparent: 00-${parent}`], '"private"');
  expect(await nextLine()).toEqual({
    level: 'info',
    nodeId: 'node01',
    pid: process.pid,
    timestamp: expect.any(Number),
    time: expect.any(String),
    context: 'Request',
    message: 'PUT /key/* 200',
    requestId: idIn(text),
    traceId,
    method: 'PUT',
    route: '/key/*',
    status: 200,
    code: null,
    durationMs: expect.any(Number),
    tokenName: 'root',
    address: '127.0.0.1',
  });
  await send('PATCH /key/a', [authorization]);
  expect(await nextLine()).toMatchObject({ status: 405, tokenName: 'root' });
  await send('GET /key/a', [`${authorization}x`]);
  expect(await nextLine()).toMatchObject({ code: 'UNAUTHENTICATED', tokenName: null });
});

it('errors: each refusal has one line under the id of its response, also before routing', async () => {
  await start({ logRequests: 'errors' });
  await send('PUT /key/a', [], '1');
  for (const [target, route, code] of [
    ['GET /key/private', '/key/*', 'KEY_NOT_FOUND'],
    ['GET /key/a?token=private', '/key/*', 'INVALID_PARAMETER'],
    ['GET /private?token=private', null, 'NOT_FOUND'],
    ['GET /key/private%ff', null, 'INVALID_KEY'],
    ['private bytes', null, 'BAD_REQUEST'],
    [`GET /${'private'.repeat(3000)}`, null, 'HEADERS_TOO_LARGE'],
  ] as const) {
    const { status, text } = await send(target);
    const line = await nextLine();
    expect(line).toMatchObject({ requestId: idIn(text), route, status, code, address: '127.0.0.1' });
    expect(JSON.stringify(line)).not.toContain('private');
  }
  expect(lines).toEqual([]);
});

it('a request id stays text, and only a valid traceparent counts', async () => {
  await start();
  for (const id of ['","level":"fatal\\', 'x'.repeat(8000), 'a\tb\u009b']) {
    const { text } = await send('GET /livez', [`x-request-id: ${id}`]);
    expect(await nextLine()).toMatchObject({ level: 'info', requestId: idIn(text) });
    expect(idIn(text)).toMatch(/^[!-~]{1,128}$/);
  }
  const others = ['0', '"'].map((digit) => `00-${parent.replace(traceId, digit.repeat(32))}`);
  for (const invalid of [`ff-${parent}`, `00-${parent}-x`, `00-${parent}`.repeat(200), ...others]) {
    await send('GET /livez', [`traceparent: ${invalid}`]);
    expect(await nextLine()).toMatchObject({ status: 200, traceId: null });
  }
  await send('GET /livez', [`traceparent: 01-${parent}-"x`]);
  expect(await nextLine()).toMatchObject({ traceId });
});

it.each([
  ['PUT /key/a', '1', 'propose', 'waitMs'],
  ['GET /key/a', '', 'read', 'readMs'],
] as const)('slow: %s says where its time went', async (target, body, step, stage) => {
  await start({ logRequests: 'slow' });
  await send(target, [], body);
  jest.spyOn(http.raft, step).mockImplementation((): Promise<never> => {
    skipTime();
    return Promise.reject(new Error('late'));
  });
  await send(target, [], body);
  const { durationMs, ...line } = await nextLine();
  expect(line).toMatchObject({ level: 'warn', code: 'INTERNAL' });
  expect(line[stage]).toBeGreaterThanOrEqual(slowMs);
  const parts = Object.entries(line).filter(([name]) => name.endsWith('Ms'));
  expect(parts.reduce((sum, [, ms]) => sum + Number(ms), 0)).toBeCloseTo(Number(durationMs), 1);
});

it('a long watch or wait for a lock is not slow', async () => {
  await start();
  const { fence } = JSON.parse((await send('POST /lock/a', [], '{"ttl":"1h"}')).body) as { fence: number };
  await nextLine();
  const watch = open('GET /watch?prefix=b');
  await once(watch, 'data');
  const waiter = send('POST /lock/a?wait=50s', [], '{"ttl":"1h"}');
  await untilWaiting();
  skipTime();
  watch.destroy();
  const watched = await nextLine();
  await Promise.all([send(`DELETE /lock/a?fence=${fence}`), waiter]);
  const waited = [await nextLine(), await nextLine()].find(({ method }) => method === 'POST');
  for (const line of [watched, waited]) {
    expect(line).toMatchObject({ level: 'info', status: 200, code: null });
    expect(line?.durationMs).toBeGreaterThanOrEqual(slowMs);
  }
});

it('errors: a client that abandons a write has a line, one that stops waiting for a lock has none', async () => {
  await start({ logRequests: 'errors' });
  await send('POST /lock/a', [], '{"ttl":"1h"}');
  const waiter = open('POST /lock/a?wait=50s', '{"ttl":"1h"}');
  await untilWaiting();
  await once(waiter.destroy(), 'close');
  const gate = new Deferred<undefined>();
  http.raft.gate = gate.promise;
  const writer = open('PUT /key/b', '1');
  await once(http.app.getHttpServer(), 'request');
  writer.destroy();
  expect(await nextLine()).toMatchObject({ method: 'PUT', status: 499, code: 'ABORTED', address: '127.0.0.1' });
  gate.resolve(undefined);
});

it('a line for people has the same facts', async () => {
  await start({ logFormat: 'pretty' });
  await send('GET /key/a', ['x-request-id: r1']);
  expect(await nextText()).toMatch(
    /^\[node01\] \d+ {2}- \S+ {5}LOG \[Request\] GET \/key\/\* 404 KEY_NOT_FOUND requestId="r1" durationMs=[\d.]+ address="127.0.0.1"$/,
  );
});

async function start(overrides: Partial<Settings> = {}): Promise<void> {
  const settings: Settings = {
    ...defaultSettings(),
    logRequests: 'all',
    logFormat: 'json',
    logSlowMs: slowMs,
    ...overrides,
  };
  lines = [];
  const write = (line: string): void => {
    lines.push(line);
    written.emit('line');
  };
  const log = new RequestLog(settings, { write, close: () => Promise.resolve() });
  http = await startHttp(settings, { telemetry: new Telemetry(log, null, 1000) });
  port = await listenOnLoopback(http.app);
}

function requestText(target: string, headers: readonly string[], body: string): string {
  const common = ['host: localhost', 'connection: close', `content-length: ${body.length}`];
  return [`${target} HTTP/1.1`, ...common, ...headers, '', body].join('\r\n');
}

function send(target: string, headers: readonly string[] = [], body = ''): ReturnType<typeof exchange> {
  return exchange(port, requestText(target, headers, body));
}

function open(target: string, body = ''): ReturnType<typeof connect> {
  const socket = connect(port, '127.0.0.1');
  socket.write(requestText(target, [], body));
  return socket;
}

function idIn(response: string): string | undefined {
  return /x-request-id: (.*)/.exec(response)?.[1];
}

async function nextText(): Promise<string> {
  if (lines.length === 0) {
    await once(written, 'line', { signal: AbortSignal.timeout(20_000) }).catch(() => {
      throw new Error('no line was logged');
    });
  }
  return lines.shift() ?? '';
}

async function nextLine(): Promise<Record<string, unknown>> {
  return JSON.parse(await nextText()) as Record<string, unknown>;
}

async function untilWaiting(): Promise<void> {
  const locks = http.app.get(LockService);
  await until(() => locks.waitingCount > 0);
}

function skipTime(): void {
  const now = performance.now.bind(performance);
  jest.spyOn(performance, 'now').mockImplementation(() => now() + slowMs);
}
