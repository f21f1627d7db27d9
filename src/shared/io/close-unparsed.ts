import type { Socket } from 'node:net';

/** The parser is undocumented. test/integration/http/connections/node-internals.spec.ts checks it against real connections. */
interface HttpSocket extends Socket {
  readonly parser?: { onIncoming: () => number } | null;
}

/** llhttp stops when the callback for complete headers returns this. */
const STOP_PARSING = 2;

/**
 * Destroys the socket of an HTTP server and stops its parser. Node would otherwise still create and abort every request
 * in the bytes that it has read, which takes a second for a hundred connections.
 */
export function closeUnparsed(socket: HttpSocket): void {
  if (socket.parser) {
    socket.parser.onIncoming = (): number => STOP_PARSING;
  }
  socket.destroy();
}
