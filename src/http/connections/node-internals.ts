/*
 * The undocumented fields of Node's sockets that http/ uses. Most would fail silently if a Node version
 * changed them, so test/integration/http/connections/node-internals.spec.ts checks each against real connections.
 */
import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';

interface InternalSocket extends Socket {
  readonly _httpMessage?: ServerResponse | null;
  readonly _handle?: { readonly fd?: number; readonly bytesWritten: number; readonly writeQueueSize: number } | null;
}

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
