import { once } from 'node:events';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterEach, expect, test } from '@jest/globals';
import { until } from '../../../../../test/support/eventually.js';
import { ProxiedNode } from '../../support/proxied-node.js';

let proxied: ProxiedNode;

afterEach(() => proxied.stop());

const requestOf = (line: string, body = '') =>
  `${line} HTTP/1.1\r\nHost: localhost\r\nContent-Length: ${body.length}\r\n\r\n${body}`;

const open = (): Socket => connect({ port: proxied.proxy.port, host: '127.0.0.1', allowHalfOpen: true });

const statusesIn = (responses: string) => responses.match(/^.*HTTP\/1\.1 \d+/gm);

test('a caller that half-closes gets the responses to all its requests, also after a retry', async () => {
  proxied = await ProxiedNode.start();
  const lost = proxied.link.lose('200 OK');
  const lines = ['POST /increment/a', 'GET /livez', 'POST /increment/a', 'GET /key/none'];
  const responses = await text(open().end(lines.map((line) => requestOf(line)).join('')));
  await lost;
  expect(statusesIn(responses)).toEqual([200, 200, 200, 404].map((status) => `HTTP/1.1 ${status}`));
  expect(await proxied.direct('GET /key/a')).toEqual({ a: 2 });
});

test('half of a request is refused, and changes nothing', async () => {
  proxied = await ProxiedNode.start();
  const response = await text(open().end(requestOf('PUT /key/a', '12').slice(0, -1)));
  expect([statusesIn(response), proxied.link.sent]).toEqual([['HTTP/1.1 400'], '']);
  expect(response).toContain('before the request was complete');
});

test.each([requestOf('POST /lock/l?wait=10m', '{"ttl": "1h"}'), requestOf('GET /watch?wait=10m')])(
  'a caller that half-closes after %j has gone',
  async (request) => {
    proxied = await ProxiedNode.start();
    await proxied.direct('POST /lock/l', { ttl: '1h' });
    expect(await text(open().end(request))).toBe('');
  },
);

test('the write of a caller that has closed its connection is not retried', async () => {
  proxied = await ProxiedNode.start({ limits: { requestsMax: 1 }, client: { timeoutMs: 600_000 } });
  const { link } = proxied;
  link.isDown = true;
  const socket = open();
  socket.write(requestOf('PUT /key/a', '1'));
  await until(() => link.sent.includes('PUT /key/a'));
  await once(socket.destroy(), 'close');
  // With room for one request, this shows whether the write is still open.
  await until(async () => (await proxied.call('GET /key/a?timeout=1ms')).text.includes('NO_LEADER'));
  link.isDown = false;
  expect(await proxied.call('GET /key/a')).toMatchObject({ status: 404 });
});
