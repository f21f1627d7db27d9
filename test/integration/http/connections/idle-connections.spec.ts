import { once } from 'node:events';
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { RestServer } from '../../../../src/http/server/rest-server.js';
import { defaultSettings } from '../../../support/http/http-harness.js';
import { listenOnLoopback } from '../../../support/ports.js';

const TIMEOUT_MS = 60_000;
/** Node adds a second to the timeout that it announces, and two sweeps may pass. */
const LATEST_MS = TIMEOUT_MS + 3000;

let server: Server;
let client: Socket;

beforeEach(async () => {
  jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate'] });
  server = new RestServer(() => undefined, { ...defaultSettings(), httpKeepAliveMs: TIMEOUT_MS }, null);
  const port = await listenOnLoopback(server);
  client = connect(port, '127.0.0.1').resume();
});

afterEach(async () => {
  client.destroy();
  server.closeAllConnections();
  await once(server.close(), 'close');
  jest.useRealTimers();
});

async function request(text = 'GET / HTTP/1.1\r\nHost: a\r\n\r\n'): Promise<ServerResponse> {
  client.write(text);
  const [, response] = (await once(server, 'request')) as [IncomingMessage, ServerResponse];
  return response;
}

/** @returns The server's end of the connection. */
async function exchange(): Promise<Socket> {
  const response = await request();
  await once(response.end(), 'close');
  return response.req.socket;
}

test('an idle connection is closed after the timeout, which every response begins anew', async () => {
  await exchange();
  jest.advanceTimersByTime(TIMEOUT_MS);
  const socket = await exchange();
  jest.advanceTimersByTime(TIMEOUT_MS);
  expect(socket.destroyed).toBe(false);
  jest.advanceTimersByTime(LATEST_MS - TIMEOUT_MS);
  expect(socket.destroyed).toBe(true);
});

test('a connection stays open for as long as a request waits for its response', async () => {
  const socket = await exchange();
  await request();
  jest.advanceTimersByTime(10 * LATEST_MS);
  expect(socket.destroyed).toBe(false);
});

test('the first bytes of a request begin the timeout anew', async () => {
  const socket = await exchange();
  jest.advanceTimersByTime(TIMEOUT_MS);
  const arrived = once(socket, 'data');
  client.write('GET / HT');
  await arrived;
  jest.advanceTimersByTime(TIMEOUT_MS);
  expect(socket.destroyed).toBe(false);
});
