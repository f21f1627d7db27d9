import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it, jest } from '@jest/globals';
import { Metrics } from '../../src/metrics/metrics.js';
import { issueCertificate, makeAuthority } from '../../src/tls/issue-certificates.js';
import { otlpTracer } from '../../src/telemetry/traces/otlp-tracer.js';

const timeoutMs = 20_000;
const cleanups: (() => unknown)[] = [];

afterEach(() => {
  jest.restoreAllMocks();
  cleanups.splice(0).forEach((cleanup) => cleanup());
});

it('a receiver that asks for a retry just after the deadline does not stop the process', async () => {
  const now = jest.spyOn(Date, 'now').mockReturnValue(0);
  const server = createServer((request, response) => {
    now.mockReturnValue(timeoutMs + 1);
    request.resume().on('end', () => response.writeHead(503, { 'retry-after': '0', connection: 'close' }).end());
  });
  const hangUp = once(server, 'request').then(async () => {
    const [socket] = (await once(server, 'connection')) as [IncomingMessage['socket']];
    await once(socket.resume().end(), 'close');
  });
  await Promise.all([exportSpan(server), hangUp]);
});

it('an export ends at its timeout although the receiver keeps sending', async () => {
  const server = createServer((request: IncomingMessage, response: ServerResponse) => {
    request.resume();
    response.writeHead(500);
    const timer = setInterval(() => response.write(' '), 20);
    response.on('close', clearInterval.bind(null, timer));
  });
  expect(await exportSpan(server, { OTEL_EXPORTER_OTLP_TIMEOUT: '500' })).toEqual({ exported: 0, dropped: 1 });
});

it('the certificates of the standard variables are used', async () => {
  const validity = { notBefore: new Date(0), notAfter: new Date(Date.now() + 86_400_000) };
  const authority = await makeAuthority('ca', validity);
  const { cert, key } = await issueCertificate(authority, ['127.0.0.1'], validity);
  const folder = mkdtempSync(join(tmpdir(), 'raftdb-otlp-'));
  cleanups.push(rmSync.bind(null, folder, { recursive: true }));
  const files = { CERTIFICATE: authority.cert, TRACES_CLIENT_CERTIFICATE: cert, CLIENT_KEY: key };
  const env: NodeJS.ProcessEnv = {};
  for (const [name, text] of Object.entries(files)) {
    env[`OTEL_EXPORTER_OTLP_${name}`] = join(folder, name);
    writeFileSync(join(folder, name), text);
  }
  const server = createSecureServer({ cert, key, ca: authority.cert, requestCert: true }, (request, response) => {
    request.resume().on('end', () => response.end());
  });
  expect(await exportSpan(server, env, 'https')).toEqual({ exported: 1, dropped: 0 });
});

/** @returns The count of spans by outcome. */
async function exportSpan(server: Server, env: NodeJS.ProcessEnv = {}, scheme = 'http'): Promise<unknown> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  cleanups.push(() => {
    server.close().closeAllConnections();
  });
  jest.replaceProperty(process, 'env', { OTEL_EXPORTER_OTLP_TIMEOUT: String(timeoutMs), ...env });
  const url = new URL(`${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const metrics = new Metrics();
  const logger = { log: jest.fn(), warn: jest.fn(), error: jest.fn(), debug: jest.fn() };
  const tracer = otlpTracer({ url, protocol: 'http/json', continuesTraces: true }, { nodeId: 'a', metrics, logger });
  const outcome = { id: 'r', method: 'GET', route: null, status: 200, code: null, tokenName: null, address: null };
  tracer.begin('GET', {})?.end({ ...outcome, scheme: 'http' }, 1);
  await tracer.close();
  const { values } = await metrics.traceSpans.get();
  return Object.fromEntries(values.map(({ labels, value }) => [labels.outcome, value]));
}
