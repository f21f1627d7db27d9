import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import { text } from 'node:stream/consumers';
import { connect } from 'node:tls';
import { expect, it, jest } from '@jest/globals';
import { endResponse } from '../../../../src/http/responses/end-response.js';
import { issueCertificate, makeAuthority } from '../../../../src/platform/tls/issue-certificates.js';
import { listenOnLoopback } from '../../../support/ports.js';
import { valid } from '../../../support/tls-folder.js';

const authority = await makeAuthority('test', valid);
const { cert, key } = await issueCertificate(authority, ['127.0.0.1'], valid);

// Each write of a TLS socket is a system call, even an empty one.
it('a short response over TLS is one write', async () => {
  const server = createServer({ cert, key });
  const client = connect({ host: '127.0.0.1', port: await listenOnLoopback(server), ca: authority.cert });
  client.write('GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n');
  const [{ socket }, response] = (await once(server, 'request')) as [IncomingMessage, ServerResponse];
  const writes = [jest.spyOn(socket, '_write'), jest.spyOn(socket as Required<typeof socket>, '_writev')];

  endResponse(response.writeHead(200, { 'content-length': 2 }), '{}');
  const received = await text(client);
  server.close();

  expect(received).toMatch(/^HTTP\/1.1 200 .*\r\n\r\n\{\}$/s);
  expect(writes.flatMap(({ mock }): unknown[] => mock.calls)).toHaveLength(1);
});
