import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import type { RequestOptions } from 'node:https';
import { connect as connectPlain } from 'node:net';
import type { Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { connect } from 'node:tls';
import type { ConnectionOptions, TLSSocket } from 'node:tls';
import { join } from 'node:path';
import { afterEach, beforeAll, expect, test } from '@jest/globals';
import { defaultSettings, startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';
import { issueCertificate, makeAuthority } from '../../../../src/platform/tls/issue-certificates.js';
import type { IssuedCertificate } from '../../../../src/platform/tls/issue-certificates.js';
import { NodeTls } from '../../../../src/platform/tls/node-tls.js';
import { listenOnLoopback } from '../../../support/ports.js';
import { temporaryFolder } from '../../../support/temporary-folder.js';
import { valid, writeTlsFolder } from '../../../support/tls-folder.js';

let folder: string;
let authority: IssuedCertificate;
let http: HttpHarness | null = null;

beforeAll(async () => {
  folder = temporaryFolder();
  authority = await makeAuthority('test', valid);
  await renew();
});

afterEach(async () => {
  await http?.close();
  http = null;
});

/** Gives the node a new certificate. @returns It. */
function renew(names = ['localhost', '127.0.0.1']): Promise<IssuedCertificate> {
  return writeTlsFolder(folder, authority, names);
}

/** Starts a node with the folder. @returns Its port and its certificates. */
async function start(more: Partial<ReturnType<typeof defaultSettings>> = {}) {
  const settings = { tlsDir: folder, ...more };
  const tls = await NodeTls.open({
    ...defaultSettings(),
    haddr: 'localhost:8091',
    raddr: 'localhost:8089',
    ...settings,
  });
  http = await startHttp(settings, { tls });
  return { port: await listenOnLoopback(http.app), tls };
}

async function ask(port: number, path: string, options: RequestOptions = {}) {
  const request = httpsRequest({ host: 'localhost', port, path, ca: authority.cert, agent: false, ...options });
  const [response] = (await once(request.end(), 'response')) as [IncomingMessage];
  const chunks: Buffer[] = [];
  for await (const chunk of response as AsyncIterable<Buffer>) {
    chunks.push(chunk);
  }
  return { status: response.statusCode, body: JSON.parse(Buffer.concat(chunks).toString()) as unknown };
}

test('a client that trusts the authority is served, and others and plain HTTP get a reason', async () => {
  const { port } = await start();
  expect(await ask(port, '/key')).toMatchObject({ status: 200 });
  await expect(ask(port, '/key', { ca: [] })).rejects.toThrow('unable to verify');
  await expect(ask(port, '/key', { servername: 'other' })).rejects.toThrow("does not match certificate's altnames");
  const plain = await fetch(`http://127.0.0.1:${port}/key`);
  expect([plain.status, await plain.json()]).toEqual([
    400,
    expect.objectContaining({ detail: expect.stringContaining('https://') }),
  ]);
});

test('a port that accepts both serves plain HTTP too', async () => {
  const { port } = await start({ tlsMode: 'accept' });
  expect((await ask(port, '/key')).status).toBe(200);
  const body = JSON.stringify({ long: 'x'.repeat(500_000) });
  for (const path of ['key', 'key/long']) {
    const answer = await fetch(`http://127.0.0.1:${port}/${path}`, path === 'key' ? { method: 'POST', body } : {});
    expect([answer.status, (await answer.text()).length > 10]).toEqual([200, true]);
  }
});

test('probes that arrive together get their responses, although their clients have stopped sending', async () => {
  const { port } = await start();
  const sockets: TLSSocket[] = [];
  while (sockets.length < 4) {
    const socket = connect({ host: 'localhost', port, ca: authority.cert });
    await once(socket, 'secureConnect');
    sockets.push(socket);
  }
  // By its response, the server has finished the earlier handshakes.
  await ask(port, '/livez');
  const responses = await Promise.all(sockets.map((socket) => text(socket.end('GET /livez HTTP/1.0\r\n\r\n'))));
  expect(responses).toEqual(sockets.map(() => expect.stringContaining('200 OK')));
});

test('renewed files are taken over, and a pair that does not fit leaves the former certificate in use', async () => {
  const { port, tls } = await start();
  const shown = async (): Promise<string> => {
    const socket = connect({ host: '127.0.0.1', port, ca: authority.cert, servername: 'localhost' });
    await once(socket, 'secureConnect');
    const { raw } = socket.getPeerCertificate();
    socket.destroy();
    return raw.toString('base64');
  };
  const first = await shown();
  const second = await renew();
  await tls.http?.reload();
  const renewed = await shown();
  expect(renewed).not.toBe(first);
  const third = await issueCertificate(authority, ['localhost'], valid);
  await writeFile(join(folder, 'tls.crt'), third.cert);
  await tls.http?.reload();
  await tls.http?.reload();
  expect(await shown()).toBe(renewed);
  await writeFile(join(folder, 'tls.crt'), second.cert);
});

test('requests to members read the public authorities once for each certificate', async () => {
  const tls = await NodeTls.open({
    ...defaultSettings(),
    haddr: 'localhost:8091',
    raddr: 'localhost:8089',
    tlsDir: folder,
  });
  const { secureContext } = tls.memberCertificates;
  expect(secureContext).toBeDefined();
  expect(tls.memberCertificates.secureContext).toBe(secureContext);
  await renew();
  await tls.peers?.reload();
  expect(tls.memberCertificates.secureContext).not.toBe(secureContext);
});

test('with an authority for clients, only probes are answered without a certificate', async () => {
  const { port } = await start({ tlsClientCa: join(folder, 'ca.crt') });
  expect(await ask(port, '/key')).toMatchObject({ status: 401, body: { code: 'UNAUTHENTICATED' } });
  expect((await ask(port, '/livez')).status).toBe(200);
  const client = await issueCertificate(authority, ['client'], valid);
  expect((await ask(port, '/key', { cert: client.cert, key: client.key })).status).toBe(200);
  const stranger = await issueCertificate(await makeAuthority('other', valid), ['client'], valid);
  expect((await ask(port, '/key', { cert: stranger.cert, key: stranger.key })).status).toBe(401);
});

test('a resumed session counts as much as it did, and nothing once its authority is replaced', async () => {
  await writeFile(join(folder, 'clients.crt'), authority.cert);
  const { port, tls } = await start({ tlsClientCa: join(folder, 'clients.crt') });
  const statusOf = async (shown: ConnectionOptions) => {
    const socket = connect({ host: '127.0.0.1', port, ca: authority.cert, servername: 'localhost', ...shown });
    const sessions: Buffer[] = [];
    socket.on('session', (session) => sessions.push(session));
    socket.write('GET /key HTTP/1.1\r\nhost: localhost\r\n\r\n');
    const [answer] = (await once(socket, 'data')) as [Buffer];
    const isResumed = socket.isSessionReused();
    socket.destroy();
    return { status: String(answer).split(' ')[1], isResumed, session: sessions[0] };
  };
  const { cert, key } = await issueCertificate(authority, ['client'], valid);
  const anonymous = await statusOf({});
  const known = await statusOf({ cert, key });
  expect([anonymous.status, known.status]).toEqual(['401', '200']);
  expect(await statusOf({ session: anonymous.session })).toMatchObject({ status: '401', isResumed: true });
  expect(await statusOf({ session: known.session })).toMatchObject({ status: '200', isResumed: true });
  await writeFile(join(folder, 'clients.crt'), (await makeAuthority('other', valid)).cert);
  await tls.http?.reload();
  expect(await statusOf({ cert, key, session: known.session })).toMatchObject({ status: '401', isResumed: false });
});

test('an old version of TLS is refused', async () => {
  const { port } = await start();
  const old = { minVersion: 'TLSv1.1', maxVersion: 'TLSv1.1', ciphers: 'DEFAULT:@SECLEVEL=0' } as const;
  await expect(ask(port, '/key', old)).rejects.toMatchObject({
    message: expect.stringContaining('alert protocol version'),
  });
});

test('a node that stops waits for no connection that has not brought a request', async () => {
  const { port } = await start();
  const silent = connectPlain(port, '127.0.0.1');
  const secure = connect({ port, host: 'localhost', ca: authority.cert });
  await Promise.all([once(silent, 'connect'), once(secure, 'secureConnect')]);
  await ask(port, '/livez');
  const closed = [silent, secure].map(
    // It may end by a reset.
    (socket) =>
      new Promise(
        (resolve) =>
          void socket
            .on('error', () => undefined)
            .resume()
            .once('close', resolve),
      ),
  );
  await http?.close();
  http = null;
  await Promise.all(closed);
});

test('the end of the shutdown timeout closes a connection that is stalled in its handshake', async () => {
  const { port } = await start({ httpHeaderTimeoutMs: 600_000, httpRequestTimeoutMs: 600_000 });
  const server = http?.server;
  assert(server !== undefined);
  const client = connectPlain(port, '127.0.0.1').on('error', () => undefined);
  const [accepted] = (await once(server, 'connection')) as [Socket];
  client.write(Uint8Array.of(0x16, 3, 1));
  await once(accepted, 'data');
  server.closeAllConnections();
  const isClosed = accepted.destroyed;
  client.destroy();
  expect(isClosed).toBe(true);
});
