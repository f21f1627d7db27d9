import { once } from 'node:events';
import { request } from 'node:http';
import type { Socket } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { until } from '../../../support/eventually.js';
import { encodeCommand } from '../../../../src/state-machine/index.js';
import { asking, passTime, startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';
import { listenOnLoopback } from '../../../support/ports.js';

let http: HttpHarness;

beforeAll(async () => {
  http = await startHttp();
});

afterAll(() => http.close());

const ask = asking(() => http);
const pass = (ms: number): Promise<void> => passTime(http, ms);

const lock = (name: string, query = '', headers = {}): ReturnType<typeof ask> =>
  ask('POST', `/lock/${name}${query}`, { ttl: '30s', value: 'host-7' }, headers);

test('one client at a time has a lock, and the store refuses the writes of the others', async () => {
  const { body } = await lock('jobs/nightly');
  expect(body).toMatchObject({ name: 'jobs/nightly', ttlMs: 30_000, lease: expect.stringMatching(/^[0-9a-f]{14}$/) });
  const { fence } = body;
  const holder = { name: 'jobs/nightly', fence, value: 'host-7' };
  expect(await ask('GET', '/lock/jobs/nightly')).toEqual({ status: 200, body: holder });
  expect(await lock('jobs/nightly')).toMatchObject({ status: 409, body: { code: 'LOCKED', holder } });
  const under = `?lock=jobs/nightly&fence=${String(fence)}`;
  const write = { then: [{ op: 'put', key: 'b', value: 1 }] };
  expect((await ask('PUT', `/key/a${under}`, 1)).status).toBe(200);
  expect((await ask('POST', `/txn${under}`, write)).status).toBe(200);
  await pass(30_000);
  for (const [method, path, sent] of [
    ['PUT', '/key/a', 1],
    ['POST', '/key', { a: 1 }],
    ['DELETE', '/key/a', undefined],
    ['POST', '/txn', write],
  ] as const) {
    expect(await ask(method, `${path}${under}`, sent)).toMatchObject({ status: 412, body: { code: 'LOCK_LOST' } });
  }
  expect(await ask('GET', '/lock/jobs/nightly')).toMatchObject({ status: 404, body: { code: 'NOT_LOCKED' } });
});

test('a refusal shows the value of the holder as it was written', async () => {
  const value = '{"id":1234567890123456789,"2":2.50,"1":"\\u00e9"}';
  const request = { method: 'POST', url: '/lock/exact', payload: `{"ttl":"30s","value":${value}}` } as const;
  await http.app.inject(request);
  const refusal = await http.app.inject(request);
  expect(refusal.json()).toMatchObject({ code: 'LOCKED', holder: { name: 'exact' } });
  expect(refusal.body).toContain(`"value":${value}}`);
});

test('a fence counts only in the cluster that granted it, also after a recovery', async () => {
  const granted = await http.app.inject({ method: 'POST', url: '/lock/bound', payload: '{"ttl": "30s"}' });
  const watched = await http.app.inject({ url: '/watch?wait=1ms' });
  expect([granted, watched].map(({ headers }) => headers['raftdb-cluster-id'])).toEqual(['cluster-1', 'cluster-1']);
  const { fence } = granted.json<{ fence: number }>();
  const requests = [
    ['PUT', `/key/bound-key?lock=bound&fence=${fence}`, 1],
    ['POST', `/txn?lock=bound&fence=${fence}`, { then: [{ op: 'delete', key: 'bound-key' }] }],
    ['DELETE', `/lock/bound?fence=${fence}`, undefined],
  ] as const;
  for (const [method, path, body] of requests) {
    expect(await ask(method, path, body, { 'raftdb-cluster-id': 'cluster-2' })).toMatchObject({
      status: 412,
      body: { code: 'LOCK_LOST', clusterId: 'cluster-1' },
    });
    expect((await ask(method, path, body, { 'raftdb-cluster-id': 'cluster-1.2-0a1b2c3d' })).status).toBe(200);
  }
});

test('whoever waits gets the lock when it is free, in the order of arrival', async () => {
  const { body: first } = await lock('turn');
  const waiting = [lock('turn', '?wait=20s'), lock('turn', '?wait=20s')];
  const isAsked = async (): Promise<boolean> => (await lock('turn', '?wait=1ms')).status === 409;
  expect(await isAsked()).toBe(true);
  await ask('DELETE', `/lock/turn?fence=${String(first.fence)}`);
  const [second] = await Promise.all(waiting.slice(0, 1));
  expect(second).toMatchObject({ status: 200 });
  await ask('DELETE', `/lock/turn?fence=${String(second?.body.fence)}`);
  const third = await waiting[1];
  expect(third).toMatchObject({ status: 200 });
  expect(Number(third?.body.fence)).toBeGreaterThan(Number(second?.body.fence));
  expect(await ask('DELETE', `/lock/turn?fence=${String(first.fence)}`)).toMatchObject({ body: { code: 'LOCK_LOST' } });
});

function untilWatched(isWatched: boolean): Promise<void> {
  return until(() => http.raft.isWatched === isWatched);
}

test('a node asks to hear of each commit at once while a request waits for a lock there', async () => {
  const { body } = await lock('noted');
  const waiting = lock('noted', '?wait=20s');
  await untilWatched(true);
  await ask('DELETE', `/lock/noted?fence=${String(body.fence)}`);
  expect(await waiting).toMatchObject({ status: 200 });
  await untilWatched(false);
});

test('a repeated request has the same lock while it lasts', async () => {
  const headers = { 'idempotency-key': 'a-lock' };
  const { body } = await lock('again', '', headers);
  const again = await lock('again', '?wait=5s', headers);
  expect(again.body).toMatchObject({ fence: body.fence, lease: body.lease });
  await ask('DELETE', `/lock/again?fence=${String(body.fence)}`);
  expect(await lock('again', '', headers)).toMatchObject({ status: 412, body: { code: 'LOCK_LOST' } });
});

test('a repeated request that never had the lock asks anew once its turn is over', async () => {
  const headers = { 'idempotency-key': 'late' };
  const { body: first } = await lock('late');
  expect(await lock('late', '?wait=1ms', headers)).toMatchObject({ status: 409, body: { code: 'LOCKED' } });
  await pass(12_001);
  await ask('DELETE', `/lock/late?fence=${String(first.fence)}`);
  expect(await lock('late', '?wait=1ms', headers)).toMatchObject({ status: 200 });
});

test('a last attempt ends an attempt that still waits', async () => {
  const headers = { 'idempotency-key': 'cancelled' };
  await lock('cancelled');
  await untilWatched(false);
  const waiting = lock('cancelled', '?wait=1m', headers);
  await untilWatched(true);
  expect(await lock('cancelled', '', { ...headers, 'raftdb-last-attempt': 'True' })).toMatchObject({ status: 409 });
  expect(await waiting).toMatchObject({ status: 412, body: { code: 'LOCK_LOST' } });
});

test('an attempt that arrives after the last one gets no lock', async () => {
  const headers = { 'idempotency-key': 'overtaken' };
  const { body } = await lock('overtaken');
  await lock('overtaken', '', { ...headers, 'raftdb-last-attempt': 'true' });
  await ask('DELETE', `/lock/overtaken?fence=${String(body.fence)}`);
  expect(await lock('overtaken', '', headers)).toMatchObject({ status: 412, body: { code: 'LOCK_LOST' } });
});

test.each([
  ['yes', ''],
  ['true', '?wait=1s'],
])('Raftdb-Last-Attempt: %s with the query "%s" is refused', async (value, query) => {
  expect(await lock('unused', query, { 'raftdb-last-attempt': value })).toMatchObject({ status: 400 });
});

test('a keepalive takes no other ttl', async () => {
  const { body } = await ask('POST', '/lease', { ttl: '1m' });
  const path = `/lease/${String(body.lease)}/keepalive`;
  expect(await ask('POST', path, { ttl: '2m' })).toMatchObject({ status: 400, body: { code: 'INVALID_PARAMETER' } });
  expect(await ask('POST', path, {})).toMatchObject({ status: 200 });
});

test('a lock can be taken with a lease of its own', async () => {
  const { body } = await ask('POST', '/lease', { ttl: '1m' });
  const { lease } = body;
  expect((await ask('POST', '/lock/own', { lease })).body).toMatchObject({ lease, ttlMs: 60_000 });
  expect((await ask('GET', `/lease/${String(lease)}`)).body).toMatchObject({ keys: [`own/${String(lease)}`] });
});

test('a transaction can ask for a lock and for leases, and write with them', async () => {
  const { body: held } = await lock('txn', '', { 'idempotency-key': 'txn' });
  const { lease, fence } = held;
  const run = (body: object) => ask('POST', '/txn', body);
  const write = [
    { op: 'put', key: 'leased', value: 1, lease },
    { op: 'txn', then: [{ op: 'put', key: 'short', value: 2, ttl: '30s' }] },
  ];
  expect(await run({ if: [{ lock: 'txn', fence }], then: write })).toMatchObject({ body: { succeeded: true } });
  expect((await ask('GET', `/lease/${String(lease)}`)).body.keys).toEqual(['leased', `txn/${String(lease)}`]);
  const bound = { key: 'leased', lease };
  const free = [
    { key: 'short', lease: null },
    { key: 'missing', lease: null },
    { ...bound, is: '!=', lease: '1' },
  ];
  expect(await run({ if: [bound, ...free] })).toMatchObject({ body: { succeeded: true } });
  await pass(30_000);
  expect(await run({ if: [{ lock: 'txn', fence }], then: write })).toMatchObject({ body: { succeeded: false } });
  expect(await run({ then: write })).toMatchObject({ status: 404, body: { code: 'LEASE_NOT_FOUND' } });
  for (const key of ['leased', 'short']) {
    expect((await ask('GET', `/key/${key}`)).status).toBe(404);
  }
});

test.each([
  ['POST', '/txn', { if: [{ lock: 'a' }] }],
  ['POST', '/txn', { if: [{ lock: 'a', fence: 1, is: '!=' }] }],
  ['POST', '/txn', { if: [{ key: 'a', lease: '1', is: '<' }] }],
  ['POST', '/txn', { then: [{ op: 'put', key: 'a', value: 1, ttl: '30' }] }],
  ['POST', '/txn', { then: [{ op: 'put', key: 'a', value: 1, ttl: '30s', lease: '1' }] }],
  ['POST', '/lock/a', {}],
  ['POST', '/lock/a', { ttl: '30s', lease: '1' }],
  ['POST', '/lock/a', { ttl: '30' }],
  ['POST', '/lock/a', { ttl: 30 }],
  ['POST', '/lock/a', { ttl: '30s', values: 1 }],
  ['DELETE', '/lock/a', undefined],
  ['PUT', '/key/a?lock=a', 1],
  ['PUT', '/key/a?fence=1', 1],
] as const)('%s %s with %j is refused with a reason', async (method, url, body) => {
  expect(await ask(method, url, body)).toMatchObject({ status: 400, body: { code: 'INVALID_PARAMETER' } });
});

test('a node that stops refuses the requests that wait, and takes their places back', async () => {
  const stopped = await startHttp();
  const request = (wait: string) =>
    stopped.app.inject({ method: 'POST', url: `/lock/a?wait=${wait}`, payload: { ttl: '30s' } });
  const { fence } = (await request('1s')).json<{ fence: number }>();
  const waiting = request('5m');
  while (!/^raftdb_lock_waits 1$/m.test((await stopped.app.inject('/metrics')).body)) {
    await setImmediate();
  }
  await stopped.close();
  expect((await waiting).json()).toMatchObject({ status: 503, code: 'SHUTTING_DOWN' });
  const release = { kind: 'lock', step: 'release', name: 'a', fence } as const;
  stopped.store.apply({ index: 9, timeMs: 0, data: encodeCommand({ idempotency: null, command: release }) });
  expect(stopped.store.read().locks.holder('a')).toBeNull();
});

test('a lock that is granted after its client has disconnected is released', async () => {
  await listenOnLoopback(http.app);
  const server = http.app.getHttpServer();
  const connected = once(server, 'connection') as Promise<[Socket]>;
  const client = request(`${await http.app.getUrl()}/lock/gone`, { method: 'POST' }).on('error', () => undefined);
  const propose = http.raft.propose.bind(http.raft);
  jest.spyOn(http.raft, 'propose').mockImplementationOnce(async (command, options) => {
    const [socket] = await connected;
    client.destroy();
    await once(socket, 'close');
    return propose(command, options);
  });
  const before = http.store.revision();
  client.end('{"ttl": "1h"}');
  await until(() => http.store.revision() > before, 'the grant');
  expect(await ask('GET', '/lock/gone')).toMatchObject({ body: { code: 'NOT_LOCKED' } });
});
