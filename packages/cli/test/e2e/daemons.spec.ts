import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { TLSSocket } from 'node:tls';
import { afterAll, afterEach, beforeAll, expect, it } from '@jest/globals';
import { issueCertificate, makeAuthority } from '../../../../src/platform/tls/issue-certificates.js';
import { until } from '../../../../test/support/eventually.js';
import { bearer, TokenNode } from '../../../../test/support/http/token-node.js';
import { hangFile } from '../../../../test/support/hung-file.js';
import { freePorts, listenOnLoopback } from '../../../../test/support/ports.js';
import { withServer } from '../../../../test/support/raftctl.js';
import { temporaryFolder } from '../../../../test/support/temporary-folder.js';
import { valid, writeTlsFolder } from '../../../../test/support/tls-folder.js';
import { Daemon } from '../support/daemon.js';
import { call } from '../support/proxied-node.js';

const folder = temporaryFolder();
const daemons: Daemon[] = [];
let node: TokenNode;
let endpoint: string;

beforeAll(async () => {
  node = await TokenNode.start();
  endpoint = `127.0.0.1:${await listenOnLoopback(node.http.app)}`;
  await node.send('PUT', '/key/a', bearer(node.root), 'first');
});

afterEach(() => Promise.all(daemons.splice(0).map((daemon) => daemon.stop('SIGKILL'))));

afterAll(() => node.http.close());

function start(args: readonly string[], token: string): Daemon {
  rmSync(join(folder, 'token'), { force: true });
  writeFileSync(join(folder, 'token'), token);
  const env = { RAFTDB_ENDPOINTS: endpoint, RAFTDB_TOKEN_FILE: 'token', NODE_OPTIONS: '--inspect-port=0' };
  const daemon = new Daemon(folder, args, env);
  daemons.push(daemon);
  return daemon;
}

async function startProxy(token: string, ...flags: readonly string[]) {
  const [port = 0] = await freePorts(1);
  const proxy = start(['proxy', '--listen', `127.0.0.1:${port}`, ...flags], token);
  await proxy.says('Listening on');
  return { proxy, get: () => call(port, 'GET /key/a') };
}

it.each([
  ['proxy --listen unix:p.sock', 'Listening on', 0],
  ['config sync a --out a.txt', 'Wrote a.txt', 143],
  ['watch a --initial', 'is a first', 'SIGTERM'],
  ['elect l --listen', 'nobody leads', 'SIGTERM'],
])('%s outlives the signals of a log rotation', async (command, firstWords, end) => {
  const daemon = start(command.split(' '), node.root);
  await daemon.says(firstWords);
  for (const signal of ['SIGHUP', 'SIGUSR1', 'SIGUSR2'] as const) {
    daemon.child.kill(signal);
    await daemon.says(`${signal} is ignored`);
  }
  expect(await daemon.stop('SIGTERM')).toBe(end);
  expect(daemon.output).not.toContain('Debugger');
});

it('the holder of a lock outlives SIGUSR2, and releases it on SIGHUP', async () => {
  const holder = start(['lock', 'l'], node.root);
  await holder.says('l is held');
  holder.child.kill('SIGUSR1');
  holder.child.kill('SIGUSR2');
  await node.send('GET', '/lock/l', bearer(node.root));
  expect(await holder.stop('SIGHUP')).toBe(129);
  expect(holder.output).not.toContain('Debugger');
  expect((await node.send('GET', '/lock/l', bearer(node.root))).statusCode).toBe(404);
});

it('a watch says at once that its token is refused, and continues with the next one', async () => {
  const token = await node.createToken();
  const watch = start(['watch', 'b', '--initial', '-o', 'json'], token);
  await watch.says('present');
  await node.end(token, 'revoked');
  await watch.says('no longer accepts the token');
  writeFileSync(join(folder, 'token'), node.root);
  await node.send('PUT', '/key/b', bearer(node.root), 'later');
  await watch.says('later');
});

it('a token file may be empty at the start, and hang later', async () => {
  const { proxy, get } = await startProxy('', '--timeout', '90s');
  await node.require(false);
  expect(await get()).toMatchObject({ status: 200 });
  await node.require(true);
  expect(await get()).toMatchObject({ status: 401 });
  const token = await node.createToken();
  writeFileSync(join(folder, 'token'), token);
  expect(await get()).toMatchObject({ status: 200 });

  // A refusal makes the proxy read the file at once.
  const respond = hangFile(join(folder, 'token'));
  await node.end(token, 'revoked');
  const waiting = get();
  await proxy.says('no longer accepts the token');
  respond(node.root);
  expect(await waiting).toMatchObject({ status: 200 });
});

it('the token of a file that was empty is not sent in clear text to an address without a scheme', async () => {
  const credentials = new Set<unknown>();
  await withServer(
    ({ headers }, response) => {
      credentials.add(headers.authorization);
      response.writeHead(401, { 'content-type': 'application/problem+json' });
      response.end('{"status":401,"code":"UNAUTHENTICATED","title":"","detail":""}');
    },
    async (address) => {
      // This reaches the loopback interface, but is not known to.
      const { get } = await startProxy(
        '',
        '--endpoints',
        address.replace('127.0.0.1', '[::ffff:7f00:1]'),
        '--timeout',
        '1s',
      );
      await until(async () => (await get()).status === 401);
      writeFileSync(join(folder, 'token'), node.root);
      await until(async () => (await get()).text.includes('would travel in clear text'));
    },
  );
  expect([...credentials]).toEqual([undefined]);
});

it('follows the TLS files, and keeps the previous ones while they do not fit', async () => {
  const [former, next] = [await makeAuthority('former', valid), await makeAuthority('next', valid)];
  const secureBy = async (authority: typeof former) => {
    const { cert, key } = await issueCertificate(authority, ['127.0.0.1'], valid);
    return { cert, key, ca: authority.cert };
  };
  const server = createServer({ ...(await secureBy(former)), requestCert: true }, ({ socket }, response) => {
    response.end(String(socket instanceof TLSSocket && socket.getPeerCertificate().subjectaltname));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  try {
    await writeTlsFolder(folder, former, ['former']);
    const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const { proxy, get } = await startProxy(
      '',
      '--endpoints',
      url,
      '--cacert',
      'ca.crt',
      '--cert',
      'tls.crt',
      '--key',
      'tls.key',
    );
    writeFileSync(join(folder, 'ca.crt'), '');
    await proxy.says('The previous TLS files stay in use: ca.crt is empty');
    expect((await get()).text).toBe('DNS:former');

    await writeTlsFolder(folder, next, ['next']);
    server.setSecureContext(await secureBy(next));
    await until(async () => (await get()).text === 'DNS:next');
  } finally {
    server.close().closeAllConnections();
  }
});
