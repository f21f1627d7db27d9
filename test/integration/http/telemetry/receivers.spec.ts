import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it, jest } from '@jest/globals';
import { Metrics } from '../../../../src/platform/metrics/metrics.js';
import { issueCertificate, makeAuthority } from '../../../../src/platform/tls/issue-certificates.js';
import type { TraceExport } from '../../../../src/http/telemetry/trace-export.js';
import { otlpTracer } from '../../../../src/http/telemetry/traces/otlp-tracer.js';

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
  await Promise.all([exportSpans(server), hangUp]);
});

it('an export ends at its timeout although the receiver keeps sending', async () => {
  const server = createServer((request: IncomingMessage, response: ServerResponse) => {
    request.resume();
    response.writeHead(500);
    const timer = setInterval(() => response.write(' '), 20);
    response.on('close', clearInterval.bind(null, timer));
  });
  expect(await exportSpans(server, { env: { OTEL_EXPORTER_OTLP_TIMEOUT: '500' } })).toEqual({
    exported: 0,
    dropped: 1,
  });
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
  expect(await exportSpans(server, { env, scheme: 'https' })).toEqual({ exported: 1, dropped: 0 });
});

it.each([
  ['a number', { rejectedSpans: 2 }, { exported: 1, dropped: 2 }],
  ['a string', { rejectedSpans: '2', errorMessage: 'quota' }, { exported: 1, dropped: 2 }],
  ['more than were sent', { rejectedSpans: 9 }, { exported: 0, dropped: 3 }],
  ['a negative number', { rejectedSpans: -1 }, { exported: 3, dropped: 0 }],
  ['no number', { rejectedSpans: 'some' }, { exported: 3, dropped: 0 }],
  ['only a warning', { errorMessage: 'deprecated' }, { exported: 3, dropped: 0 }],
])('a partial success with %s counts the rejected spans as dropped', async (_what, partialSuccess, counts) => {
  expect(await exportSpans(responding(JSON.stringify({ partialSuccess })), { spans: 3 })).toEqual(counts);
});

it('a partial success in protobuf counts for its own batch alone, and its reason is logged', async () => {
  // partial_success { rejected_spans: 1, error_message: "old" }
  const partial = Buffer.from([0x0a, 7, 0x08, 1, 0x12, 3, ...Buffer.from('old')]);
  const env = { OTEL_BSP_MAX_EXPORT_BATCH_SIZE: '2' };
  const warn = jest.fn();
  const counts = await exportSpans(responding(partial), { spans: 6, protocol: 'http/protobuf', env, warn });
  expect(counts).toEqual({ exported: 5, dropped: 1 });
  expect(warn.mock.calls).toEqual([[expect.stringContaining('the receiver rejected them (old)')]]);
});

/** A receiver whose first response has this body. Later ones have none. */
function responding(body: string | Buffer): Server {
  const bodies = [body];
  return createServer((request, response) => {
    request.resume().on('end', () => response.end(bodies.shift()));
  });
}

interface ExportOptions {
  readonly env?: NodeJS.ProcessEnv;
  readonly scheme?: string;
  readonly protocol?: TraceExport['protocol'];
  readonly spans?: number;
  readonly warn?: (line: string) => void;
}

/** @returns The count of spans by outcome. */
async function exportSpans(
  server: Server,
  { env = {}, scheme = 'http', protocol = 'http/json', spans = 1, warn = jest.fn() }: ExportOptions = {},
): Promise<unknown> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  cleanups.push(() => {
    server.close().closeAllConnections();
  });
  jest.replaceProperty(process, 'env', { OTEL_EXPORTER_OTLP_TIMEOUT: String(timeoutMs), ...env });
  const url = new URL(`${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const metrics = new Metrics();
  const logger = { log: jest.fn(), warn, error: jest.fn(), debug: jest.fn() };
  const sampling = { ratio: 1, followsParent: true };
  const tracer = otlpTracer({ url, protocol, continuesTraces: true, sampling }, { nodeId: 'a', metrics, logger });
  const outcome = { id: 'r', method: 'GET', route: null, status: 200, code: null, tokenName: null, address: null };
  for (let count = 0; count < spans; count += 1) {
    tracer.begin('GET', {})?.end({ ...outcome, scheme: 'http' }, 1);
  }
  await tracer.close();
  const { values } = await metrics.traceSpans.get();
  return Object.fromEntries(values.map(({ labels, value }) => [labels.outcome, value]));
}
