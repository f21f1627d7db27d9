import dns from 'node:dns';
import { once } from 'node:events';
import https from 'node:https';
import { createServer } from 'node:net';
import type { AddressInfo, Server, Socket } from 'node:net';
import tls from 'node:tls';
import { afterEach, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { issueCertificate, makeAuthority } from '../../../../src/platform/tls/issue-certificates.js';
import { NodeTransport } from '../../src/transport/node-transport.js';
import { newTlsAgent } from '../../src/transport/resettable-agents.js';
import type { ScopedRequest } from '../../src/transport/transport.js';

const emptyResponse = 'HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n';

let ca: string;
let cert: string;
let key: string;
let transport: NodeTransport;
let controller: AbortController;
let server: Server;
let base: URL;

beforeAll(async () => {
  const valid = { notBefore: new Date(Date.now() - 3_600_000), notAfter: new Date(Date.now() + 3_600_000) };
  const authority = await makeAuthority('test', valid);
  ca = authority.cert;
  ({ cert, key } = await issueCertificate(authority, ['127.0.0.1', 'node.test'], valid));
});

beforeEach(() => {
  jest.useFakeTimers({ doNotFake: ['nextTick', 'queueMicrotask', 'setImmediate'] });
  transport = new NodeTransport({ ca });
  controller = new AbortController();
});

afterEach(() => {
  transport.close();
  server.close();
  jest.useRealTimers();
  jest.restoreAllMocks();
});

async function listen(scheme: string, host = '127.0.0.1', maxVersion: tls.SecureVersion = 'TLSv1.3') {
  const accept = (socket: Socket) => {
    const ending = once(socket, 'end').then(
      () => 'closed',
      (error: unknown) => (error as { code: string }).code,
    );
    socket.on('data', () => server.emit('received', { socket, ending }));
  };
  server = scheme === 'https' ? tls.createServer({ cert, key, maxVersion }, accept) : createServer(accept);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  base = new URL(`${scheme}://${host}:${(server.address() as AddressInfo).port}`);
}

function send(overrides: Partial<ScopedRequest> = {}) {
  const limits = { signal: controller.signal, patienceMs: 1000, wholeMs: null };
  return transport.send({ method: 'PUT', base, path: '/', headers: {}, body: '1', ...limits, ...overrides });
}

/** Resolves when the server has the first bytes of a request. */
async function deliver(overrides: Partial<ScopedRequest> = {}) {
  const response = send(overrides);
  const [received] = (await once(server, 'received')) as [{ socket: Socket; ending: Promise<string> }];
  return { response, ...received };
}

async function exchange(overrides: Partial<ScopedRequest> = {}, response = emptyResponse) {
  const delivered = await deliver(overrides);
  delivered.socket.write(response);
  await (await delivered.response).text();
  return delivered;
}

function resolveNamesTo(...addresses: string[]) {
  const found = addresses.map((address) => ({ address, family: 4 }));
  jest.spyOn(dns, 'lookup').mockImplementation((...call: unknown[]) => {
    process.nextTick(call.at(-1) as () => void, null, found);
  });
}

const ways = [
  {
    way: 'a timeout',
    abandon: () => {
      jest.advanceTimersByTime(1000);
    },
    error: { name: 'TimeoutError' },
  },
  {
    way: 'an abort',
    abandon: () => {
      controller.abort(new RangeError('stop'));
    },
    error: { name: 'RangeError' },
  },
  {
    way: 'close()',
    abandon: () => {
      transport.close();
    },
    error: { code: 'ECONNRESET' },
  },
];

describe.each(['http', 'https'])('over %s', (scheme) => {
  it.each(ways)('$way resets the connection of a request without a response', async ({ abandon, error }) => {
    // TLS 1.3 sends session tickets after the handshake. While they are unread, the kernel turns any close into a reset.
    await listen(scheme, '127.0.0.1', 'TLSv1.2');
    const { response, ending } = await deliver();
    abandon();
    await expect(response).rejects.toMatchObject(error);
    expect(await ending).toBe('ECONNRESET');
  });

  it('a reused connection is reset too', async () => {
    await listen(scheme);
    const { ending } = await exchange();
    const { response } = await deliver();
    controller.abort();
    await expect(response).rejects.toThrow('aborted');
    expect(await ending).toBe('ECONNRESET');
  });

  it.each(ways)('$way ends a request that is still connecting as not sent', async ({ abandon, error }) => {
    await listen(scheme, 'hung.test');
    jest.spyOn(dns, 'lookup').mockImplementation(() => undefined);
    const response = send();
    await new Promise(setImmediate);
    abandon();
    await expect(response).rejects.toMatchObject({ name: 'NotSentError', isInvalid: false, cause: error });
  });

  it.each(ways.slice(1))('$way closes a watch without a reset', async ({ abandon }) => {
    await listen(scheme);
    const { response, socket, ending } = await deliver();
    socket.write('HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n');
    await response;
    abandon();
    expect(await ending).toBe('closed');
  });

  it('the first grant opens a connection that only renewals use, and that outlasts the failures of others', async () => {
    await listen(scheme);
    const { socket } = await exchange({ purpose: 'grant' });
    expect((await exchange({ purpose: 'grant' })).socket === socket).toBe(false);
    const { response } = await deliver();
    jest.advanceTimersByTime(1000);
    await expect(response).rejects.toThrow();
    transport.closeIdle(base);
    expect((await exchange({ purpose: 'renewal' })).socket === socket).toBe(true);
  });

  it.each(['grant', 'renewal'] as const)(
    'a renewal takes an idle connection while a silent %s has its own',
    async (purpose) => {
      await listen(scheme);
      const { socket } = await exchange();
      const silent = await deliver({ purpose });
      silent.response.catch(() => undefined);
      expect(silent.socket === socket).toBe(false);
      expect((await exchange({ purpose: 'renewal' })).socket === socket).toBe(true);
    },
  );

  it('the timeout of a lost renewal spares the connection that has served the next', async () => {
    await listen(scheme);
    const { response } = await deliver({ purpose: 'renewal' });
    const { socket } = await exchange({ purpose: 'renewal' });
    jest.advanceTimersByTime(1000);
    await expect(response).rejects.toThrow();
    expect((await exchange({ purpose: 'renewal' })).socket === socket).toBe(true);
  });

  it('renewals get their own connection after a failed attempt to open it', async () => {
    await listen(scheme);
    await once(server.close(), 'close');
    await expect(send({ purpose: 'grant' })).rejects.toThrow();
    await once(server.listen(Number(base.port), '127.0.0.1'), 'listening');
    const { socket } = await exchange({ purpose: 'grant' });
    expect((await exchange()).socket === socket).toBe(false);
    expect((await exchange({ purpose: 'renewal' })).socket === socket).toBe(true);
  });

  describe.each([
    [
      'responds with 503',
      (socket: Socket) => socket.end(emptyResponse.replace('200 OK', '503 Full\r\nConnection: close')),
    ],
    ['closes them', (socket: Socket) => socket.destroy()],
  ])('at a limit of connections, where the server %s', (_how, refuse) => {
    it.each([
      ['grant', undefined],
      ['renewal', undefined],
      [undefined, 'grant'],
    ] as const)('the retry of a request for %s takes the idle connection of %s', async (purpose, other) => {
      await listen(scheme);
      const { socket } = await exchange({ purpose: other });
      const refused = await deliver({ purpose });
      refuse(refused.socket);
      await refused.response.then((response) => response.text()).catch(() => undefined);
      expect((await exchange({ purpose })).socket === socket).toBe(true);
    });
  });

  it('renewals leave a connection on which their token was refused', async () => {
    await listen(scheme);
    const { socket } = await exchange({ purpose: 'renewal' }, emptyResponse.replace('200', '401'));
    expect((await exchange({ purpose: 'renewal' })).socket === socket).toBe(false);
  });

  it('an idle connection is closed without a reset', async () => {
    await listen(scheme);
    const { ending } = await exchange();
    transport.close();
    expect(await ending).toBe('closed');
  });
});

it.each(ways)('$way ends a request during the TLS handshake as not sent', async ({ abandon, error }) => {
  await listen('http');
  const { response, ending } = await deliver({ base: new URL(`https://${base.host}`) });
  abandon();
  await expect(response).rejects.toMatchObject({ name: 'NotSentError', cause: error });
  expect(await ending).toBe('closed');
});

it('TLS reaches the second address of a name, sends the name, and resumes its session', async () => {
  await listen('https', 'node.test');
  resolveNamesTo('127.0.0.2', '127.0.0.1');
  expect((await exchange()).socket).toHaveProperty('servername', 'node.test');
  transport.close();
  const { socket } = await exchange();
  expect(socket instanceof tls.TLSSocket && socket.isSessionReused()).toBe(true);
});

it('an agent that wraps the TLS agent gets its connection at once, as nock and msw need it', async () => {
  await listen('https');
  const inner = newTlsAgent();
  const agent = new https.Agent({ ca });
  agent.createConnection = (options) => (inner.createConnection(options, jest.fn()) as Socket).setNoDelay();
  const responded = once(https.get(base, { agent }), 'response');
  server.once('received', ({ socket }: { socket: Socket }) => socket.end(emptyResponse));
  expect(await responded).toMatchObject([{ statusCode: 200 }]);
});

it('that connection throws no error after the wrapping agent has removed its listeners', async () => {
  await listen('https');
  const socket = newTlsAgent().createConnection({ host: base.hostname, port: base.port }, jest.fn());
  expect(socket?.removeAllListeners().destroy().emit('error', new Error('write ECANCELED'))).toBe(true);
});

it('a request is not sent to a node with a certificate for another name', async () => {
  await listen('https', 'other.test');
  resolveNamesTo('127.0.0.1');
  await expect(send()).rejects.toMatchObject({ name: 'NotSentError', cause: { code: 'ERR_TLS_CERT_ALTNAME_INVALID' } });
});

it('TLS options that Node refuses make a request invalid', async () => {
  await listen('https');
  jest.spyOn(tls, 'connect').mockImplementation(() => {
    throw new Error('key too small');
  });
  await expect(send()).rejects.toMatchObject({ name: 'NotSentError', isInvalid: true, message: 'key too small' });
});
