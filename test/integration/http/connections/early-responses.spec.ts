import { request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { createServer } from 'node:net';
import { TLSSocket } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { RaftdbClient } from '../../../../packages/client/src/index.js';
import { exportAgent } from '../../../../src/http/telemetry/traces/export-agent.js';
import { Testbed } from '../../../support/connections/testbed.js';
import { SecureClient } from '../../../support/http/secure-client.js';
import { listenOnLoopback } from '../../../support/ports.js';

/** More than the kernel buffers, so that the write is still pending at the reset. */
const body = 'x'.repeat(8_000_000);

// A proxy may refuse an upload like this. An uncaught error of the socket fails the test.
describe.each(['http', 'https'])('a keep-alive response over %s during an upload, and then a reset', (scheme) => {
  let testbed: Testbed;
  let url: string;

  beforeAll(async () => {
    testbed = await Testbed.create();
    const { secureContext } = testbed;
    const server = createServer((tcp) => {
      const socket = scheme === 'https' ? new TLSSocket(tcp, { isServer: true, secureContext }) : tcp;
      socket.on('error', () => undefined);
      socket.once('data', () => {
        socket.pause().write('HTTP/1.1 413 Too Large\r\ncontent-length: 2\r\n\r\n{}', () => tcp.resetAndDestroy());
      });
    });
    const port = await listenOnLoopback(server);
    testbed.defer(() => server.close());
    url = `${scheme}://127.0.0.1:${port}`;
  });

  afterAll(() => testbed.destroy());

  it('fails only the calls of the client', async () => {
    const tls = scheme === 'https' ? new SecureClient(testbed.tlsDir).certificates() : undefined;
    const client = new RaftdbClient({ endpoints: url, tls });
    // The socket of the first call reports its error during the second.
    await expect(client.put('a', body)).rejects.toHaveProperty('code');
    await expect(client.put('b', body)).rejects.toHaveProperty('code');
    await client.close();
  });

  it('ends only that connection of the trace exporter', async () => {
    const agent = exportAgent(new URL(url), { OTEL_EXPORTER_OTLP_CERTIFICATE: testbed.caFile });
    const request = (scheme === 'https' ? httpsRequest : httpRequest)(url, { method: 'POST', agent }).end(body);
    request.once('response', (response) => response.resume());
    await new Promise((resolve) => request.once('socket', (socket) => socket.once('close', resolve)));
    expect(agent.freeSockets).toEqual({});
  });
});
