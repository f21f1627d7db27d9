import { connect } from 'node:net';
import { expect, jest, test } from '@jest/globals';
import { RestServer } from '../../../../src/http/server/rest-server.js';
import { defaultSettings } from '../../../support/http/http-harness.js';
import { listenOnLoopback } from '../../../support/ports.js';

test('parses no further requests of a connection that it closes', async () => {
  const handle = jest.fn();
  const server = new RestServer(() => undefined, { ...defaultSettings(), httpRequestBytesMax: 4096 }, null);
  const port = await listenOnLoopback(server.on('request', handle));
  const socket = connect(port, '127.0.0.1').on('error', () => undefined);
  socket.resume().write('GET / HTTP/1.1\r\nHost: a\r\n\r\n'.repeat(1000));
  await new Promise((resolve) => socket.once('close', resolve));
  server.close();
  // One runs, 16 may always wait, one fills half of the budget, and one is too many.
  expect(handle).toHaveBeenCalledTimes(19);
});
