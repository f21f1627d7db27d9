import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import * as fc from 'fast-check';
import { call, ProxiedNode } from '../../../../packages/cli/test/support/proxied-node.js';
import type { Received, Sent } from '../../../../packages/cli/test/support/proxied-node.js';
import type { Forwarder } from '../../../../packages/client/src/forwarding/forwarder.js';
import { systemRuntime } from '../../../../packages/client/src/runtime.js';
import { SMALL_BODY_BYTES } from '../../../../src/shared/io/byte-budget.js';
import { bearer, TokenNode } from '../../../support/http/token-node.js';
import { listenOnLoopback } from '../../../support/ports.js';

/* A request has the same response in a batch of the proxy as it has at a node. Two nodes get the same requests. */

type Row = readonly [status: number, way: 'batched' | 'alone' | 'both', line: string, sent?: Sent];

let proxied: ProxiedNode;
let twin: TokenNode;
let twinPort: number;
/** For the proxy's node and for its twin. */
let tokens: [string, string];

beforeEach(async () => {
  // A call joins a batch only for some milliseconds.
  const runtime = { ...systemRuntime, nowMs: () => 0 };
  proxied = await ProxiedNode.start({ client: { token: () => tokens[0], runtime } });
  twin = await TokenNode.start();
  twinPort = await listenOnLoopback(twin.http.app);
  tokens = [proxied.node.root, twin.root];
  crowd(proxied.proxy.forwarder);
});

afterEach(async () => {
  jest.restoreAllMocks();
  await proxied.stop();
  await twin.http.close();
});

/** Gives each request the company of two similar ones, whose invalid key changes nothing. */
function crowd(forwarder: Forwarder) {
  const forward = forwarder.forward.bind(forwarder);
  forwarder.forward = async (request) => {
    const target = request.target.replace(/^[^?]*/, '/key/%00');
    const company = { ...request, target, headers: {}, body: Buffer.from(request.method === 'PUT' ? '1' : '') };
    const results = [forward(company), forward(company), forward(request)] as const;
    await Promise.allSettled(results);
    return results[2];
  };
}

function comparable({ status, headers: all, text }: Received) {
  const { date, 'keep-alive': keepAlive, 'x-request-id': id, ...headers } = all;
  expect(id).toMatch(/^\S+$/);
  return { status, headers, text: text.replace(String(id), 'ID') };
}

/** @returns The status, and how the proxy has sent the request: in a batch, alone, or both. */
async function compare(line: string, sent: Sent = {}) {
  proxied.link.sent = '';
  const viaProxy = await proxied.call(line, sent);
  const direct = await call(twinPort, line, { ...sent, headers: { ...sent.headers, ...bearer(tokens[1]) } });
  expect(comparable(viaProxy)).toEqual(comparable(direct));
  const isBatched = /\{"operations":.*"key":"(?!\\u0000")/.test(proxied.link.sent);
  const isAlone = /(?:GET|PUT|DELETE) \/key\/(?!%00)/.test(proxied.link.sent);
  return [direct.status, isBatched && isAlone ? 'both' : isBatched ? 'batched' : 'alone'];
}

async function compareAll(rows: readonly Row[]) {
  for (const [status, way, line, sent] of rows) {
    expect([line, ...(await compare(line, sent))]).toEqual([line, status, way]);
  }
}

function atBoth(method: string, url: string, body: object) {
  return Promise.all([proxied.node, twin].map((node) => node.send(method, url, bearer(node.root), body)));
}

const typed = (type: string) => ({ body: '1', headers: { 'content-type': type } });

test('reads and writes of one key', () =>
  compareAll([
    [200, 'batched', 'PUT /key/a', { body: ' { "n": 12345678901234567890,\n"value": 1.10, "n": "\\u00e9é😀" }\r\n' }],
    [200, 'batched', 'GET /key/a'],
    [200, 'batched', 'HEAD /key/a'],
    [200, 'batched', 'GET /key/a?level=consistent'],
    [200, 'batched', 'GET /key/a?level=default'],
    [200, 'batched', 'GET /key/a?level=stale'],
    [404, 'batched', 'GET /key/none'],
    [404, 'batched', 'HEAD /key/none?level=stale'],
    [200, 'batched', 'PUT /key/gr%C3%BC%C3%9F/%22%25%2525%2F//a:b@c~', { body: 'null' }],
    [200, 'batched', 'GET /key/gr%c3%bc%c3%9f/%22%25%2525///a:b@c~'],
    [200, 'batched', 'PUT /key/mimic', { body: '{"value": "AA==", "encoding": "base64"}' }],
    [200, 'batched', 'GET /key/mimic'],
    [200, 'alone', 'PUT /key/file?raw=true', { body: Buffer.from([0, 0xff, 0xfe]) }],
    [200, 'batched', 'GET /key/file'],
    [200, 'batched', 'PUT /key/brief?ttl=1h', typed('application/x-www-form-urlencoded')],
    [200, 'batched', 'PUT /key/typed', typed('Application/JSON; charset=UTF-8')],
    [200, 'batched', 'GET /key/brief'],
    [200, 'batched', 'DELETE /key/a'],
    [200, 'batched', 'DELETE /key/a'],
  ]));

test('a write keeps its TTL', async () => {
  await compare('PUT /key/brief?ttl=1h', { body: '1' });
  expect(await proxied.direct('GET /key/brief?meta')).toMatchObject({ remainingMs: expect.any(Number) });
});

test('a large value is read by a request of its own', () =>
  compareAll([
    [200, 'alone', 'PUT /key/fits', { body: `"${'x'.repeat(SMALL_BODY_BYTES - 2)}"` }],
    [200, 'alone', 'PUT /key/large', { body: `"${'x'.repeat(SMALL_BODY_BYTES - 1)}"` }],
    [200, 'batched', 'GET /key/fits'],
    [200, 'both', 'GET /key/large'],
  ]));

test('requests that a batch cannot express, or that a node refuses', () =>
  compareAll([
    [200, 'alone', 'PUT /key/a', { body: '\ufeff1' }],
    [200, 'alone', 'PUT /key/a+b;c', { body: '1' }],
    [200, 'alone', 'GET /key/a?meta'],
    [304, 'alone', 'GET /key/a', { headers: { 'if-none-match': '"1"' } }],
    [200, 'alone', 'GET /key/a', { headers: { 'x-request-id': 'my-own' } }],
    [200, 'alone', 'PUT /key/a', { body: '1', headers: { 'idempotency-key': 'mine' } }],
    [412, 'alone', 'PUT /key/a', { body: '1', headers: { 'if-match': '"7"' } }],
    [415, 'alone', 'PUT /key/a', typed('application/json; charset=utf-16')],
    [400, 'alone', 'PUT /key/a', { body: '1},{"op":"delete","key":"a"' }],
    [400, 'alone', 'PUT /key/a', { body: '"\\ud800"' }],
    [400, 'alone', 'PUT /key/a', { body: Buffer.from([0x22, 0xff, 0x22]) }],
    [400, 'alone', 'PUT /key/a', { body: '['.repeat(129) + ']'.repeat(129) }],
    [400, 'alone', 'PUT /key/a'],
    [400, 'alone', 'GET /key/%ff'],
    [400, 'alone', 'GET /key/a?level=strong'],
    [400, 'both', 'PUT /key/a?ttl=soon', { body: '1' }],
    [400, 'both', 'GET /key/a%00'],
    [400, 'both', `DELETE /key/${'k'.repeat(2000)}`],
  ]));

test('the refusals of schemas, limits and tokens', async () => {
  await atBoth('PUT', '/schema?key=few/number', { type: 'number' });
  await atBoth('PUT', '/limit?prefix=few/', { maxKeys: 1 });
  const rule = { access: 'write', prefix: 'few/' } as const;
  tokens = [await proxied.node.createToken(rule), await twin.createToken(rule)];
  await compareAll([
    [422, 'both', 'PUT /key/few/number', { body: '"one"' }],
    [200, 'batched', 'PUT /key/few/a', { body: '1' }],
    [507, 'both', 'PUT /key/few/b', { body: '1' }],
    [403, 'both', 'PUT /key/other', { body: '1' }],
    [403, 'both', 'GET /key/other'],
  ]);
});

test('the refusal of a whole batch reaches each of its callers', async () => {
  tokens[0] = await proxied.node.createToken();
  await compare('PUT /key/a', { body: '1' });
  await proxied.node.end(tokens[0], 'revoked');
  expect(await proxied.call('PUT /key/a', { body: '2' })).toMatchObject({
    status: 401,
    headers: { 'www-authenticate': 'Bearer', 'content-type': expect.stringContaining('problem+json') },
  });
  expect(proxied.link.sent).toContain('"key":"a","value":2');
});

test('a batched write takes effect once although the response is lost', async () => {
  const lost = proxied.link.lose('"status":200');
  expect(await compare('PUT /key/a', { body: '1' })).toEqual([200, 'batched']);
  await lost;
  expect(await proxied.direct('GET /key/a?meta')).toMatchObject({ version: 1 });
});

test('a write that is forbidden after a lost response may have happened', async () => {
  tokens[0] = await proxied.node.createToken();
  const [id = ''] = tokens[0].split('.');
  const readOnly = { kind: 'rights', step: 'change', id, rules: [{ access: 'read', prefix: '' }] } as const;
  void proxied.link.lose('"status":200', () => void proxied.node.apply(readOnly));
  expect(await proxied.call('PUT /key/a', { body: '1' })).toMatchObject({ status: 504 });
  expect(await proxied.direct('GET /key/a')).toEqual({ a: 1 });
});

test('any key and any value', async () => {
  const keys = fc.string({
    unit: fc.oneof(fc.constantFrom('a', '/', '%', '"', '\\', ' ', '+'), fc.string({ unit: 'grapheme', maxLength: 1 })),
  });
  const property = fc.property(keys, fc.json({ stringUnit: 'binary' }), fc.nat(2), async (key, json, indent) => {
    const path = `/key/k${encodeURIComponent(key).replaceAll('.', '')}`;
    await compare(`PUT ${path}`, { body: indent === 0 ? json : JSON.stringify(JSON.parse(json), null, indent) });
    await compare(`GET ${path}`);
  });
  await fc.assert(property, { seed: 1, numRuns: 60 });
});
