import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { Deadline } from '../../services/context/request-context.js';
import { Problem } from '../../services/context/problem.js';
import { joinBody, lengthOf, Postponed } from './http-response.js';
import type { BodyText } from './http-response.js';
import { SMALL_BODY_BYTES } from '../../shared/io/byte-budget.js';
import { Connection } from '../connections/connection.js';

/** Only for requests that have had no effect. */
export const noCapacityProblem = new Problem(
  'OVERLOADED',
  'Responses that other clients have not read yet fill http-response-bytes-max; nothing was changed. Retry, or use another node.',
);

/**
 * Reserves capacity in the response budget for the next response on a connection.
 *
 * @returns Whether it may be sent now.
 */
export function reserveCapacity(socket: Socket, bytes: number): boolean {
  return bytes <= SMALL_BODY_BYTES || Connection.of(socket)?.responseBuffer?.tryReserve(bytes) !== false;
}

/**
 * As `joinBody`, for a read: nothing is copied while there is no capacity. Reads that share a read index all render
 * before the first of them is sent, so the check of the sender would come too late.
 */
export function joinIfCapacity(socket: Socket, parts: readonly BodyText[]): BodyText | Postponed {
  const length = lengthOf(parts);
  return reserveCapacity(socket, length) ? joinBody(parts) : new Postponed(length);
}

/** Like {@link joinIfCapacity} for bytes that need not be text. */
export function copyIfCapacity(socket: Socket, bytes: Uint8Array): Uint8Array | Postponed {
  return reserveCapacity(socket, bytes.length) ? Buffer.from(bytes) : new Postponed(bytes.length);
}

/**
 * Runs a write once there is capacity for its response, which cannot be refused afterwards.
 *
 * @throws Problem OVERLOADED, before the write has begun.
 */
export async function withCapacity<Result>(
  { socket, deadline }: { readonly socket: Socket; readonly deadline: Deadline },
  bytes: number,
  write: () => Promise<Result>,
): Promise<Result> {
  const buffer = Connection.of(socket)?.responseBuffer;
  // Half of the time is kept for the write, whose outcome would otherwise be unknown.
  if (!reserveCapacity(socket, bytes) && (await buffer?.waitAtMost(bytes, deadline.queueMs / 2)) === false) {
    throw noCapacityProblem;
  }
  try {
    return await write();
  } finally {
    buffer?.settle();
  }
}

/**
 * Calls `send` once there is capacity for a file. It also does so if the client disconnects, because the file must be
 * closed.
 */
export function whenCapacity(response: ServerResponse, bytes: number, send: () => void): void {
  const buffer = bytes > SMALL_BODY_BYTES ? Connection.of(response.req.socket)?.responseBuffer : undefined;
  if (buffer === undefined) {
    send();
    return;
  }
  response.once('close', buffer.settle.bind(buffer));
  if (buffer.tryReserve(bytes)) {
    send();
    return;
  }
  response.once('close', send);
  buffer.wait(bytes, () => {
    response.off('close', send);
    send();
  });
}
