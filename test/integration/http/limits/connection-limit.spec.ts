import { once } from 'node:events';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { Logger } from '@nestjs/common';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { NoMemberError } from '../../../../src/consensus/callers/consensus.errors.js';
import { startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';
import { exchange } from '../../../support/http/raw-http.js';
import { listenOnLoopback } from '../../../support/ports.js';

let http: HttpHarness;
let port: number;
let holders: Socket[];
/** The ends of the server. */
let accepted: Socket[];
const warn = jest.spyOn(Logger.prototype, 'warn').mockImplementation(() => undefined);

const get = (path: string): string => `GET ${path} HTTP/1.1\r\nHost: a\r\n\r\n`;

beforeEach(async () => {
  warn.mockClear();
  http = await startHttp({ httpConnectionsMax: 3 });
  port = await listenOnLoopback(http.app);
  accepted = [];
  http.app.getHttpServer().on('connection', (socket: Socket) => accepted.push(socket));
  holders = [];
  while (holders.length < 3) {
    const holder = connect(port, '127.0.0.1');
    holders.push(holder);
    holder.write(get('/livez'));
    await once(holder, 'data');
  }
});

afterEach(async () => {
  holders.forEach((holder) => holder.destroy());
  await http.close();
});

test.each([
  ['/livez', 200],
  ['/metrics', 200],
  // This node has no leader yet.
  ['/readyz', 503],
])('%s is answered when all connections are taken', async (path, status) => {
  const answer = await exchange(port, get(path));
  expect([answer.status, answer.text]).toEqual([status, expect.stringContaining('connection: close')]);
  expect(answer.text).not.toContain('OVERLOADED');
});

test('everybody else is told so and closed, it is counted and warned of once', async () => {
  for (const request of [
    get('/key/a'),
    get('/status'),
    'PUT /key/a HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n\r\n1',
  ]) {
    const answer = await exchange(port, request);
    expect(JSON.parse(answer.body)).toMatchObject({ status: 503, code: 'OVERLOADED' });
  }
  expect(http.store.revision()).toBe(0);
  const { body } = await exchange(port, get('/metrics'));
  expect(body).toMatch(/^raftdb_http_connections_refused_total 3$/m);
  expect(body).toMatch(/^raftdb_http_connections 4$/m);
  expect(warn.mock.calls.map(([message]) => String(message))).toEqual([
    expect.stringMatching(/^3 HTTP connections are open.*http-connections-max/),
  ]);
});

test('a page that follows changes hears of it by an event, since it would give up for good otherwise', async () => {
  const answer = await exchange(port, 'GET /watch?since=7 HTTP/1.1\r\nHost: a\r\nAccept: text/event-stream\r\n\r\n');
  expect([answer.status, answer.body]).toEqual([200, 'event: end\ndata: {"revision":7,"reason":"OVERLOADED"}\n\n']);
});

test('whoever has a connection keeps it, and a place that becomes free is given away', async () => {
  const kept = holders[0] ?? connect(port, '127.0.0.1');
  kept.write(get('/status'));
  expect(String((await once(kept, 'data'))[0])).toMatch(/^HTTP\/1\.1 200/);
  const seen = new Promise((resolve) => accepted.at(-1)?.once('close', resolve));
  holders[2]?.destroy();
  await seen;
  const answer = await exchange(port, 'GET /status HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n');
  expect(answer.status).toBe(200);
});

test.each([
  ['removed', 'close'],
  [null, 'keep-alive'],
] as const)('a node whose exclusion is %s sends its 503 with Connection: %s', async (exclusion, connection) => {
  Object.assign(http.raft, { exclusion, failWith: new NoMemberError('removed') });
  const [holder] = holders as [Socket];
  holder.write(get('/key/a'));
  const response = String(await once(holder, 'data'));
  expect(response).toMatch(new RegExp(`^HTTP/1.1 503 .*connection: ${connection}`, 'is'));
});
