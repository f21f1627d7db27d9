import { once } from 'node:events';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { exchange } from '../../../../../test/support/http/raw-http.js';
import { bearer, TokenNode } from '../../../../../test/support/http/token-node.js';
import { listenOnLoopback } from '../../../../../test/support/ports.js';
import { begin, call, ProxiedNode, responseTo } from '../../support/proxied-node.js';
import type { Received, Sent } from '../../support/proxied-node.js';

/* Two nodes get the same requests, one of them through the proxy. */

let proxied: ProxiedNode;
let twin: TokenNode;
let twinPort: number;
/** Leases are random, so each side puts its latest one in place of `LEASE`. */
const leases = ['', ''];

beforeAll(async () => {
  proxied = await ProxiedNode.start();
  twin = await TokenNode.start();
  twinPort = await listenOnLoopback(twin.http.app);
});

afterAll(async () => {
  await proxied.stop();
  await twin.http.close();
});

function comparable({ status, headers, text }: Received): object {
  const { date, 'keep-alive': keepAlive, 'content-length': length, ...others } = headers;
  const varying = /"(lease|waitedMs|remainingMs|heldMs|logTimeMs|time)":("[^"]*"|\d+)|(?<=l\/)[\da-f]{14}/g;
  const body = text.replace(varying, '$1');
  return { status, headers: others, body, length: body === text ? length : typeof length };
}

function sidesOf(line: string, { headers, body }: Sent): (readonly [number, string, Sent])[] {
  return [proxied.proxy.port, twinPort].map((port, side) => {
    const all = { 'x-request-id': 'same', ...headers, ...(side === 1 && bearer(twin.root)) };
    const lease = leases[side] ?? '';
    return [
      port,
      line.replace('LEASE', lease),
      { headers: all, body: typeof body === 'string' ? body.replace('LEASE', lease) : body },
    ];
  });
}

const bytes = Buffer.from([0, 0xff, 0xfe, 10, 0xc3]);
const ownKey = { 'idempotency-key': 'mine' };

test.each<[number, string, Sent?]>([
  [200, 'PUT /key/a', { body: '{ "n": 12345678901234567890, "v": 1.10 }' }],
  [200, 'GET /key/a'],
  [200, 'HEAD /key/a'],
  [200, 'GET /key/a?meta=true&level=consistent&pretty'],
  [200, 'GET /key/a?level=stale&min-revision=1&timeout=1m#fragment'],
  [200, 'GET /key/a?history=true&redirect=true'],
  [304, 'GET /key/a', { headers: { 'if-none-match': '"1"' } }],
  [304, 'HEAD /key/a', { headers: { 'if-none-match': '*' } }],
  [412, 'PUT /key/a', { body: '1', headers: { 'if-match': '"7"' } }],
  [412, 'PUT /key/a', { body: '1', headers: { 'if-none-match': '*' } }],
  [404, 'GET /key/none'],
  [404, 'HEAD /key/none'],
  [
    200,
    'PUT /key/gr%C3%BC%C3%9F/%F0%9F%98%80%2F%3F//..a&wait=1',
    { body: '"grüß"', headers: { expect: '100-continue' } },
  ],
  [200, 'PUT /key/file?raw=true', { body: bytes }],
  [200, 'GET /key/file?raw=true'],
  [200, 'GET /key/file'],
  [200, 'PUT /key/text?raw', { body: '\ufeffa', headers: { 'content-type': 'application/octet-stream' } }],
  [200, 'GET /key/text?raw'],
  [200, 'PUT /key/large', { body: `"${'x'.repeat(900_000)}"`, headers: { 'transfer-encoding': 'chunked' } }],
  [200, 'GET /key?prefix=&limit=100'],
  [200, 'DELETE /key?prefix=large'],
  [413, 'PUT /key/large', { body: `"${'x'.repeat(1_100_000)}"` }],
  [415, 'PUT /key/a', { body: '1', headers: { 'content-encoding': 'gzip' } }],
  [415, 'PUT /key/a', { body: '1', headers: { 'content-type': 'application/json; charset=utf-16' } }],
  [417, 'GET /key/a', { headers: { expect: 'more' } }],
  [400, 'PUT /key/a', { body: '{' }],
  [400, 'PUT /key/a'],
  [400, 'GET /key/%ff'],
  [400, 'GET /key?unknown=1'],
  [400, 'GET /key?timeout=1m&timeout=1m'],
  [404, 'GET /key/?key=..'],
  [405, 'PATCH /key/a'],
  [200, 'POST /increment/count?by=5&ttl=1h'],
  [409, 'POST /increment/count?max=5'],
  [400, 'POST /increment/count?by=0.5'],
  [405, 'GET /increment/count'],
  [405, 'GET /txn'],
  [200, 'POST /key', { body: '{"b": 1}', headers: ownKey }],
  [200, 'POST /key', { body: '{"b": 1}', headers: ownKey }],
  [422, 'POST /key', { body: '{"b": 2}', headers: ownKey }],
  [400, 'POST /key', { body: '{"b": 2}', headers: { 'idempotency-key': 'a b' } }],
  [504, 'POST /key', { body: '{"b": 2}', headers: { 'idempotency-key': 'old', 'idempotency-age': '1h' } }],
  [409, 'PUT /key/b', { body: '3', headers: { 'raftdb-expiry': '0' } }],
  [409, 'PUT /key/b', { body: '3', headers: { 'raftdb-expiry': '1@other' } }],
  [200, 'POST /txn', { body: '{"if": [{"key": "b", "value": 1}], "then": [{"op": "get", "key": "file"}]}' }],
  [
    200,
    'POST /batch',
    { body: '{"operations": [{"op": "put", "key": "c", "value": 1}, {"op": "get", "key": "none"}]}' },
  ],
  [200, 'DELETE /key/c'],
  [200, 'GET /watch?since=2&prefix=b&wait=1m'],
  [200, 'GET /watch?initial=true&key=b&wait=1m'],
  [200, 'GET /watch?wait=20ms'],
  [200, 'GET /watch?wait=20ms&pretty'],
  [400, 'GET /watch?wait=20'],
  [400, 'GET /watch?since=999'],
  [400, 'GET /watch?keysOnly&previous', { headers: { accept: 'text/event-stream' } }],
  [200, 'POST /lease', { body: '{"ttl": "1h"}' }],
  [200, 'POST /lease/LEASE/keepalive'],
  [200, 'POST /lock/l?wait=1m', { body: '{"lease": "LEASE", "value": 1.10}' }],
  [200, 'GET /lock/l'],
  [200, 'GET /lock/l?waiters=true'],
  [400, 'GET /lock/l?waiters=all'],
  [200, 'GET /lock'],
  [200, 'GET /watch?lock=l&wait=1m'],
  [409, 'POST /lock/l', { body: '{"ttl": "1h"}' }],
  [409, 'POST /lock/l?timeout=3s&wait=20ms', { body: '{"ttl": "1h"}' }],
  [400, 'POST /lock/l?wait=20', { body: '{"ttl": "1h"}' }],
  [400, 'POST /lock/l?wait=1s', { body: '{"ttl": "1h"}', headers: { 'raftdb-last-attempt': 'true' } }],
  [412, 'PUT /key/a?lock=l&fence=1', { body: '1' }],
  [412, 'DELETE /lock/l?fence=1', { headers: { 'raftdb-cluster-id': 'other' } }],
  [200, 'GET /lease/LEASE'],
  [200, 'DELETE /lease/LEASE'],
  [404, 'POST /lease/LEASE/keepalive'],
  [404, 'GET /lock/l'],
])('%#: %i for %s', async (...[status, line, sent = {}]) => {
  const responses = await Promise.all(sidesOf(line, sent).map((side) => call(...side)));
  responses.forEach(({ text }, side) => (leases[side] = /"lease":"(\w+)"/.exec(text)?.[1] ?? leases[side] ?? ''));
  const [viaProxy, direct] = responses.map(comparable);
  expect(viaProxy).toEqual(direct);
  expect(direct).toMatchObject({ status });
});

test.each([
  ['/watch?since=0&prefix=a&prefix=file&previous', '*/*', '"base64"'],
  ['/watch?initial&prefix=gr', 'Application/X-NDJSON; heartbeat=true', 'synced'],
  ['/watch?lock=l', 'application/x-ndjson', 'holder'],
  ['/watch?since=999', 'text/event-stream', 'oldest'],
])('the stream %s as %s', async (path, accept, last) => {
  const [viaProxy, direct] = await Promise.all(
    sidesOf(`GET ${path}`, { headers: { accept } }).map(async (side) => {
      const response = await responseTo(begin(...side));
      let text = '';
      response.on('data', (chunk: Buffer) => (text += chunk.toString('latin1')));
      while (!text.includes(last)) {
        await once(response, 'data');
      }
      response.destroy();
      const events = text.slice(0, text.indexOf('\n', text.indexOf(last)));
      return comparable({ status: response.statusCode ?? 0, headers: response.headers, text: events });
    }),
  );
  expect(viaProxy).toEqual(direct);
});

test("a caller's own expiry works as the manual describes", async () => {
  const put = (expiry: string) =>
    proxied.call('PUT /key/paid', { body: `"${'x'.repeat(20_000)}"`, headers: { 'raftdb-expiry': expiry } });
  const { logTimeMs, scope } = JSON.parse((await put('0')).text) as { logTimeMs: number; scope: string };
  expect(proxied.link.sent).toContain('PUT /key/paid');
  expect(await proxied.direct('GET /key/paid')).toMatchObject({ code: 'KEY_NOT_FOUND' });
  expect(await put(`${logTimeMs + 300_000}@${scope}`)).toMatchObject({
    status: 200,
    headers: { 'raftdb-log-time': expect.stringContaining(scope) },
  });
});

test('pipelined requests take effect in their order', async () => {
  const puts = [1, 2, 3].map((n) => `PUT /key/order HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1\r\n\r\n${n}`);
  const { text } = await exchange(
    proxied.proxy.port,
    `${puts.join('')}GET /key/order HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n`,
  );
  expect(text).toMatch(/\{"order":3\}\n$/);
});
