import { once } from 'node:events';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import type { LightMyRequestResponse } from 'fastify';
import { TokenBucket } from 'limiter';
import { until } from '../../../support/eventually.js';
import type { Lease, Lock } from '../../../../src/shared/protocol/answers.js';
import type { Settings } from '../../../../src/platform/config/table/settings.js';
import { labeledNamesMax } from '../../../../src/services/limits/client-counters.js';
import { LockService } from '../../../../src/services/lock/lock.service.js';
import { exchange } from '../../../support/http/raw-http.js';
import { bearer, TokenNode } from '../../../support/http/token-node.js';
import type { Headers } from '../../../support/http/token-node.js';
import { listenOnLoopback } from '../../../support/ports.js';

const ttl = { ttl: '1h' };
const sockets: Socket[] = [];
let node: TokenNode;
let app: Headers;

/** No bucket refills, so the results do not depend on the speed of the machine. */
async function start(settings: Partial<Settings>): Promise<void> {
  jest.spyOn(TokenBucket.prototype, 'drip').mockReturnValue(false);
  node = await TokenNode.start(settings);
  app = await tokenNamed('app');
}

async function tokenNamed(name: string): Promise<Headers> {
  const created = await node.send('POST', '/token', bearer(node.root), { name, ...ttl, rules: [{ access: 'admin' }] });
  return bearer(created.json<{ token: string }>().token);
}

/** The limit that refused a request, or else its status. */
function outcomeOf(response: LightMyRequestResponse): string | number {
  return response.statusCode === 429 ? response.json<{ limit: string }>().limit : response.statusCode;
}

async function send(method: string, url: string, headers = app, body?: unknown): Promise<string | number> {
  return outcomeOf(await node.send(method, url, headers, body));
}

/** Uses up a rate. @returns How many of 10 reads passed. */
async function drain(headers = app, remoteAddress = '127.0.0.1'): Promise<number> {
  const reads = Array.from({ length: 10 }, () => node.http.app.inject({ url: '/key', headers, remoteAddress }));
  return (await Promise.all(reads)).filter(({ statusCode }) => statusCode !== 429).length;
}

function keyed(key: string): Headers {
  return { ...app, 'idempotency-key': key };
}

function head(line: string, length = 0): string {
  return `${line} HTTP/1.1\r\nHost: localhost\r\nAuthorization: ${app.authorization ?? ''}\r\nContent-Length: ${length}\r\n`;
}

function open(port: number, text: string): Socket {
  const socket = connect(port, '127.0.0.1').resume();
  socket.write(text);
  sockets.push(socket);
  return socket;
}

async function series(): Promise<string[]> {
  const { body } = await node.send('GET', '/metrics', bearer(node.root));
  return body.split('\n').filter((line) => line.startsWith('raftdb_client_'));
}

afterEach(async () => {
  sockets.splice(0).forEach((socket) => socket.destroy());
  jest.restoreAllMocks();
  await node.http.close();
});

describe('the rate limit', () => {
  test('is off by default, but requests are counted', async () => {
    await start({});
    expect(await drain()).toBe(10);
    expect((await series()).filter((line) => !line.endsWith(' 0'))).toEqual([
      'raftdb_client_requests_total{token="root"} 2',
      'raftdb_client_requests_total{token="app"} 10',
    ]);
  });

  test('refuses with Retry-After, changes nothing, and leaves other names alone', async () => {
    await start({ clientRequestsPerSecond: 3 });
    expect(await drain()).toBe(3);
    const refused = await node.send('PUT', '/key/a', keyed('k'), 1);
    expect(refused.headers['retry-after']).toBe('1');
    expect(refused.json()).toMatchObject({ status: 429, code: 'TOO_MANY_REQUESTS', limit: 'requests' });
    expect(await send('POST', '/lock/a', app, ttl)).toBe('requests');
    expect(await send('POST', '/lease', app, ttl)).toBe('requests');
    expect(await send('GET', '/watch')).toBe('requests');
    const { keyspace, leases, idempotency } = node.http.store.peek();
    expect([keyspace.keyCount, leases.size, idempotency.entryCount]).toEqual([0, 0, 0]);
    expect(await drain(await tokenNamed('app'))).toBe(0);
    expect(await drain(await tokenNamed('other'))).toBe(3);
  });

  test('charges a session cookie to its name, and a wrong or expired token to its address', async () => {
    await start({ clientRequestsPerSecond: 3 });
    const token = await node.createToken();
    const cookie = `raftdb-session=${await node.session(token)}`;
    expect(await drain(bearer(`${token}x`), '127.0.0.2')).toBe(3);
    expect(await drain({ cookie })).toBe(2);
    await node.end(token, 'expired');
    expect(await send('GET', '/key', bearer(token))).toBe(401);
  });

  test('tells addresses apart in any spelling, and believes only trusted proxies', async () => {
    await start({ clientRequestsPerSecond: 2, trustedProxies: ['127.0.0.9'] });
    await node.require(false);
    const forwarded = { 'x-forwarded-for': '127.0.0.3' };
    expect(await drain({}, '127.0.0.2')).toBe(2);
    expect(await drain({}, '::ffff:127.0.0.2')).toBe(0);
    expect(await drain(forwarded, '127.0.0.2')).toBe(0);
    expect(await drain(forwarded, '127.0.0.9')).toBe(2);
    expect(await drain({}, '127.0.0.3')).toBe(0);
    expect(await drain({}, '127.0.0.9')).toBe(2);
    expect(await drain(await tokenNamed('127.0.0.2'))).toBe(2);
  });

  test('can be overridden for names and addresses', async () => {
    const clientOverrides = ['app:requests=0', 'a:b=%2Cc:Requests=4', 'a:b=%2Cc:watches=1', '[0::01]:requests=5'];
    await start({ clientRequestsPerSecond: 1, clientOverrides });
    expect([await drain(), await drain(await tokenNamed('a:b=,c')), await drain({}, '::1')]).toEqual([10, 4, 5]);
  });

  test('lets probes, administration, and whatever keeps or releases a lock pass', async () => {
    await start({ clientRequestsPerSecond: 2 });
    const { lease } = (await node.send('POST', '/lease', app, ttl)).json<Lease>();
    const { fence } = (await node.send('POST', '/lock/a', keyed('k'), ttl)).json<Lock>();
    expect(await drain()).toBe(0);
    expect([await send('GET', `/lease/${lease}`), await send('GET', `/lease/${lease}`)]).toEqual([200, 200]);
    expect(await send('GET', `/lease/${lease}`)).toBe('requests');
    for (const path of ['/livez', '/readyz', '/metrics', '/cluster', '/backup', '/token', '/lock/a']) {
      expect([path, await send('GET', path)]).toEqual([path, 200]);
    }
    expect(await send('POST', '/lock/a', { ...keyed('k'), 'raftdb-last-attempt': 'true' }, ttl)).toBe(200);
    expect(await send('POST', `/lease/${lease}/keepalive`)).toBe(200);
    expect(await send('DELETE', `/lock/a?fence=${fence}`)).toBe(200);
    expect(await send('DELETE', `/lease/${lease}`)).toBe(200);
  });

  test('gives the retry of an applied write its result, within the reserve', async () => {
    await start({ clientRequestsPerSecond: 1 });
    const first = await node.send('PUT', '/key/a', keyed('k'), 1);
    expect(await send('PUT', '/key/a', keyed('new'), 1)).toBe('requests');
    expect((await node.send('PUT', '/key/a', keyed('k'), 1)).body).toBe(first.body);
    expect(await send('PUT', '/key/a', keyed('k'), 1)).toBe('requests');
  });

  test('keeps the connection after a small body, and does not ask for a large one', async () => {
    await start({ clientRequestsPerSecond: 1 });
    await drain();
    const requests = `${head('PUT /key/a', 1)}\r\n1${head('PUT /key/a', 500_000)}Expect: 100-continue\r\n\r\n`;
    const { text } = await exchange(await listenOnLoopback(node.http.app), requests);
    expect(text.match(/^HTTP\/1.1 \d+/gm)).toEqual(['HTTP/1.1 429', 'HTTP/1.1 429']);
  });

  test('shows Retry-After to pages of other origins, and lets an EventSource reconnect', async () => {
    const origin = 'http://page.test';
    await start({ clientRequestsPerSecond: 1, corsOrigins: [origin] });
    await drain();
    expect((await node.send('GET', '/key', { ...app, origin })).headers).toMatchObject({
      'retry-after': '1',
      'access-control-allow-origin': origin,
      'access-control-expose-headers': '*',
    });
    expect(await node.send('GET', '/watch?since=7', { ...app, accept: 'text/event-stream' })).toMatchObject({
      statusCode: 200,
      body: 'event: end\ndata: {"revision":7,"reason":"TOO_MANY_REQUESTS"}\n\n',
    });
  });

  test.each([
    ['PUT', '/key/a', 1],
    ['GET', '/key/watch', undefined],
    ['GET', '/watch?since=7&wait=1s', undefined],
  ])('refuses %s %s with its status, although it accepts an event stream', async (method, url, body) => {
    await start({ clientRequestsPerSecond: 1 });
    await drain();
    const headers = { ...app, accept: 'application/json, text/event-stream' };
    expect((await node.send(method, url, headers, body)).statusCode).toBe(429);
  });
});

describe('the limit on watches', () => {
  const poll = (headers = app): Promise<string | number> => send('GET', '/watch?wait=1ms', headers);

  test.each(['/watch', '/watch?wait=5m'])('counts %s until its connection ends in any way', async (path) => {
    await start({ clientWatchesMax: 1 });
    const port = await listenOnLoopback(node.http.app);
    for (const ending of ['end', 'destroy', 'resetAndDestroy'] as const) {
      const socket = open(port, `${head(`GET ${path}`)}\r\n`);
      await once(node.http.app.getHttpServer(), 'request');
      expect([await poll(), await poll(bearer(node.root))]).toEqual(['watches', 200]);
      socket[ending]();
      await until(async () => (await poll()) === 200, `a free slot after ${ending}`);
    }
  });

  test('frees the slot of a watch that fails or completes, and charges no rate for a refused one', async () => {
    await start({ clientWatchesMax: 1, clientRequestsPerSecond: 5 });
    const lines = ['GET /watch?since=x', 'HEAD /watch', 'GET /watch?wait=1ms', 'GET /watch'];
    let text = '';
    const socket = open(await listenOnLoopback(node.http.app), lines.map((line) => `${head(line)}\r\n`).join(''));
    socket.on('data', (chunk: Buffer) => (text += chunk.toString()));
    const statuses = (): string[] => text.match(/(?<=HTTP\/1.1 )\d+/g) ?? [];
    await until(() => statuses().length === 4, 'four responses');
    expect(statuses()).toEqual(['400', '200', '200', '200']);
    expect([await poll(), await drain()]).toEqual(['watches', 1]);
  });
});

describe('the limit on lock waits', () => {
  const waiters = (count: number): Promise<void> =>
    until(() => node.http.app.get(LockService).waitingCount === count, `${count} waiters`);
  const hold = async (): Promise<Lock> => (await node.send('POST', '/lock/a', bearer(node.root), ttl)).json<Lock>();

  test('refuses only requests that would wait, until a waiter disconnects', async () => {
    await start({ clientLockWaitsMax: 1 });
    await hold();
    const socket = open(await listenOnLoopback(node.http.app), `${head('POST /lock/a?wait=5m', 12)}\r\n{"ttl":"1h"}`);
    await waiters(1);
    expect(await send('POST', '/lock/a?wait=1ms', app, ttl)).toBe('lock-waits');
    expect(await send('POST', '/lock/a', app, ttl)).toBe(409);
    const race = await Promise.all([1, 2].map(() => send('POST', '/lock/free?wait=1s', app, ttl)));
    expect(race).toEqual([200, 'lock-waits']);
    socket.destroy();
    await until(async () => (await send('POST', '/lock/a?wait=1ms', app, ttl)) === 409, 'a free slot');
  });

  test.each(['key', 'lease'])('keeps the position of a waiter that returns with its %s', async (by) => {
    await start({ clientLockWaitsMax: 1, clientRequestsPerSecond: 3 });
    const { fence } = await hold();
    const { lease } = (await node.send('POST', '/lease', app, ttl)).json<Lease>();
    const [headers, body] = by === 'key' ? [keyed('first'), ttl] : [app, { lease }];
    expect(await send('POST', '/lock/a?wait=1ms', headers, body)).toBe(409);
    const second = send('POST', '/lock/a?wait=1m', app, ttl);
    await waiters(1);
    expect(await drain()).toBe(0);
    const first = node.send('POST', '/lock/a?wait=1m', headers, body);
    await Promise.race([waiters(2), first]);
    expect(await send('POST', '/lock/a?wait=1ms', headers, body)).toBe('lock-waits');
    await send('DELETE', `/lock/a?fence=${fence}`, bearer(node.root));
    expect(outcomeOf(await first)).toBe(200);
    await send('DELETE', `/lock/a?fence=${(await first).json<Lock>().fence}`);
    expect(await second).toBe(200);
  });
});

test('metrics count by token name, escape it, and have a bounded number of series', async () => {
  await start({ clientRequestsPerSecond: 3, clientOverrides: ['app:requests=4'] });
  await drain(await tokenNamed('a"}\\n'));
  await drain({});
  for (let name = 0; name < labeledNamesMax; name += 1) {
    await send('GET', '/key', await tokenNamed(`n${name}`));
  }
  await drain();
  const lines = await series();
  expect(lines).toHaveLength(5 * (labeledNamesMax + 3));
  expect(lines).toEqual(
    expect.arrayContaining([
      'raftdb_client_requests_total{token="a\\"}\\\\n"} 10',
      'raftdb_client_requests_total{token="(other tokens)"} 2',
      'raftdb_client_refusals_total{token="(no token)",limit="requests"} 7',
      'raftdb_client_refusals_total{token="app",limit="requests"} 6',
      'raftdb_client_refusals_total{token="app",limit="watches"} 0',
    ]),
  );
});
