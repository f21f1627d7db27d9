import { afterEach, expect, test } from '@jest/globals';
import { LockService } from '../../../../../src/services/lock/lock.service.js';
import { until } from '../../../../../test/support/eventually.js';
import { ProxiedNode } from '../../support/proxied-node.js';

let proxied: ProxiedNode;

afterEach(() => proxied.stop());

const forAnHour = { body: '{"ttl": "1h"}' };

function waiters(count: number): Promise<void> {
  return until(() => proxied.node.http.app.get(LockService).waitingCount === count);
}

async function isFree(): Promise<boolean> {
  return (await proxied.direct('GET /lock/l')).code === 'NOT_LOCKED';
}

test.each([
  ['PUT /key/a', '1', { 'if-none-match': '*' }],
  ['PUT /key/a', '1', { 'idempotency-key': 'mine', 'idempotency-retention': '1ms' }],
  ['POST /increment/a', '', {}],
  ['POST /txn', '{"then": [{"op": "put", "key": "a", "value": 1}]}', {}],
  ['POST /batch', '{"operations": [{"op": "put", "key": "a", "value": 1}]}', {}],
])('%s takes effect once although its response is lost: %s %j', async (line, body, headers) => {
  proxied = await ProxiedNode.start();
  const lost = proxied.link.lose('200 OK');
  expect(await proxied.call(line, { body, headers })).toMatchObject({ status: 200 });
  await lost;
  expect(await proxied.direct('GET /key/a?meta')).toMatchObject({ version: 1 });
  expect(proxied.link.sent).not.toContain('retention: 1ms');
});

test('a write that may have been applied says so, and one that was never sent says that', async () => {
  proxied = await ProxiedNode.start();
  const { link } = proxied;
  await proxied.call('PUT /key/clock', { body: '1' });
  void link.lose('200 OK', () => link.server.close());
  const unknown = await proxied.call('PUT /key/a?timeout=5s', { body: '1' });
  expect([unknown.status, JSON.parse(unknown.text)]).toMatchObject([504, { code: 'OUTCOME_UNKNOWN' }]);
  const refused = await proxied.call('PUT /key/a?timeout=1ms', { body: '2' });
  expect(refused).toMatchObject({
    status: 503,
    headers: { 'retry-after': '1' },
    text: expect.stringContaining('nothing was changed'),
  });
  expect(await proxied.direct('GET /key/a')).toEqual({ a: 1 });
});

test('a refusal does not hide that an earlier attempt may have been applied', async () => {
  let token = '';
  proxied = await ProxiedNode.start({ client: { token: () => token } });
  token = await proxied.node.createToken();
  void proxied.link.lose('200 OK', () => void proxied.node.end(token, 'revoked'));
  expect(await proxied.call('PUT /key/a', { body: '1' })).toMatchObject({ status: 504 });
  expect(await proxied.call('PUT /key/a', { body: '1' })).toMatchObject({
    status: 401,
    headers: { 'www-authenticate': 'Bearer' },
    text: expect.stringContaining('Give it one with --token-file. Nothing was changed.'),
  });
});

test('a keepalive of a lost lease gets its 404 after a retry too', async () => {
  proxied = await ProxiedNode.start();
  void proxied.link.lose('404 Not Found');
  const { status, text } = await proxied.call('POST /lease/1f/keepalive');
  expect([status, JSON.parse(text)]).toMatchObject([404, { code: 'LEASE_NOT_FOUND', mayHaveHappened: true }]);
});

test('a wait for a lock keeps its position when its connection breaks, and reports all of its time', async () => {
  proxied = await ProxiedNode.start();
  const { fence } = await proxied.direct<{ fence: number }>('POST /lock/l', { ttl: '1h' });
  const startMs = performance.now();
  const first = proxied.call('POST /lock/l?wait=10m', { body: '{"ttl": "1h", "value": "first"}' });
  await waiters(1);
  const queuedMs = performance.now();
  const second = proxied.direct<{ fence: number }>('POST /lock/l?wait=1m', { ttl: '1h' });
  await waiters(2);
  proxied.link.isDown = true;
  proxied.link.cut();
  await waiters(1);
  proxied.link.isDown = false;
  await waiters(2);
  const releasedMs = performance.now();
  await proxied.direct(`DELETE /lock/l?fence=${fence}`);
  const grant = JSON.parse((await first).text) as { fence: number; waitedMs: number };
  expect(grant.waitedMs).toBeGreaterThan((releasedMs - queuedMs) / 2);
  expect(grant.waitedMs).toBeLessThan(performance.now() - startMs);
  await proxied.call(`DELETE /lock/l?fence=${grant.fence}`);
  expect((await second).fence).toBeGreaterThan(grant.fence);
});

test('a wait for a lock outlasts an outage that is longer than its timeout', async () => {
  proxied = await ProxiedNode.start();
  const { link } = proxied;
  const { fence } = await proxied.direct<{ fence: number }>('POST /lock/l', { ttl: '1h' });
  const wait = proxied.call('POST /lock/l?wait=10m&timeout=500ms', forAnHour);
  await waiters(1);
  link.isDown = true;
  link.cut();
  expect(await proxied.call('GET /key/a?timeout=1s')).toMatchObject({ status: 503 });
  await proxied.direct(`DELETE /lock/l?fence=${fence}`);
  link.isDown = false;
  expect(await wait).toMatchObject({ status: 200 });
});

test('a wait that ends in an outage says that the lock may have been granted', async () => {
  proxied = await ProxiedNode.start();
  await proxied.call('PUT /key/clock', { body: '1' });
  void proxied.link.lose('"fence"', () => proxied.link.server.close());
  expect(await proxied.call('POST /lock/l?wait=4s&timeout=500ms', forAnHour)).toMatchObject({ status: 504 });
});

test('a long wait consists of pieces with one idempotency key', async () => {
  proxied = await ProxiedNode.start();
  const { link } = proxied;
  const { fence } = await proxied.direct<{ fence: number }>('POST /lock/l', { ttl: '1h' });
  link.edit = (chunk) => chunk.replace(/wait=\d{5}ms/, 'wait=00020ms');
  const wait = proxied.call('POST /lock/l?wait=10m', forAnHour);
  await until(() => link.sent.split('wait=20000ms').length > 4);
  await proxied.direct(`DELETE /lock/l?fence=${fence}`);
  expect(await wait).toMatchObject({ status: 200 });
  expect(new Set(link.sent.match(/idempotency-key: .*/g)).size).toBe(1);
});

test('a lock whose caller has disconnected is released', async () => {
  proxied = await ProxiedNode.start();
  const request = proxied.begin('POST /lock/l', forAnHour);
  await proxied.link.lose('"fence"', () => (proxied.link.isDown = true));
  request.destroy();
  await until(() => proxied.link.sent.includes('raftdb-last-attempt'));
  expect(await isFree()).toBe(false);
  proxied.link.isDown = false;
  await until(isFree);
});

test('an abandoned request with a lease leaves the grant that the lease already has', async () => {
  proxied = await ProxiedNode.start();
  const { link, proxy } = proxied;
  const body = JSON.stringify({ lease: (await proxied.direct('POST /lease', { ttl: '1h' })).lease });
  const { fence } = JSON.parse((await proxied.call('POST /lock/l', { body })).text) as { fence: number };
  const request = proxied.begin('POST /lock/l', { body });
  await link.lose('"fence"', () => (link.isDown = true));
  request.destroy();
  await proxied.call('GET /livez');
  link.isDown = false;
  await proxied.call('GET /lock/l');
  // A closing client finishes its cancellations.
  await proxy.client.close();
  expect(await proxied.direct('GET /lock/l')).toMatchObject({ fence });
  expect(link.sent).not.toContain('raftdb-last-attempt');
});

test('a caller with its own idempotency key finds its lock after it has disconnected', async () => {
  proxied = await ProxiedNode.start();
  const sent = { ...forAnHour, headers: { 'idempotency-key': 'mine' } };
  const request = proxied.begin('POST /lock/l', sent);
  await proxied.link.lose('"fence"', () => (proxied.link.isDown = true));
  const { fence } = await proxied.direct('GET /lock/l');
  request.destroy();
  await proxied.call('GET /livez');
  proxied.link.isDown = false;
  expect(JSON.parse((await proxied.call('POST /lock/l', sent)).text)).toMatchObject({ fence });
  expect(proxied.link.sent).not.toContain('raftdb-last-attempt');
});

test('a stop ends a wait for a lock and cancels it, and finishes an open write', async () => {
  proxied = await ProxiedNode.start();
  const { link, proxy } = proxied;
  await proxied.direct('POST /lock/l', { ttl: '1h' });
  const wait = proxied.call('POST /lock/l?wait=10m', forAnHour);
  await waiters(1);
  const write = proxied.call('PUT /key/a', { body: '1', headers: { connection: 'keep-alive' } });
  await link.lose('200 OK', () => (link.isDown = true));
  const stopped = proxy.server.stop();
  expect(await wait).toMatchObject({ status: 504 });
  await expect(proxied.call('GET /livez')).rejects.toMatchObject({ code: 'ECONNREFUSED' });
  link.isDown = false;
  expect(await write).toMatchObject({ status: 200, headers: { connection: 'close' } });
  await stopped;
  await until(() => link.sent.includes('raftdb-last-attempt'));
});
