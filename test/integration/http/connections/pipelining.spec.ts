import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { text as textOf } from 'node:stream/consumers';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { Deferred } from '../../../../src/shared/lib/deferred.js';
import { Gateway } from '../../../../src/services/gateway/gateway.js';
import { kept } from '../../../support/kept.js';
import { startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';
import { exchange } from '../../../support/http/raw-http.js';
import { listenOnLoopback } from '../../../support/ports.js';

let http: HttpHarness;
let port: number;
/** Requests whose heads the server has read. */
let arrived: number;

beforeEach(async () => {
  http = await startHttp();
  arrived = 0;
  http.app.getHttpServer().on('request', () => (arrived += 1));
  port = await listenOnLoopback(http.app);
});

afterEach(() => {
  jest.restoreAllMocks();
  return http.close();
});

const last = 'Connection: close\r\n';

function put(target: string, value: string, header = ''): string {
  return `PUT ${target} HTTP/1.1\r\nHost: a\r\n${header}Content-Length: ${value.length}\r\n\r\n${value}`;
}

function bodiless(method: string, target: string, header = ''): string {
  return `${method} ${target} HTTP/1.1\r\nHost: a\r\n${header}\r\n`;
}

function statuses(text: string): number[] {
  return [...text.matchAll(/HTTP\/1\.1 (\d{3})/g)].map(([, status]) => Number(status));
}

test('requests sent without waiting happen in their order', async () => {
  const target = '/key/a';
  const { text } = await exchange(
    port,
    [
      put(target, '1'),
      bodiless('DELETE', target),
      bodiless('GET', target),
      put(target, '2'),
      bodiless('GET', target, last),
    ].join(''),
  );
  expect(statuses(text)).toEqual([200, 200, 404, 200, 200]);
  expect(text.endsWith('{"a":2}\n')).toBe(true);
  expect(kept(http.store.read().keyspace.get('a'))?.value).toBe('2');
});

test('writes that arrive together on many connections each keep their body, and their requests end', async () => {
  const ends: Promise<unknown>[] = [];
  const signal = AbortSignal.timeout(30_000);
  http.app.getHttpServer().on('request', (request: IncomingMessage) => ends.push(once(request, 'end', { signal })));
  const values = [2, 300, 16_383, 16_384, 16_385, 70_000].map((bytes) => JSON.stringify('x'.repeat(bytes - 2)));
  const responses = (await connections(values.length)).map((socket, place) => {
    socket.write(put(`/key/${place}`, values[place] ?? '', last));
    return textOf(socket);
  });
  expect((await Promise.all(responses)).flatMap(statuses)).toEqual(values.map(() => 200));
  expect(values.map((_, place) => kept(http.store.read().keyspace.get(String(place)))?.value)).toEqual(values);
  await Promise.all(ends);
});

test('large bodies of one batch are parsed in separate turns once a slice is spent', async () => {
  const large = put('/key/a', JSON.stringify('x'.repeat(20_000)), last);
  // The first request of a turn is not part of its batch.
  const requests = [bodiless('GET', '/livez', last), large, large, large];
  const sockets = await connections(requests.length);
  let nowMs = performance.now();
  jest.spyOn(performance, 'now').mockImplementation(() => nowMs);
  const events: string[] = [];
  const propose = http.raft.propose.bind(http.raft);
  jest.spyOn(http.raft, 'propose').mockImplementation((...call) => {
    nowMs += 20;
    events.push('write');
    setImmediate(() => events.push('turn'));
    return propose(...call);
  });
  sockets.forEach((socket, place) => socket.write(requests[place] ?? ''));
  expect((await Promise.all(sockets.map(textOf))).flatMap(statuses)).toEqual([200, 200, 200, 200]);
  expect(events.slice(0, 5)).toEqual(['write', 'turn', 'write', 'turn', 'write']);
});

test('a request keeps its address if its connection is closed before its batch starts', async () => {
  const propose = jest.spyOn(Gateway.prototype, 'propose');
  const sockets = await connections(3);
  for (const socket of sockets) {
    socket.on('error', () => undefined).write(`${put('/key/a', '1')}not HTTP`);
  }
  await roundTrips(3);
  expect(propose.mock.calls.map(([call]) => call.address)).toEqual(sockets.map(() => '127.0.0.1'));
});

test('a request whose body is still on its way waits with the others', async () => {
  const large = JSON.stringify('x'.repeat(300_000));
  const { text } = await exchange(
    port,
    `${put('/key/a', '1')}${put('/key/b', large)}${bodiless('DELETE', '/key/b')}${put('/key/c', '3', last)}`,
  );
  expect(statuses(text)).toEqual([200, 200, 200, 200]);
  expect([http.store.read().keyspace.get('b'), kept(http.store.read().keyspace.get('c'))?.value]).toEqual([
    undefined,
    '3',
  ]);
});

test('a connection is not read while a request on it waits', async () => {
  const gate = new Deferred<void>();
  http.raft.gate = gate.promise;
  const one = put('/key/a', '1');
  const requests = 8000;
  const answered = exchange(port, one.repeat(requests) + bodiless('GET', '/livez', last));
  await roundTrips(50);
  expect(arrived - 50).toBeLessThan((3 * 65_536) / one.length);
  gate.resolve();
  expect(statuses((await answered).text)).toHaveLength(requests + 1);
});

test('nor is the body of one that waits', async () => {
  const gate = new Deferred<void>();
  http.raft.gate = gate.promise;
  const server = http.app.getHttpServer();
  const connected = once(server, 'connection');
  const socket = connect(port, '127.0.0.1');
  const [accepted] = (await connected) as [Socket];
  let text = '';
  socket.on('data', (chunk) => (text += chunk.toString('latin1')));
  socket.write(put('/key/a', '1') + put('/key/b', '2') + put('/key/c', `"${'x'.repeat(20_000_000)}"`));
  await roundTrips(50);
  expect(accepted.bytesRead).toBeLessThan(4 * 65_536);
  gate.resolve();
  while (statuses(text).length < 3) {
    await once(socket, 'data');
  }
  expect(statuses(text)).toEqual([200, 200, 413]);
  socket.destroy();
});

test('a head that the server does not read is not late', async () => {
  const hasty = await startHttp({ httpHeaderTimeoutMs: 100 });
  const hastyPort = await listenOnLoopback(hasty.app);
  const gate = new Deferred<void>();
  hasty.raft.gate = gate.promise;
  const server = hasty.app.getHttpServer();
  // On a busy machine even the first head can take 100 ms to be read, so the timeout applies only after it.
  const { headersTimeout } = server;
  server.headersTimeout = 0;
  server.once('request', () => (server.headersTimeout = headersTimeout));
  const timedOut = once(server, 'clientError');
  const socket = connect(hastyPort, '127.0.0.1');
  let text = '';
  socket.on('data', (chunk) => (text += chunk.toString('latin1')));
  const third = put('/key/c', '3', last);
  socket.write(put('/key/a', '1') + put('/key/b', '2') + third.slice(0, 20));
  await timedOut;
  socket.write(third.slice(20));
  gate.resolve();
  await once(socket, 'close');
  expect(statuses(text)).toEqual([200, 200, 200]);
  await hasty.close();
});

async function connections(count: number): Promise<Socket[]> {
  const sockets: Socket[] = [];
  while (sockets.length < count) {
    sockets.push(connect(port, '127.0.0.1'));
    await once(http.app.getHttpServer(), 'connection', { signal: AbortSignal.timeout(30_000) });
  }
  return sockets;
}

/** Each is some turns of the event loop, in which as many chunks of 64 KiB could be read. */
async function roundTrips(count: number): Promise<void> {
  for (let round = 0; round < count; round += 1) {
    await exchange(port, bodiless('GET', '/livez', last));
  }
}
