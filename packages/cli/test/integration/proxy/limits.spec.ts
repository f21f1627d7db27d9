import { once } from 'node:events';
import { request } from 'node:http';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterEach, expect, test } from '@jest/globals';
import { until } from '../../../../../test/support/eventually.js';
import { ProxiedNode, responseTo } from '../../support/proxied-node.js';

let proxied: ProxiedNode;
const sockets: Socket[] = [];

afterEach(() => {
  sockets.splice(0).forEach((socket) => socket.destroy());
  return proxied.stop();
});

const valueOf = (bytes: number) => `"${'x'.repeat(bytes - 2)}"`;

/** A caller that sends this and reads nothing. */
function stall(sent: string): Socket {
  const socket = connect(proxied.proxy.port, '127.0.0.1').on('error', () => undefined);
  sockets.push(socket);
  socket.write(sent);
  return socket;
}

/** Stores more than the kernel buffers for a connection. */
async function fill(): Promise<void> {
  for (let key = 0; key < 16; key += 1) {
    await proxied.direct(`PUT /key/${key}`, 'x'.repeat(1_000_000));
  }
}

/** With room for one request, a second one shows whether the first is still open. */
async function isBusy(): Promise<boolean> {
  return (await proxied.call('GET /key/none')).status === 503;
}

test.each<Record<string, string>>([{}, { 'transfer-encoding': 'chunked' }])(
  'a body beyond the limit gets its 413: %j',
  async (headers) => {
    proxied = await ProxiedNode.start({ limits: { bodyBytesMax: 100_000 } });
    expect(await proxied.call('PUT /key/a', { body: valueOf(100_000), headers })).toMatchObject({ status: 200 });
    for (const bytes of [100_001, 20_000_000]) {
      const response = await proxied.call('PUT /key/b', { body: valueOf(bytes), headers });
      expect(response).toMatchObject({ status: 413, text: expect.stringContaining('100000 bytes') });
    }
    expect(proxied.link.sent).not.toContain('/key/b');
  },
);

test('a refused caller can send all of its body before it reads the response', async () => {
  proxied = await ProxiedNode.start({ limits: { bodyBytesMax: 100_000 } });
  const socket = stall(
    'PUT /key/a HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: 20000000\r\n\r\n',
  );
  expect(await new Promise((resolve) => socket.write(valueOf(20_000_000), resolve))).toBeFalsy();
  expect(await text(socket)).toContain('BODY_TOO_LARGE');
});

test('a burst of large writes waits for memory, and none fails', async () => {
  proxied = await ProxiedNode.start({ limits: { heldBytesMax: 100_000 } });
  const writes = Array.from({ length: 20 }, (_, key) => proxied.call(`PUT /key/${key}`, { body: valueOf(100_000) }));
  expect(new Set((await Promise.all(writes)).map(({ status }) => status))).toEqual(new Set([200]));
  // Each has waited for the one before it.
  expect(proxied.link.sent.match(/raftdb-expiry: 0\r/g)).toHaveLength(1);
});

/** Sends the first half of a chunked body, and the second when the function is called. */
function uploadHalf(key: number, bytes: number): () => Promise<number | undefined> {
  const upload = request({
    port: proxied.proxy.port,
    host: '127.0.0.1',
    method: 'PUT',
    path: `/key/${key}`,
    agent: false,
  });
  const response = responseTo(upload);
  upload.write(valueOf(bytes).slice(0, bytes / 2));
  return async () => {
    upload.end(valueOf(bytes).slice(bytes / 2));
    return (await response).resume().statusCode;
  };
}

test('unfinished uploads in chunks take only the memory that they need', async () => {
  proxied = await ProxiedNode.start();
  const uploads = [0, 1, 2, 3].map((key) => uploadHalf(key, 200_000));
  await proxied.call('GET /key');
  expect(await uploadHalf(4, 200_000)()).toBe(200);
  expect(await Promise.all(uploads.map((finish) => finish()))).toEqual([200, 200, 200, 200]);
});

test('a burst of large reads waits for memory, and none fails', async () => {
  proxied = await ProxiedNode.start({ limits: { heldBytesMax: 100_000 } });
  await proxied.direct('PUT /key/a', 'x'.repeat(100_000));
  const reads = await Promise.all(Array.from({ length: 50 }, () => proxied.call('GET /key/a')));
  expect(new Set(reads.map((read) => read.text.trim()))).toEqual(new Set([`{"a":${valueOf(100_002)}}`]));
});

test('a stalled upload is disconnected when another needs its memory', async () => {
  proxied = await ProxiedNode.start({ limits: { heldBytesMax: 100_000 } });
  const stalled = stall(
    `PUT /key/a HTTP/1.1\r\nHost: localhost\r\nContent-Length: 200000\r\n\r\n${'1'.repeat(20_000)}`,
  );
  const closed = once(stalled.resume(), 'close');
  await until(async () => {
    expect(await proxied.call('PUT /key/b', { body: valueOf(50_000) })).toMatchObject({ status: 200 });
    return stalled.destroyed;
  });
  await closed;
});

test.each(['/key', '/watch?initial=true'])('a caller that reads nothing of %s is disconnected', async (path) => {
  proxied = await ProxiedNode.start({ limits: { stallMsMax: 500, requestsMax: 1 } });
  await fill();
  await once(stall(`GET ${path} HTTP/1.1\r\nHost: localhost\r\n\r\n`), 'readable');
  await until(async () => !(await isBusy()));
  expect(await proxied.call('GET /key/0')).toMatchObject({ status: 200 });
});

test('slow readers are disconnected early when they fill the memory for responses', async () => {
  proxied = await ProxiedNode.start({ limits: { heldBytesMax: 1_000_000, stallMsMax: 3_600_000, requestsMax: 2 } });
  await fill();
  await Promise.all([0, 1].map(() => once(stall('GET /key HTTP/1.1\r\nHost: localhost\r\n\r\n'), 'readable')));
  await until(async () => !(await isBusy()));
  expect(await proxied.call('GET /key/0')).toMatchObject({ status: 200 });
});

test('beyond the limit of open requests, only those for held locks and the probe are served', async () => {
  proxied = await ProxiedNode.start({ limits: { requestsMax: 2 } });
  const { lease } = await proxied.direct<{ lease: string }>('POST /lock/l', { ttl: '1h' });
  const watches = await Promise.all([0, 1].map(() => responseTo(proxied.begin('GET /watch'))));
  expect(await proxied.call('PUT /key/a', { body: '1' })).toMatchObject({
    status: 503,
    text: expect.stringContaining('OVERLOADED'),
  });
  for (const line of [`POST /lease/${lease}/keepalive`, 'GET /lock/l', 'GET /livez']) {
    expect(await proxied.call(line)).toMatchObject({ status: 200 });
  }
  watches[0]?.destroy();
  await until(async () => !(await isBusy()));
});

test('pipelined requests of a closed connection stop counting', async () => {
  proxied = await ProxiedNode.start({ limits: { requestsMax: 3 } });
  const socket = stall('GET /watch HTTP/1.1\r\nHost: localhost\r\n\r\n'.repeat(3));
  await once(socket, 'data');
  expect(await isBusy()).toBe(true);
  socket.destroy();
  await until(async () => !(await isBusy()));
  await Promise.all([0, 1].map(() => responseTo(proxied.begin('GET /watch'))));
  expect(await isBusy()).toBe(false);
});
