import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer as createHttpsServer, get, globalAgent } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, createServer } from 'node:tls';
import type { ConnectionOptions, TLSSocket } from 'node:tls';
import { afterAll, afterEach, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { Logger } from '@nestjs/common';
import { settingsOf } from '../../../src/raftd/embedded/start-options.js';
import { requestJson } from '../../../src/platform/process/request-json.js';
import { readServiceAccount } from '../../../src/platform/process/service-account.js';
import { exportAgent } from '../../../src/http/telemetry/traces/export-agent.js';
import { NodeTls } from '../../../src/platform/tls/node-tls.js';

let folder: string;

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'raftdb-trust-'));
  const leaf = ['basicConstraints=CA:false', 'subjectAltName=IP:127.0.0.1'];
  issue('root', null);
  issue('ours', 'root');
  issue('sibling', 'root');
  issue('member', 'ours', leaf);
  issue('stranger', 'sibling', leaf);
  issue('server', 'ours', [...leaf, 'extendedKeyUsage=serverAuth']);
});

afterEach(() => {
  jest.restoreAllMocks();
});

afterAll(() => {
  rmSync(folder, { recursive: true });
});

function issue(name: string, issuer: string | null, extensions = ['basicConstraints=CA:true']): void {
  const signer = issuer === null ? '' : ` -CA ${issuer}.crt -CAkey ${issuer}.key`;
  const command = `req -x509 -config /dev/null -newkey ed25519 -nodes -subj /CN=${name} -keyout ${name}.key -out ${name}.crt${signer}`;
  execFileSync('openssl', [...command.split(' '), ...extensions.flatMap((each) => ['-addext', each])], {
    cwd: folder,
    stdio: 'pipe',
  });
}

/** Concatenates certificates without a newline between them. */
function joined(names: readonly string[]): string {
  const path = join(folder, `${names.join('+')}.pem`);
  writeFileSync(path, names.map((name) => readFileSync(join(folder, `${name}.crt`), 'utf8').trim()).join(''));
  return path;
}

/** @param chain - In reverse order: the node's certificate is the last. */
function nodeWith(chain: readonly string[], cas: readonly string[]): Promise<NodeTls> {
  const files = {
    peerTlsCert: joined(chain),
    peerTlsKey: join(folder, `${chain.at(-1) ?? ''}.key`),
    peerTlsCa: joined(cas),
  };
  return NodeTls.open(
    settingsOf({ id: 'a', haddr: '127.0.0.1:8091', raddr: '127.0.0.1:8089', dataDir: folder, ...files }),
  );
}

function peerOptions({ peers }: NodeTls): Pick<ConnectionOptions, 'cert' | 'key' | 'ca'> {
  return { cert: peers?.current.cert, key: peers?.current.key, ca: peers?.current.ca ?? [] };
}

/** @returns Whether the server trusts the client, and whether the client trusts the server. */
async function handshake(serving: NodeTls, options: ConnectionOptions): Promise<boolean[]> {
  const deadline = { signal: AbortSignal.timeout(30_000) };
  const server = createServer({ ...peerOptions(serving), requestCert: true, rejectUnauthorized: false }).listen(
    0,
    '127.0.0.1',
  );
  await once(server, 'listening', deadline);
  const client = connect({
    ...options,
    host: '127.0.0.1',
    port: (server.address() as AddressInfo).port,
    rejectUnauthorized: false,
  });
  try {
    const [accepted] = (await once(server, 'secureConnection', deadline)) as [TLSSocket];
    accepted.destroy();
    return [accepted.authorized, client.authorized];
  } finally {
    client.destroy();
    server.close();
  }
}

it.each([
  [['member'], ['ours']],
  [['member'], ['sibling', 'ours']],
  [['member'], ['root', 'ours']],
  [['ours', 'member'], ['root']],
  [['root', 'ours', 'member'], ['ours']],
])('members with the chain %j and the CAs %j trust each other', async (chain, cas) => {
  const warn = jest.spyOn(Logger.prototype, 'warn');
  const node = await nodeWith(chain, cas);
  expect(await handshake(node, peerOptions(node))).toEqual([true, true]);
  expect(warn).not.toHaveBeenCalled();
});

it('trusts NODE_EXTRA_CA_CERTS for HTTP, but neither it nor a sibling CA for peers', async () => {
  jest.replaceProperty(process, 'env', { ...process.env, NODE_EXTRA_CA_CERTS: join(folder, 'root.crt') });
  const member = await nodeWith(['ours', 'member'], ['ours']);
  const stranger = await nodeWith(['root', 'sibling', 'stranger'], ['root']);
  expect(await handshake(stranger, member.memberCertificates)).toEqual([true, true]);
  expect(await handshake(stranger, peerOptions(member))).toEqual([true, false]);
  expect(await handshake(member, peerOptions(stranger))).toEqual([false, true]);
});

it.each([
  ['server', 'ours', /lacks the extended key usage clientAuth/],
  ['member', 'root', /missing intermediate/],
])('names why the certificate %s fails with the CA %s', async (cert, ca, cause) => {
  const warn = jest.spyOn(Logger.prototype, 'warn').mockReturnValue();
  const node = await nodeWith([cert], [ca]);
  expect((await handshake(node, peerOptions(node)))[0]).toBe(false);
  expect(warn.mock.calls).toEqual([[expect.stringMatching(cause)]]);
});

it.each([
  ['serverAuth', [false, true]],
  ['clientAuth', [true, false]],
  ['codeSigning', [false, false]],
])('trusts an intermediate CA that is limited to %s for nothing else', async (usage, trusted) => {
  issue('limited', 'root', ['basicConstraints=CA:true', `extendedKeyUsage=${usage}`]);
  issue('issued', 'limited', ['basicConstraints=CA:false', 'subjectAltName=IP:127.0.0.1']);
  const node = await nodeWith(['issued'], ['limited']);
  expect(await handshake(node, peerOptions(node))).toEqual(trusted);
});

describe('requests to servers outside the cluster', () => {
  const server = createHttpsServer((_request, response) => response.end('"served"'));
  const { signal } = new AbortController();
  const read = (name: string): string => readFileSync(join(folder, name), 'utf8');
  let url: string;

  beforeAll(async () => {
    server.setSecureContext({ cert: read('server.crt') + read('ours.crt'), key: read('server.key') });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  });

  afterAll(() => {
    server.close().closeAllConnections();
  });

  it.each([
    ['root', 'fulfilled'],
    ['ours', 'fulfilled'],
    ['sibling', 'rejected'],
  ])('with the CA %s are %s', async (ca, status) => {
    const agent = exportAgent(new URL(url), { OTEL_EXPORTER_OTLP_CERTIFICATE: join(folder, `${ca}.crt`) });
    const requests = [requestJson(url, { ca: read(`${ca}.crt`), signal }), once(get(url, { agent }), 'response')];
    expect((await Promise.allSettled(requests)).map((outcome) => outcome.status)).toEqual([status, status]);
  });

  it('to the trace collector take a CA in UTF-16, and name the variable of a file that is no text', async () => {
    const env = { OTEL_EXPORTER_OTLP_CERTIFICATE: join(folder, 'wide.crt') };
    writeFileSync(env.OTEL_EXPORTER_OTLP_CERTIFICATE, `\ufeff${read('root.crt')}`, 'utf16le');
    await once(get(url, { agent: exportAgent(new URL(url), env) }), 'response');
    writeFileSync(env.OTEL_EXPORTER_OTLP_CERTIFICATE, read('root.crt'), 'utf16le');
    expect(() => exportAgent(new URL(url), env)).toThrow(/OTEL_EXPORTER_OTLP_CERTIFICATE.*save it as UTF-8/);
  });

  it("use the global agent, which has Node's proxy settings, except for the API server", async () => {
    const connections = jest.spyOn(globalAgent, 'createConnection');
    writeFileSync(join(folder, 'ca.crt'), read('root.crt'));
    writeFileSync(join(folder, 'token'), 'own');
    await requestJson(url, { ...(await readServiceAccount(folder)), signal });
    expect(connections).toHaveBeenCalledTimes(0);
    await requestJson(url, { ca: read('root.crt'), signal });
    expect(connections).toHaveBeenCalledTimes(1);
  });
});
