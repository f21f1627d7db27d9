import { once } from 'node:events';
import { createServer } from 'node:net';
import type { AddressInfo, Server, Socket } from 'node:net';
import { afterEach, expect, it } from '@jest/globals';
import { until } from '../../support/eventually.js';
import { sessionsOf } from '../../support/storage/postgres-fixture.js';

/** AuthenticationOk and ReadyForQuery. */
const loggedIn = Buffer.concat([message('R', '\0\0\0\0'), message('Z', 'I')]);
const terminated = message('E', 'SFATAL\0C57P01\0Mterminating connection due to administrator command\0\0');
const restarting = message('E', 'SERROR\0CXX000\0Mthe compute is restarting\0\0');

const sockets = new Set<Socket>();
let server: Server;

afterEach(() => {
  server.close();
  sockets.forEach((socket) => socket.destroy());
});

it.each<[string, string, (socket: Socket) => void, string?]>([
  ['ends each session with its login', 'disable', (socket) => socket.end(Buffer.concat([loggedIn, terminated]))],
  ['refuses the login with an internal error', 'disable', (socket) => socket.end(restarting), 'IO'],
  ['is silent after the login', 'disable', (socket) => socket.write(loggedIn)],
  [
    'cannot start a backend for TLS',
    'require',
    (socket) => socket.end('Ecould not fork new process for connection\n\0'),
  ],
  ['breaks the TLS handshake', 'require', (socket) => socket.once('data', () => socket.end('no record')).write('S')],
])(
  'a Postgres server that %s causes an outage, and no socket is left',
  async (_name, sslmode, respond, code = 'DISCONNECTED') => {
    server = createServer((socket) => {
      sockets.add(socket);
      socket.on('error', () => undefined).once('close', () => sockets.delete(socket));
      socket.once('data', respond.bind(null, socket));
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const url = `postgres://raftdb@127.0.0.1:${(server.address() as AddressInfo).port}/raftdb?sslmode=${sslmode}`;

    const connect = sessionsOf({
      kind: 'postgres',
      url,
      password: null,
      schema: 'test',
      timeoutMs: 500,
      acceptsWeak: false,
    });

    await expect(connect()).rejects.toMatchObject({ code, isOutage: true });
    await until(() => sockets.size === 0);
  },
);

function message(type: string, body: string): Buffer {
  const bytes = Buffer.from(`${type}\0\0\0\0${body}`);
  bytes.writeUInt32BE(bytes.length - 1, 1);
  return bytes;
}
