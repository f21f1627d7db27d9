import { once } from 'node:events';
import { lstat, unlink } from 'node:fs/promises';
import type { Server } from 'node:http';
import { connect } from 'node:net';
import { formatAddress, parseAddress } from '../../../../src/shared/lib/address.js';
import type { Address } from '../../../../src/shared/lib/address.js';
import { messageOf } from '../../../client/src/message-of.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';

export type ListenAddress = Address | { readonly path: string };

/** The limit of macOS, which is below that of Linux. */
const socketPathBytesMax = 103;

/** Reads `--listen`. @throws CommandFailure unless only this machine can reach the address. */
export function listenAddressOf(text: string): ListenAddress {
  const path = /^unix:(?:\/\/(?=\/))?(.+)$/is.exec(text)?.[1] ?? (/^\.{0,2}\//.test(text) ? text : undefined);
  if (path !== undefined) {
    return socketAt(path);
  }
  const address = loopbackAddressOf(text);
  if (address === null) {
    throw wrongUse(
      '--listen takes a loopback address such as 127.0.0.1:8090, or unix:PATH. Whoever reaches the proxy can use its token.',
    );
  }
  return address;
}

/** A proxy easily becomes its own endpoint if `RAFTDB_ENDPOINTS` names it for the other programs of the machine. @throws CommandFailure. */
export function refuseLoop(address: ListenAddress, endpoints: string): void {
  const named = endpoints.split(',').map((each) => loopbackAddressOf(each.trim().replace(/\/$/, '')));
  if (named.some((each) => each !== null && textOf(each) === textOf(address))) {
    throw wrongUse('--endpoints names the proxy itself. Pass the addresses of the nodes.');
  }
}

/** @param host - As `parseAddress` returns it. */
export function isLoopback(host: string): boolean {
  return /^(?:localhost\.?|127(?:\.\d+){3}|::1)$/i.test(host);
}

export function textOf(address: ListenAddress): string {
  return 'path' in address ? `unix:${address.path}` : `http://${formatAddress(address)}`;
}

/** @throws CommandFailure. */
export async function listen(server: Server, address: ListenAddress): Promise<void> {
  try {
    if ('path' in address) {
      await removeAbandoned(address.path);
    }
    // The socket is created with its mode, since anybody could connect before a `chmod`.
    const umask = process.umask(0o177);
    // A Unix socket refuses what exceeds its backlog, whereas TCP tries again.
    server.listen({ ...address, backlog: server.maxConnections });
    process.umask(umask);
    await once(server, 'listening');
  } catch (error) {
    throw new CommandFailure(`Cannot listen on ${textOf(address)}. ${remedyOf(error, address)}`);
  }
}

/** Null for any other address. */
function loopbackAddressOf(text: string): Address | null {
  const address = parseAddress(text.replace(/^http:\/\/(.*?)\/?$/i, '$1'));
  if (address === null || !isLoopback(address.host)) {
    return null;
  }
  // A name could resolve to anything.
  return /^localhost/i.test(address.host) ? { ...address, host: '127.0.0.1' } : address;
}

function remedyOf(error: unknown, address: ListenAddress): string {
  if (codeOf(error) === 'EADDRINUSE') {
    return `It is in use${'path' in address ? ', or another file has that name' : ''}. Choose another with --listen.`;
  }
  // Node reports a missing directory as a missing permission.
  const isDirectoryAtFault = codeOf(error) === 'EACCES' && 'path' in address;
  return isDirectoryAtFault ? 'Its directory must exist, and be writable for this user.' : messageOf(error);
}

function socketAt(path: string): ListenAddress {
  if (process.platform === 'win32') {
    throw wrongUse('On Windows, --listen takes only a loopback address such as 127.0.0.1:8090.');
  }
  if (Buffer.byteLength(path) > socketPathBytesMax) {
    throw wrongUse(`The path of a Unix socket can have at most ${socketPathBytesMax} bytes. Choose a shorter one.`);
  }
  // Node takes a path of digits for a port.
  return { path: path.includes('/') ? path : `./${path}` };
}

/** Removes the socket of a proxy that has crashed. A file of another kind stays, and so does a socket that accepts connections. */
async function removeAbandoned(path: string): Promise<void> {
  if ((await lstat(path).catch(() => null))?.isSocket() !== true) {
    return;
  }
  const socket = connect({ path });
  const failure = await once(socket, 'connect').then(() => null, codeOf);
  socket.destroy();
  if (failure === 'ECONNREFUSED') {
    await unlink(path);
  }
}

function codeOf(error: unknown): string | undefined {
  return (error as NodeJS.ErrnoException).code;
}

function wrongUse(message: string): CommandFailure {
  return new CommandFailure(message, exitCodes.wrongUse);
}
