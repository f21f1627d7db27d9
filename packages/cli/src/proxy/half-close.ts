/*
 * A caller may close its sending side after its request, as `nc -N` does, and still read the response. Node supports that only through
 * undocumented fields, which half-close.spec.ts checks against real connections.
 */
import type { Server, ServerResponse } from 'node:http';
import type { Caller } from './caller.js';

/** Every response begins with it. */
const firstByte = 'H';

const begun = new WeakSet<ServerResponse>();

export function allowHalfClose(server: Server): void {
  Object.assign(server, { httpAllowHalfOpen: true });
}

/**
 * Closes the connection of a caller that has gone, so that its write is not retried behind its back. That looks like a half-close until
 * something is sent, so the first byte of the response goes ahead: a closed socket answers with a reset, which fails the next write.
 *
 * @param isLasting - The request is for a lock or watch, whose caller counts as gone at once.
 */
export function closeIfGone({ response, scope }: Caller, isLasting: boolean): void {
  const { socket } = response.req;
  const check = (): void => {
    if (isLasting) {
      socket.destroy();
    } else if (!response.headersSent) {
      begun.add(response);
      socket.write(firstByte, () => socket.writable && socket.write(''));
    }
  };
  if (socket.readableEnded) {
    check();
  } else {
    socket.on('end', check);
    scope.onEnd(() => socket.off('end', check));
  }
}

/** Call it after `writeHead`. */
export function omitSentByte(response: ServerResponse): void {
  if (begun.has(response)) {
    const internal = response as ServerResponse & { _header: string };
    internal._header = internal._header.slice(firstByte.length);
  }
}
