import { once } from 'node:events';
import { Agent, get } from 'node:https';
import type { IncomingMessage } from 'node:http';
import { Worker } from 'node:worker_threads';
import { expect, it, jest } from '@jest/globals';
import { issueCertificate, makeAuthority } from '../../../../src/platform/tls/issue-certificates.js';
import { newTlsAgent } from '../../src/transport/resettable-agents.js';

/** Wakes the main thread once it has sent its part of the handshake, which it does in the turn in which it has chosen its keys. */
const serverProgram = `
const { parentPort, workerData: { cert, key, replied } } = require('node:worker_threads');
const server = require('node:https').createServer({ cert, key }, (request, response) => response.end());
server.on('keylog', () => setImmediate(() => {
  Atomics.store(replied, 0, 1);
  Atomics.notify(replied, 0);
}));
server.listen(0, '127.0.0.1', () => parentPort.postMessage(server.address().port));`;

it('a new connection works although the server responds to the handshake before the request has the socket', async () => {
  const dayMs = 86_400_000;
  const valid = { notBefore: new Date(Date.now() - dayMs), notAfter: new Date(Date.now() + dayMs) };
  const authority = await makeAuthority('test', valid);
  const { cert, key } = await issueCertificate(authority, ['127.0.0.1'], valid);
  const replied = new Int32Array(new SharedArrayBuffer(4));
  const server = new Worker(serverProgram, { eval: true, workerData: { cert, key, replied } });
  const [port] = (await once(server, 'message')) as [number];
  const agent = newTlsAgent({ ca: authority.cert });
  const spy = jest.spyOn(Agent.prototype, 'createConnection').mockImplementation((...args) => {
    spy.mockRestore();
    const socket = Agent.prototype.createConnection.apply(agent, args);
    Atomics.wait(replied, 0, 0, 60_000);
    return socket;
  });
  try {
    const [response] = (await once(get({ host: '127.0.0.1', port, agent }), 'response')) as [IncomingMessage];
    expect([response.resume().statusCode, replied[0]]).toEqual([200, 1]);
  } finally {
    agent.destroy();
    await server.terminate();
  }
});
