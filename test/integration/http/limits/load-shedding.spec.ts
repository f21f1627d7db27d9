import { once } from 'node:events';
import { connect } from 'node:net';
import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { PROMPT_REFUSALS_MAX } from '../../../../src/http/hooks/load-shedding.js';
import { startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';
import { listenOnLoopback } from '../../../support/ports.js';

let http: HttpHarness;
let port: number;

beforeEach(async () => {
  http = await startHttp();
  port = await listenOnLoopback(http.app);
  http.raft.isFull = true;
});

afterEach(() => {
  jest.restoreAllMocks();
  return http.close();
});

const ask = (method: string, path: string, body?: string): Promise<Response> =>
  fetch(`http://127.0.0.1:${port}${path}`, { method, ...(body === undefined ? {} : { body }) });

describe('while too many writes wait', () => {
  test.each([
    ['PUT', '/key/a', '1'],
    ['PUT', '/key/a?timeout=1s', 'no JSON: the body is not looked at'],
    ['POST', '/key', '{"a":1}'],
    ['POST', '/increment/a', undefined],
    ['POST', '/txn', '{"then":[]}'],
    ['DELETE', '/key/a', undefined],
    ['DELETE', '/key?prefix=a', undefined],
  ] as const)('%s %s is refused with a pause before it is looked at: %s', async (method, path, body) => {
    const answer = await ask(method, path, body);
    expect(answer.status).toBe(503);
    expect(answer.headers.get('retry-after')).toMatch(/^[123]$/);
    expect(answer.headers.get('content-type')).toBe('application/problem+json; charset=utf-8');
    // The connection goes on: a new one would cost more than the answer.
    expect(answer.headers.get('connection')).toBe('keep-alive');
    expect(await answer.json()).toEqual({
      type: 'urn:raftdb:problem:overloaded',
      title: 'The node is overloaded',
      status: 503,
      detail: expect.stringContaining('nothing was changed'),
      code: 'OVERLOADED',
      requestId: answer.headers.get('x-request-id'),
    });
    expect(http.raft.lastCommand).toBeNull();
    expect(http.raft.refusals).toBe(1);
  });

  test.each([
    ['GET', '/key/none', 404],
    ['HEAD', '/key/none', 404],
    ['GET', '/key?prefix=none', 200],
    ['GET', '/status', 200],
    ['PATCH', '/key/a', 405],
    ['PUT', '/keys', 404],
  ])('%s %s is answered as ever', async (method, path, status) => {
    expect((await ask(method, path)).status).toBe(status);
    expect(http.raft.refusals).toBe(0);
  });

  test('refusals beyond the limit of a second are delayed, and prompt again afterwards', async () => {
    const now = jest.spyOn(performance, 'now').mockReturnValue(0);
    const timers = jest.spyOn(globalThis, 'setTimeout');
    const socket = connect(port, '127.0.0.1');
    const delaysOfRefusal = async (): Promise<unknown[]> => {
      timers.mockClear();
      socket.write('PUT /key/a HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n\r\n1');
      expect(String(await once(socket, 'data'))).toMatch(/^HTTP\/1\.1 503 [^]*Connection: keep-alive/);
      return timers.mock.calls.map(([, ms]) => ms);
    };
    for (let count = 0; count < PROMPT_REFUSALS_MAX; count += 1) {
      expect(await delaysOfRefusal()).toEqual([]);
    }
    const [delayMs] = await delaysOfRefusal();
    expect(Math.abs(Number(delayMs) - 1000)).toBeLessThanOrEqual(500);
    now.mockReturnValue(1000);
    expect(await delaysOfRefusal()).toEqual([]);
    socket.destroy();
  });

  test('a delayed refusal is sent within the timeout of its request', async () => {
    jest.spyOn(performance, 'now').mockReturnValue(0);
    const timers = jest.spyOn(globalThis, 'setTimeout');
    const socket = connect(port, '127.0.0.1');
    for (let count = 0; count <= PROMPT_REFUSALS_MAX; count += 1) {
      timers.mockClear();
      socket.write('DELETE /key/a?timeout=100ms HTTP/1.1\r\nHost: a\r\n\r\n');
      expect(String(await once(socket, 'data'))).toMatch(/^HTTP\/1\.1 503 /);
    }
    socket.destroy();
    expect(timers.mock.calls[0]?.[1]).toBeLessThan(100);
  });

  test('a usable request id is kept', async () => {
    const headers = { 'x-request-id': 'mine' };
    const answer = await fetch(`http://127.0.0.1:${port}/key/a`, { method: 'PUT', body: '1', headers });
    expect(answer.headers.get('x-request-id')).toBe('mine');
  });

  test('a body that is still on its way is read whole, and the write is then looked at', async () => {
    const socket = connect(port, '127.0.0.1');
    const arrived = once(http.app.getHttpServer(), 'request');
    socket.write('PUT /key/a HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\n\r\n"');
    await arrived;
    http.raft.isFull = false;
    socket.write('x"');
    const [answer] = (await once(socket, 'data')) as [Buffer];
    socket.destroy();
    expect(answer.toString()).toMatch(/^HTTP\/1\.1 200 /);
    expect(http.raft.refusals).toBe(0);
  });

  test('a connection goes on behind a refusal', async () => {
    const socket = connect(port, '127.0.0.1');
    const put = 'PUT /key/a HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n\r\n1';
    socket.write(put);
    const [first] = (await once(socket, 'data')) as [Buffer];
    http.raft.isFull = false;
    socket.write(put);
    const [second] = (await once(socket, 'data')) as [Buffer];
    socket.destroy();
    expect([first.toString(), second.toString()].map((text) => text.slice(0, 12))).toEqual([
      'HTTP/1.1 503',
      'HTTP/1.1 200',
    ]);
  });
});
