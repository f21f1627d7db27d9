/*
 * The undocumented fields of Node's sockets and HTTP parser that http/ uses. Most would fail silently if a Node version
 * changed them, so test/integration/http/connections/node-internals.spec.ts checks each against real connections.
 */
import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';

interface InternalSocket extends Socket {
  readonly parser?: { onIncoming: () => number } | null;
  readonly _httpMessage?: ServerResponse | null;
  readonly _handle?: { readonly fd?: number; readonly bytesWritten: number; readonly writeQueueSize: number } | null;
}

/** llhttp stops when the callback for complete headers returns this. */
const STOP_PARSING = 2;

/** The oldest unfinished response of the connection. */
export function pendingResponseOf(socket: InternalSocket): ServerResponse | null {
  return socket._httpMessage ?? null;
}

/**
 * The file descriptor, which is negative on Windows. Null once the socket is closed, and for a connection within this
 * process.
 */
export function descriptorOf(tcp: InternalSocket): number | null {
  return tcp._handle?.fd ?? null;
}

/** Bytes that the kernel has accepted, including those of an incomplete write. 0 without a descriptor. */
export function acceptedBytesOf({ _handle: handle }: InternalSocket): number {
  return (handle?.bytesWritten ?? 0) - (handle?.writeQueueSize ?? 0);
}

/** Whether a write waits for free space in the kernel's send buffer. */
export function isWriteBlocked({ _handle: handle }: InternalSocket): boolean {
  return (handle?.writeQueueSize ?? 0) > 0;
}

/**
 * Destroys the socket and stops its parser. Node would otherwise still create and abort every request in the bytes that
 * it has read, which takes a second for a hundred connections.
 */
export function closeUnparsed(socket: InternalSocket): void {
  if (socket.parser) {
    socket.parser.onIncoming = (): number => STOP_PARSING;
  }
  socket.destroy();
}
