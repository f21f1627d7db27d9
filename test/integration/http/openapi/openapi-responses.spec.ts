import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { LightMyRequestResponse } from 'fastify';
import type { Lease, Lock } from '../../../../src/shared/protocol/answers.js';
import type { CreatedToken } from '../../../../src/shared/protocol/tokens.js';
import {
  NoLeaderError,
  NoMemberError,
  OverloadedError,
  ShuttingDownError,
  StartingError,
} from '../../../../src/consensus/callers/consensus.errors.js';
import { Replica } from '../../../../src/consensus/replica.js';
import { QuotaService } from '../../../../src/services/quota/quota.service.js';
import { operations, requestOf } from '../../../support/http/api-operations.js';
import { bearer, TokenNode } from '../../../support/http/token-node.js';
import type { Headers } from '../../../support/http/token-node.js';
import { listenOnLoopback } from '../../../support/ports.js';
import { Contract } from './openapi-contract.js';

interface Options {
  readonly body?: unknown;
  readonly headers?: Headers;
}

let node: TokenNode;
let contract: Contract;
let routes: readonly string[];
const succeeded = new Set<string>();

beforeAll(async () => {
  node = await TokenNode.start({ membersFile: '/dev/null', storeBytesMax: 50_000 });
  // The harness lacks what only the bootstrap report and the feature level need.
  Object.assign(node.http.app.get(Replica), { identity: { nodeId: 'node01', instanceId: 'instance-1' } });
  Object.assign(node.http.raft, { recordEvent: () => undefined });
  contract = new Contract((await node.http.app.inject('/docs/openapi.json')).body);
  routes = operations(node.http).map((parts) => parts.join(' '));
});

afterAll(() => node.http.close());

/** Sends a request such as `GET /key/a` with the root token, and checks the response against the document. */
async function send(line: string, { body, headers }: Options = {}): Promise<LightMyRequestResponse> {
  const [method = '', url = ''] = line.split(' ');
  const route = routes.find((one) => new RegExp(`^${one.replace(/\{\w+\}/, '[^/?]+')}(\\?|$)`).test(line)) ?? line;
  const all = { ...bearer(node.root), ...headers };
  const response = await (Buffer.isBuffer(body)
    ? node.http.app.inject({ method: 'POST', url, headers: all, payload: body })
    : node.send(method, url, all, body));
  expect([line, contract.checkResponse(route, response, url)]).toEqual([line, []]);
  if (response.statusCode < 300) {
    succeeded.add(route);
    expect(body === undefined ? [] : contract.checkRequest(route, body)).toEqual([]);
  }
  return response;
}

async function expectStatus(statusCode: number, line: string, options?: Options): Promise<LightMyRequestResponse> {
  const response = await send(line, options);
  expect([line, response.statusCode]).toEqual([line, statusCode]);
  return response;
}

function ok(line: string, body?: unknown): Promise<LightMyRequestResponse> {
  return expectStatus(200, line, { body });
}

async function read(...urls: readonly string[]): Promise<void> {
  for (const url of urls) {
    await ok(`GET ${url}`);
  }
}

/** Sends a request to every operation. @returns The statuses. */
async function sendAll(headers: Headers): Promise<number[]> {
  const statuses: number[] = [];
  for (const [method, path] of operations(node.http)) {
    const { url, body } = requestOf(method, path);
    statuses.push((await send(`${method} ${url}`, { body, headers })).statusCode);
  }
  return statuses;
}

test('keys, in every form', async () => {
  const values = { a: 'text', version: '1.2', key: 5, changes: [1], none: null };
  await ok('POST /key', values);
  await read(...Object.keys(values).flatMap((key) => [`/key/${key}`, `/key/${key}?raw=true`]));
  await ok('DELETE /key/a');
  await ok('PUT /key/a?ttl=1h', { b: true });
  await ok('HEAD /key/a');
  await read('/key', '/key?keysOnly=true&limit=1', '/key?countOnly=true');
  for (const query of ['meta=true', 'history=true', 'history=true&limit=1']) {
    expect(contract.checkValue('KeyDetails', (await ok(`GET /key/a?${query}`)).json())).toEqual([]);
  }
  await ok('DELETE /key?prefix=n');
  await expectStatus(304, 'GET /key/a', { headers: { 'if-none-match': '*' } });
  await expectStatus(404, 'GET /key/none');
  await expectStatus(412, 'DELETE /key/a', { headers: { 'if-match': '"1"' } });
  await expectStatus(413, 'POST /key', { body: { a: 'x'.repeat(2 ** 20) } });
  await expectStatus(504, 'GET /key?min-revision=999&timeout=1');
});

test('transactions', async () => {
  const reads = [
    { op: 'get', key: 'a' },
    { op: 'get', key: 'none' },
    { op: 'list', prefix: '', keysOnly: true, limit: 1 },
  ];
  const put = { op: 'put', key: 't', value: 1 };
  await ok('POST /txn', { then: [put, { op: 'deletePrefix', prefix: 'c' }, { op: 'txn', then: reads }] });
  await expectStatus(404, 'POST /txn', { body: { then: [{ ...put, lease: '1f' }] } });
  await expectStatus(400, 'POST /txn', { body: {} });
  await ok('POST /batch', {
    operations: [put, { op: 'delete', key: 'c' }, { op: 'get', key: put.key }, { op: 'get', key: 'c' }],
  });
  await expectStatus(400, 'POST /batch', { body: {} });
});

test('an erase', async () => {
  await ok('POST /erase/count');
});

test('increments', async () => {
  const increment = { op: 'increment', key: 'count', max: 3 };
  await ok('POST /increment/count?by=1&ttl=1h');
  await ok('POST /txn', { then: [increment] });
  await ok('POST /batch', { operations: [increment, increment] });
  await expectStatus(409, 'POST /increment/count?max=3');
  await expectStatus(409, 'POST /txn', { body: { then: [increment] } });
  await expectStatus(404, 'POST /increment/other?lease=1f');
});

test('schemas', async () => {
  await ok('PUT /key/typed', 'text');
  await ok('PUT /schema?key=typed', { type: 'integer', maximun: 1 });
  await expectStatus(400, 'PUT /schema?key=typed', { body: { type: 'word' } });
  await expectStatus(422, 'PUT /key/typed', { body: 'text' });
  await ok('POST /batch', { operations: [{ op: 'put', key: 'typed', value: 'text' }] });
  await ok('GET /schema');
  await expectStatus(412, 'PUT /schema?key=typed&ifDigest=0', { body: {} });
  await expectStatus(412, 'DELETE /schema?key=typed&ifDigest=0');
  await ok('PUT /schema?key=typed', { writeOnly: true });
  await ok('GET /schema/concealed');
  await ok('DELETE /schema?key=typed&dry-run=true');
  await ok('DELETE /schema?key=typed');
});

test('usage and limits', async () => {
  await ok('PUT /key/limited:a', 1);
  await ok('PUT /limit?prefix=limited:', { maxKeys: 1 });
  await expectStatus(400, 'PUT /limit?prefix=limited:', { body: {} });
  await expectStatus(507, 'PUT /key/limited:b', { body: 1 });
  await ok('POST /batch', { operations: [{ op: 'put', key: 'limited:b', value: 1 }] });
  await ok('GET /usage');
  await ok('GET /limit');
  await ok('DELETE /limit?prefix=limited:');
});

test('discovery', async () => {
  await ok('POST /key', { 'web/a': 'https://host', 'web/b': 'host:80' });
  await read('/discovery/prometheus?service=web');
  await expectStatus(400, 'GET /discovery/prometheus');
});

test('leases and locks', async () => {
  const { lease } = (await ok('POST /lease', { ttl: '1h' })).json<Lease>();
  const { fence } = (await ok('POST /lock/l', { lease })).json<Lock>();
  await ok(`POST /lease/${lease}/keepalive`);
  await read(
    '/lease',
    `/lease/${lease}`,
    '/lock',
    '/lock/l',
    '/key?prefix=l',
    '/key?delimiter=/',
    '/watch?lock=l&wait=1m',
  );
  await expectStatus(409, 'POST /lock/l', { body: { ttl: '1h' } });
  await ok(`DELETE /lock/l?fence=${fence}`);
  await ok(`DELETE /lease/${lease}`);
  await expectStatus(412, `DELETE /key/a?lock=l&fence=${fence}`);
  await expectStatus(404, 'GET /lock/l');
  await expectStatus(404, `POST /lease/${lease}/keepalive`);
});

test('polled watches', async () => {
  const queries = ['initial=true', 'since=1&previous=true', 'since=1&keysOnly=true', 'lock=l'];
  await read('/watch?wait=1ms', ...queries.map((query) => `/watch?wait=1m&${query}`));
});

test('a streamed watch', async () => {
  const token = await node.createToken();
  const headers = { ...bearer(token), accept: 'application/x-ndjson' };
  const port = await listenOnLoopback(node.http.app);
  const response = await fetch(`http://127.0.0.1:${port}/watch?since=1`, {
    headers,
    signal: AbortSignal.timeout(30_000),
  });
  await node.end(token, 'revoked');
  const body = await response.text();
  expect(body).toContain('"event":"end"');
  expect(
    contract.checkResponse('GET /watch', {
      statusCode: response.status,
      headers: Object.fromEntries(response.headers),
      body,
    }),
  ).toEqual([]);
  expect(
    body
      .trim()
      .split('\n')
      .flatMap((line) => contract.checkValue('WatchEvent', JSON.parse(line))),
  ).toEqual([]);
});

test('backup and restore', async () => {
  await ok('POST /restore', (await ok('GET /backup')).rawPayload);
  await expectStatus(400, 'POST /restore', { body: Buffer.from('no backup') });
  await expectStatus(410, 'GET /watch?since=1');
  await expectStatus(410, 'GET /key?revision=1');
});

test('a write beyond the quota', async () => {
  await node.http.app.get(QuotaService).run();
  await expectStatus(507, 'PUT /key/large', { body: 'x'.repeat(60_000) });
});

test('tokens', async () => {
  const created = await ok('POST /token', { name: 'n', ttl: '1h', rules: [{ access: 'read', key: 'a' }] });
  const { id, token } = created.json<CreatedToken>();
  await ok('PUT /token/restoredtokn', { name: 'b', rules: [{ access: 'admin' }], ends: null, digest: 'a'.repeat(64) });
  await ok(`PATCH /token/${id}`, { rules: [{ access: 'write', prefix: 'a' }] });
  await ok('PUT /rights', { required: false });
  await expectStatus(200, 'GET /key', { headers: bearer(token) });
  await read('/token', '/token/self', '/rights', '/rights/visitors');
  await ok('PUT /rights', { required: true });
  await ok(`DELETE /token/${id}`);
  await expectStatus(204, 'POST /session');
  await expectStatus(204, 'DELETE /session');
});

test('the cluster and the node', async () => {
  await read(
    '/cluster',
    '/cluster/founding',
    '/cluster/recovery',
    '/cluster/warnings',
    '/status',
    '/livez',
    '/readyz?verbose=true',
    '/probe',
    '/metrics',
  );
  await ok('POST /cluster/level');
  await ok('PUT /cluster/size', { members: 3, drainOnly: true });
  await ok('POST /cluster/leader', { id: 'node01' });
  await ok('POST /join', { id: 'n2', httpAddr: '127.0.0.2:1', raftAddr: '127.0.0.2:2' });
  await ok('DELETE /cluster/members/n2');
  await expectStatus(409, 'DELETE /cluster/members/node01');
});

test('the tests above have seen every operation succeed', () => {
  expect(routes.filter((route) => !succeeded.has(route))).toEqual([]);
});

test('every operation, when it is rejected', async () => {
  const weak = bearer(await node.createToken({ access: 'read', key: 'a' }));
  expect(await sendAll(bearer('no.such-token'))).toContain(401);
  expect(await sendAll(weak)).toContain(403);
  expect(await sendAll({ 'sec-fetch-site': 'cross-site' })).toContain(403);
  expect(await sendAll({ ...weak, 'content-encoding': 'gzip' })).toContain(415);
});

test.each([NoLeaderError, NoMemberError, OverloadedError, ShuttingDownError, StartingError, Error])(
  'every operation, after %p',
  async (Failure) => {
    node.http.raft.leaderId = null;
    node.http.raft.failWith = new Failure('injected');
    expect(await sendAll({})).toContain(Failure === Error ? 500 : 503);
    await expectStatus(503, 'GET /readyz?verbose=true');
  },
);

test.each([
  [200, 'application/json', { revision: '1' }],
  [200, 'application/json', { revision: 1, more: 1 }],
  [200, 'text/plain', { revision: 1 }],
  [201, 'application/json', { revision: 1 }],
  [409, 'application/problem+json', { type: '', title: '', status: 409, detail: '', code: 'LOCKED', requestId: '' }],
  [410, 'application/problem+json', { type: '', title: '', status: 410, detail: '', code: 'INTERNAL', requestId: '' }],
  [401, 'application/problem+json', { type: '', title: '', status: 401, detail: '', code: 'INTERNAL', requestId: '' }],
  [401, 'application/problem+json', { type: '', title: '', status: 401, detail: '', code: 'LOCKED', requestId: '' }],
])('the check rejects %i %s %j', (statusCode, type, body) => {
  const response = { statusCode, headers: { 'content-type': type }, body: JSON.stringify(body) };
  expect(contract.checkResponse('POST /key', response)).toHaveLength(1);
});
