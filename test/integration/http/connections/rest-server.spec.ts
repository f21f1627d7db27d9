import { once } from 'node:events';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { RestServer } from '../../../../src/http/server/rest-server.js';
import { makeAuthority } from '../../../../src/platform/tls/issue-certificates.js';
import { NodeTls } from '../../../../src/platform/tls/node-tls.js';
import { until } from '../../../support/eventually.js';
import { defaultSettings, startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';
import { listenOnLoopback } from '../../../support/ports.js';
import { temporaryFolder } from '../../../support/temporary-folder.js';
import { valid, writeTlsFolder } from '../../../support/tls-folder.js';

const authority = await makeAuthority('test', valid);
const get = (path: string, headers = ''): string => `GET ${path} HTTP/1.1\r\nHost: a\r\n${headers}\r\n`;

describe.each(['TCP', 'TLS'])('a reset releases all that a %s connection holds', (protocol) => {
  let folder: string;
  let http: HttpHarness;
  let server: RestServer;
  let port: number;

  beforeAll(async () => {
    folder = temporaryFolder();
    await writeTlsFolder(folder, authority, ['127.0.0.1']);
    const settings = { ...defaultSettings(), ...(protocol === 'TLS' && { tlsDir: folder }) };
    http = await startHttp(settings, { tls: await NodeTls.open(settings) });
    for (const name of 'abcdefgh') {
      await http.app.inject({ method: 'PUT', url: `/key/${name}`, payload: `"${'x'.repeat(500_000)}"` });
    }
    port = await listenOnLoopback(http.app);
    server = http.server;
  });

  afterAll(async () => {
    await http.close();
  });

  async function held(): Promise<{ connections: number; request: number; response: number }> {
    const { body } = await http.app.inject({ url: '/metrics' });
    const { request, response } = server.budgets;
    const connections = Number(/^raftdb_http_connections (\d+)$/m.exec(body)?.[1]);
    return { connections, request: request.usedBytes, response: response.usedBytes };
  }

  /** @returns The socket to speak HTTP on. */
  async function secure(tcp: Socket): Promise<Socket> {
    if (protocol === 'TCP') {
      return tcp;
    }
    const socket = connectTls({ socket: tcp, host: '127.0.0.1', ca: authority.cert }).on('error', () => undefined);
    await once(socket, 'secureConnect');
    return socket;
  }

  async function exchange(socket: Socket, text: string): Promise<void> {
    socket.write(text);
    await once(socket, 'readable');
  }

  test.each<[string, (tcp: Socket, accepted: Socket) => unknown]>([
    ['before its first byte', () => undefined],
    [
      'within a handshake or request line',
      (tcp, accepted) => {
        tcp.write(protocol === 'TLS' ? Uint8Array.of(0x16, 3, 1) : 'GET');
        return until(() => accepted.bytesRead > 0);
      },
    ],
    ['after a refusal', (tcp) => exchange(tcp, 'not HTTP\r\n\r\n')],
    ['before its first request', (tcp) => secure(tcp)],
    ['between two requests', async (tcp) => exchange(await secure(tcp), get('/livez'))],
    [
      'within a large body',
      async (tcp) => {
        (await secure(tcp)).write(
          `PUT /key/z HTTP/1.1\r\nHost: a\r\nContent-Length: 99999\r\n\r\n${'1'.repeat(50_000)}`,
        );
        await until(() => server.budgets.request.usedBytes > 0);
      },
    ],
    [
      'while pipelined requests wait',
      async (tcp) => {
        await exchange(await secure(tcp), get('/key').repeat(40));
        await until(() => server.budgets.request.usedBytes > 0);
      },
    ],
    [
      'while its last response is unread',
      async (tcp) => {
        await exchange(await secure(tcp), get('/key/a', 'Connection: close\r\n'));
        await until(() => server.budgets.response.usedBytes > 0);
      },
    ],
  ])('%s', async (_state, reach) => {
    const tcp = connect({ port, host: '127.0.0.1', allowHalfOpen: true }).on('error', () => undefined);
    const [[accepted]] = await Promise.all([once(server, 'connection') as Promise<[Socket]>, once(tcp, 'connect')]);
    const closed = new Promise((resolve) => accepted.once('close', resolve));
    expect(await held()).toMatchObject({ connections: 1 });
    await reach(tcp, accepted);
    tcp.resetAndDestroy();
    await closed;
    expect(await held()).toEqual({ connections: 0, request: 0, response: 0 });
  });
});
