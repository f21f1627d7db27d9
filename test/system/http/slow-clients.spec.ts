import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect as connectTls } from 'node:tls';
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { eventually } from '../../support/eventually.js';
import type { Settings } from '../../../src/platform/config/table/settings.js';
import type { ByteBudget } from '../../../src/shared/io/byte-budget.js';
import type { RestServer } from '../../../src/http/server/rest-server.js';
import { Deferred } from '../../../src/shared/lib/deferred.js';
import { issueCertificate, makeAuthority } from '../../../src/platform/tls/issue-certificates.js';
import { NodeTls } from '../../../src/platform/tls/node-tls.js';
import { defaultSettings, startHttp } from '../../support/http/http-harness.js';
import type { HttpHarness } from '../../support/http/http-harness.js';
import { exchange } from '../../support/http/raw-http.js';
import { listenOnLoopback } from '../../support/ports.js';

const MIB = 2 ** 20;
const value = 'x'.repeat(1_000_000);
const large = JSON.stringify(value);
const readingTransaction = JSON.stringify({
  then: [
    { op: 'put', key: 'done', value: 1 },
    { op: 'get', key: 'large/0' },
  ],
});

let http: HttpHarness;
let port: number;
let budgets: RestServer['budgets'];
const sockets: Socket[] = [];

async function start(settings: Partial<Settings> = {}, tls = NodeTls.none): Promise<void> {
  const limits = { httpRequestBytesMax: 2 * MIB, httpResponseBytesMax: 2 * MIB, requestTimeoutMs: 30_000 };
  http = await startHttp({ ...limits, ...settings }, { tls });
  port = await listenOnLoopback(http.app);
  ({ budgets } = http.server);
  for (let key = 0; key < 6; key += 1) {
    await http.app.inject({ method: 'PUT', url: `/key/large/${key}`, payload: large });
  }
  await http.app.inject({ method: 'PUT', url: '/key/small', payload: `"${value.slice(0, 15_000)}"` });
}

// Whatever a test did, all room is free once its connections are closed.
afterEach(async () => {
  jest.restoreAllMocks();
  sockets.splice(0).forEach((socket) => socket.destroy());
  http.app.getHttpServer().closeAllConnections();
  await http.app.close();
  await until(() => budgets.request.usedBytes === 0 && budgets.response.usedBytes === 0);
});

async function until(holds: () => boolean): Promise<void> {
  await eventually(holds, {
    timeoutMs: 20_000,
    failure: () => `never ${String(holds)}`,
  });
}

function raw(line: string, headers = '', body = ''): string {
  return `${line} HTTP/1.1\r\nHost: localhost\r\n${headers}\r\n${body}`;
}

function ask(path: string, method = 'GET', body: string | null = null): Promise<Response> {
  return fetch(`http://127.0.0.1:${port}${path}`, { method, body });
}

/** Sends the text and never reads. */
function stall(text: string, socket = connect(port, '127.0.0.1')): void {
  sockets.push(socket.on('error', () => undefined).pause());
  socket.write(text);
}

/** Takes all room. @returns A function that frees it. */
function occupy(budget: ByteBudget): () => void {
  budget.add(budget.limitBytes);
  return () => {
    budget.add(-budget.limitBytes);
  };
}

function observe(budget: ByteBudget): { peakBytes: number; cutOffs: number; waits: number } {
  const seen = { peakBytes: 0, cutOffs: 0, waits: 0 };
  const [add, enqueue] = [budget.add.bind(budget), budget.enqueue.bind(budget)];
  budget.add = (bytes) => {
    add(bytes);
    seen.peakBytes = Math.max(seen.peakBytes, budget.usedBytes);
  };
  budget.enqueue = (waiter) => {
    enqueue(waiter);
    seen.waits += 1;
  };
  budget.onCutOff = () => (seen.cutOffs += 1);
  return seen;
}

describe('responses', () => {
  const inKernel: [string, string][] = [
    ['values on connections that close', raw('GET /key/large/0', 'Connection: close\r\n')],
    ['transactions', raw('POST /txn', `Content-Length: ${readingTransaction.length}\r\n`, readingTransaction)],
    ['pipelined small values', raw('GET /key/small').repeat(16)],
  ];

  test.each([
    ['lists', raw('GET /key?prefix=large/')],
    ['watches', raw('GET /watch?prefix=large/&initial=true')],
    ['long polls', raw('GET /watch?prefix=large/&initial=true&wait=10s')],
    // Elsewhere the node cannot see what the kernel holds.
    ...(process.platform === 'linux' ? inKernel : []),
  ])('unread %s are bounded, and make way for a client that reads', async (_name, request) => {
    await start({ httpResponseBytesMax: MIB });
    const seen = observe(budgets.response);
    for (let client = 0; client < 30; client += 1) {
      stall(request);
    }
    await until(() => seen.waits >= 10);
    expect(await (await ask('/key/large/1?raw=true')).text()).toHaveLength(value.length);
    await until(() => seen.cutOffs > 0);
    // The limit and one page, of which the kernel has a part too.
    expect(seen.peakBytes).toBeLessThan(14 * MIB);
  });

  test('many clients that read all get their response', async () => {
    await start();
    const seen = observe(budgets.response);
    const read = async (): Promise<boolean> => (await (await ask('/key/large/0?raw=true')).text()) === value;
    expect(await Promise.all(Array.from({ length: 20 }, read))).not.toContain(false);
    expect(seen.waits).toBeGreaterThan(0);
  });

  test('a client that stops reading over TLS is cut off although nobody waits', async () => {
    const tlsDir = await mkdtemp(join(tmpdir(), 'raftdb-slow-'));
    const valid = { notBefore: new Date(Date.now() - 3_600_000), notAfter: new Date(Date.now() + 3_600_000) };
    const authority = await makeAuthority('test', valid);
    const { cert, key } = await issueCertificate(authority, ['127.0.0.1', 'one.test'], valid);
    for (const [name, text] of Object.entries({ 'ca.crt': authority.cert, 'tls.crt': cert, 'tls.key': key })) {
      await writeFile(join(tlsDir, name), text);
    }
    const tls = await NodeTls.open({ ...defaultSettings(), tlsDir });
    await rm(tlsDir, { recursive: true });
    await start({ tlsDir, httpRequestTimeoutMs: 500, httpResponseBytesMax: 64 * MIB }, tls);
    const seen = observe(budgets.response);
    const accepted = once(http.app.getHttpServer(), 'connection') as Promise<[Socket]>;
    stall(raw('GET /key?prefix=large/'), connectTls({ port, host: '127.0.0.1', ca: authority.cert }));
    await once((await accepted)[0], 'close');
    expect([seen.cutOffs, budgets.response.usedBytes]).toEqual([1, 0]);
  });

  test('without room a large read gets 503 and copies nothing, and a transaction that reads is not applied', async () => {
    await start({ requestTimeoutMs: 100 });
    const free = occupy(budgets.response);
    const joins = jest.spyOn(Buffer, 'concat');
    const reads = ['/key/large/0', '/key/large/0?history=true', '/key?prefix=large/'].map((path) => ask(path));
    for (const response of await Promise.all([...reads, ask('/txn', 'POST', readingTransaction)])) {
      expect(await response.json()).toMatchObject({ status: 503, code: 'OVERLOADED' });
    }
    expect(joins.mock.results.filter((joined) => (joined.value as Buffer).length > MIB / 2).length).toBe(0);
    expect(http.store.read().keyspace.get('done')).toBeUndefined();
    free();
  });

  test('a read that has waited shows the state after the wait, and frees its room', async () => {
    await start();
    const seen = observe(budgets.response);
    const free = occupy(budgets.response);
    const response = ask('/key/large/0');
    await until(() => seen.waits === 1);
    await ask('/key/large/0', 'DELETE');
    free();
    expect((await response).status).toBe(404);
    await until(() => budgets.response.usedBytes < 10_000);
  });

  test('a transaction that was applied gets its result although the room is gone', async () => {
    await start();
    const gate = new Deferred<void>();
    http.raft.gate = gate.promise;
    const response = ask('/txn', 'POST', readingTransaction);
    await until(() => budgets.response.usedBytes > 0);
    const free = occupy(budgets.response);
    gate.resolve();
    expect(await (await response).json()).toMatchObject({ succeeded: true });
    free();
  });

  test('watches and a long poll that wait for room miss no change', async () => {
    await start();
    const poll = ask('/watch?prefix=new/&wait=30s');
    const paths = Array.from({ length: 24 }, (_, place) => `/watch?prefix=new/&key=${place % 12}`);
    const watches = await Promise.all(paths.map((path) => ask(path)));
    const seen = observe(budgets.response);
    const free = occupy(budgets.response);
    await ask('/key/new/first', 'PUT', `"${value.slice(0, 30_000)}"`);
    await until(() => seen.waits === watches.length + 1);
    await ask('/key/new/last', 'PUT', '1');
    free();
    expect(await (await poll).text()).toContain('new/first');
    for (const { body } of watches) {
      let text = '';
      for await (const piece of body as AsyncIterable<Uint8Array>) {
        text += Buffer.from(piece).toString();
        if (text.includes('new/last')) {
          break;
        }
      }
      expect(text.match(/new\/\w+/g)).toEqual(['new/first', 'new/last']);
    }
  });

  test('a file of the explorer waits for room', async () => {
    await start();
    const seen = observe(budgets.response);
    const free = occupy(budgets.response);
    const response = ask('/docs/swagger-ui-bundle.js');
    await until(() => seen.waits === 1);
    free();
    expect((await (await response).text()).length).toBeGreaterThan(MIB);
  });

  test.each([2000, 400_000])('?pretty leaves a deep value of %i elements as it is', async (count) => {
    await start();
    const deep = `${'['.repeat(100)}${'1,'.repeat(count)}1${']'.repeat(100)}`;
    await ask('/key/deep', 'PUT', deep);
    expect((await (await ask('/key/deep?pretty')).text()).length).toBe(`{"deep":${deep}}\n`.length);
  });
});

describe('requests', () => {
  test.each([
    ['with a length', raw('PUT /key/slow', `Content-Length: ${large.length}\r\n`, large.slice(0, 200_000))],
    ['in chunks', raw('PUT /key/slow', 'Transfer-Encoding: chunked\r\n', `f0000\r\n${large.slice(0, 200_000)}`)],
  ])('unfinished bodies %s are bounded, and make way for a whole one', async (_name, request) => {
    await start();
    const seen = observe(budgets.request);
    const first = exchange(port, request);
    await until(() => budgets.request.usedBytes > 0);
    for (let client = 0; client < 20; client += 1) {
      stall(request);
    }
    await until(() => seen.waits >= 18);
    expect((await ask('/key/whole', 'PUT', large)).status).toBe(200);
    expect([(await first).status, http.store.read().keyspace.get('slow')]).toEqual([503, undefined]);
    expect(seen.peakBytes).toBeLessThan(3.1 * MIB);
  });

  test('a body in many tiny chunks arrives whole', async () => {
    await start();
    const text = JSON.stringify(Array.from({ length: 5000 }, (_, place) => place));
    const chunks = `${text.replace(/./g, '1\r\n$&\r\n')}0\r\n\r\n`;
    await exchange(port, raw('PUT /key/a', 'Transfer-Encoding: chunked\r\nConnection: close\r\n', chunks));
    expect(await (await ask('/key/a?raw=true')).text()).toBe(text);
  });

  test('a connection with more pipelined requests than fit is closed without an error response', async () => {
    await start();
    expect((await exchange(port, raw('DELETE /key/a').repeat(1000))).text).not.toMatch(/HTTP\/1.1 [45]/);
  });
});

test('probes, keepalives, releases, deletes and small requests need no room', async () => {
  await start();
  const frees = [occupy(budgets.request), occupy(budgets.response)];
  const { lease } = (await (await ask('/lease', 'POST', '{"ttl":"30s"}')).json()) as { lease: string };
  const responses = [
    await ask('/livez'),
    await ask('/metrics'),
    await ask('/key/small'),
    await ask(`/lease/${lease}/keepalive`, 'POST'),
    await ask(`/lease/${lease}`, 'DELETE'),
    await ask('/txn', 'POST', '{"then":[{"op":"delete","key":"large/0"},{"op":"get","key":"small"}]}'),
    await ask('/key?prefix=large/', 'DELETE'),
    await exchange(
      port,
      raw('PUT /key/a', 'Transfer-Encoding: chunked\r\nConnection: close\r\n', '1\r\n1\r\n0\r\n\r\n'),
    ),
  ];
  expect(responses.map(({ status }) => status)).toEqual(responses.map(() => 200));
  for (const free of frees) {
    free();
  }
});
