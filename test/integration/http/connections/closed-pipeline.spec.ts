import { once } from 'node:events';
import { connect } from 'node:net';
import type { AddressInfo } from 'node:net';
import { expect, jest, test } from '@jest/globals';
import { RestServer } from '../../../../src/http/server/rest-server.js';
import { defaultSettings } from '../../../support/http/http-harness.js';

test('parses no further requests of a connection that it closes', async () => {
  const handle = jest.fn();
  const server = new RestServer(() => undefined, { ...defaultSettings(), httpRequestBytesMax: 4096 }, null);
  server.on('request', handle).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1').on('error', () => undefined);
  socket.resume().write('GET / HTTP/1.1\r\nHost: a\r\n\r\n'.repeat(1000));
  await new Promise((resolve) => socket.once('close', resolve));
  server.close();
  // One runs, 16 may always wait, one fills half of the budget, and one is too many.
  expect(handle).toHaveBeenCalledTimes(19);
});
