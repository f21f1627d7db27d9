import { once } from 'node:events';
import { connect } from 'node:net';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { eventually } from '../../../support/eventually.js';
import type { Settings } from '../../../../src/platform/config/table/settings.js';
import { RequestLog } from '../../../../src/http/telemetry/request-log.js';
import type { RequestTracer } from '../../../../src/http/telemetry/request-record.js';
import { Telemetry } from '../../../../src/http/telemetry/telemetry.js';
import { defaultSettings, startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';
import { exchange } from '../../../support/http/raw-http.js';
import { listenOnLoopback } from '../../../support/ports.js';

const headers = 'host: localhost\r\nconnection: close\r\nx-forwarded-for: 127.0.0.7\r\n';
const beginTrace = jest.fn<RequestTracer['begin']>(() => null);
let http: HttpHarness;
let port: number;
let lines: Record<string, unknown>[];

beforeEach(async () => {
  const logged = { logRequests: 'all', logFormat: 'json', trustedProxies: ['127.0.0.1'] } as const;
  const settings: Settings = { ...defaultSettings(), ...logged };
  lines = [];
  beginTrace.mockClear();
  const close = (): Promise<void> => Promise.resolve();
  const write = (line: string): void => {
    lines.push(JSON.parse(line) as Record<string, unknown>);
  };
  http = await startHttp(settings, {
    telemetry: new Telemetry(new RequestLog(settings, { write, close }), { begin: beginTrace, close }, 1000),
  });
  port = await listenOnLoopback(http.app);
});

afterEach(() => http.close());

it.each(['GET /key/a', 'GET /key/%ff', 'PATCH /key/a', 'OPTIONS /key/a'])(
  'the line of %s names the client behind a trusted proxy',
  async (target) => {
    await exchange(port, `${target} HTTP/1.1\r\n${headers}\r\n`);
    expect(await linesUpTo(target)).toMatchObject([{ address: '127.0.0.7' }]);
  },
);

it('an address has one spelling, as for the limits', async () => {
  await http.app.inject({ url: '/livez', remoteAddress: '::ffff:127.0.0.2' });
  expect(await linesUpTo('GET')).toMatchObject([{ address: '127.0.0.2' }]);
});

it('an upload that its client abandons has one line', async () => {
  const socket = connect(port, '127.0.0.1').resume();
  socket.write(`PUT /key/a HTTP/1.1\r\n${headers}x-request-id: r1\r\ncontent-length: 10\r\n\r\n"a`);
  await once(http.app.getHttpServer(), 'request');
  socket.end();
  expect(await linesUpTo('PUT')).toMatchObject([{ route: '/key/*', code: 'ABORTED', requestId: 'r1' }]);
});

it('a malformed body has one line, under the id of its response', async () => {
  const { text } = await exchange(port, `PUT /key/a HTTP/1.1\r\n${headers}transfer-encoding: chunked\r\n\r\nzz\r\n`);
  const requestId = /x-request-id: (.*)/.exec(text)?.[1];
  expect(await linesUpTo('PUT')).toMatchObject([{ route: '/key/*', status: 400, code: 'BAD_REQUEST', requestId }]);
});

it('a probe by HEAD starts no trace', async () => {
  await exchange(port, `HEAD /livez HTTP/1.1\r\n${headers}\r\n`);
  expect(await linesUpTo('HEAD')).toMatchObject([{ status: 200 }]);
  expect(beginTrace).not.toHaveBeenCalled();
});

/** All lines, once there is one with the method of `target`. */
function linesUpTo(target: string): Promise<typeof lines> {
  const isLogged = (): boolean => lines.some(({ method }) => method === target.split(' ')[0]);
  return eventually(() => (isLogged() ? lines : null), { failure: () => `no line for ${target}` });
}
