import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import type { AddressInfo } from 'node:net';
import { expect, jest, test } from '@jest/globals';
import { ByteBudget } from '../../../src/http/connections/byte-budget.js';
import { inTurn } from '../../../src/http/server/pipelining.js';

test('parses no further requests of a connection that it closes', async () => {
  const handle = jest.fn(inTurn(() => undefined, new ByteBudget(4096)));
  const server = createServer(handle).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1').on('error', () => undefined);
  socket.resume().write('GET / HTTP/1.1\r\nHost: a\r\n\r\n'.repeat(1000));
  await new Promise((resolve) => socket.once('close', resolve));
  server.close();
  // One runs, 16 may always wait, one fills half of the budget, and one is too many.
  expect(handle).toHaveBeenCalledTimes(19);
});
