import { once } from 'node:events';
import { fstatSync } from 'node:fs';
import { createServer } from 'node:http';
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { connect as connectSecurely } from 'node:tls';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import {
  acceptedBytesOf,
  descriptorOf,
  isWriteBlocked,
  pendingResponseOf,
} from '../../../../src/http/connections/node-internals.js';
import { closeUnparsed } from '../../../../src/shared/io/close-unparsed.js';
import { issueCertificate, makeAuthority } from '../../../../src/platform/tls/issue-certificates.js';
import { listenOnLoopback } from '../../../support/ports.js';

const request = 'GET / HTTP/1.1\r\nhost: localhost\r\n\r\n';
const dayMs = 86_400_000;
const valid = { notBefore: new Date(Date.now() - dayMs), notAfter: new Date(Date.now() + dayMs) };
const authority = await makeAuthority('test', valid);
const { cert, key } = await issueCertificate(authority, ['127.0.0.1'], valid);

describe.each(['TCP', 'TLS'])("Node's internals on a %s connection", (protocol) => {
  let server: Server;
  let client: Socket;
  /** The server's end, below TLS. */
  let tcp: Socket;

  beforeEach(async () => {
    server = protocol === 'TLS' ? createSecureServer({ cert, key }) : createServer();
    const port = await listenOnLoopback(server);
    const address = { host: '127.0.0.1', port };
    client = protocol === 'TLS' ? connectSecurely({ ...address, ca: authority.cert }) : connect(address);
    // Some tests reset the connection.
    client.on('error', () => undefined);
    [tcp] = (await once(server, 'connection')) as [Socket];
  });

  afterEach(async () => {
    client.destroy();
    server.closeAllConnections();
    await once(server.close(), 'close');
  });

  /** Resolves when the server has received the request. */
  async function send(): Promise<{ socket: Socket; response: ServerResponse }> {
    client.write(request);
    const [{ socket }, response] = (await once(server, 'request')) as [IncomingMessage, ServerResponse];
    return { socket, response };
  }

  it('a socket has a file descriptor until it closes', async () => {
    const { socket } = await send();
    expect(fstatSync(descriptorOf(tcp) ?? -1).isSocket()).toBe(true);
    socket.destroy();
    await once(tcp, 'close');
    expect(descriptorOf(tcp)).toBeNull();
  });

  it('the pending response is the oldest unfinished one, and only that has the socket', async () => {
    const { socket, response: first } = await send();
    const { response: second } = await send();
    const assigned = jest.fn();
    second.on('socket', assigned);
    expectSame(pendingResponseOf(socket), first);
    expect(second.socket).toBeNull();

    await once(first.end(), 'close');
    expectSame(pendingResponseOf(socket), second);
    expectSame(assigned.mock.calls[0]?.[0], socket);

    await once(second.end(), 'close');
    expect(pendingResponseOf(socket)).toBeNull();
  });

  it('the accepted bytes include only the part of a write that the kernel has taken', async () => {
    const { socket } = await send();
    const before = acceptedBytesOf(tcp);
    const beyondKernelBuffers = Buffer.alloc(32 * 1024 * 1024);
    socket.write(beyondKernelBuffers);
    await once(client, 'readable');
    expect(acceptedBytesOf(tcp) - before).toBeGreaterThan(0);
    expect(acceptedBytesOf(tcp) - before).toBeLessThan(beyondKernelBuffers.length);
    expect(isWriteBlocked(tcp)).toBe(true);

    client.resume();
    await once(socket, 'drain');
    expect(isWriteBlocked(tcp)).toBe(false);
    // TLS adds about 0.1 %.
    expect((acceptedBytesOf(tcp) - before) / beyondKernelBuffers.length).toBeCloseTo(1, 2);
  });

  it('closeUnparsed stops the parser within the bytes that it has read', async () => {
    const handle = jest.fn(({ socket }: IncomingMessage) => {
      closeUnparsed(socket);
    });
    const refuse = jest.fn();
    server.on('request', handle).on('clientError', refuse);
    // A parser that only dropped the requests would report the malformed end.
    client.write(`${request.repeat(10)}malformed\r\n\r\n`);
    await once(tcp, 'close');
    expect(handle).toHaveBeenCalledTimes(1);
    expect(refuse).not.toHaveBeenCalled();
  });

  it('the keep-alive timeout goes through setTimeout, which Connection replaces', async () => {
    const { socket, response } = await send();
    const setTimeout = jest.spyOn(socket, 'setTimeout').mockReturnValue(socket);
    await once(response.end(), 'close');
    expect(setTimeout.mock.lastCall?.[0]).toBeGreaterThanOrEqual(server.keepAliveTimeout);
    await send();
    expect(setTimeout).toHaveBeenLastCalledWith(0);
  });

  it('the last response ends with destroySoon, which Connection replaces', async () => {
    const { socket, response } = await send();
    const destroySoon = jest.spyOn(socket, 'destroySoon').mockReturnValue();
    await once(response.setHeader('connection', 'close').end(), 'close');
    expect(destroySoon).toHaveBeenCalledTimes(1);
    expect(socket.writable).toBe(true);
  });
});

/** If `toBe` failed on a socket, it would print everything that the socket refers to. */
function expectSame(actual: unknown, expected: object): void {
  expect(Object.is(actual, expected)).toBe(true);
}
