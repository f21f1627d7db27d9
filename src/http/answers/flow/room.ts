import type { ServerResponse } from 'node:http';
import type { Deadline } from '../../../services/context/request-context.js';
import { Problem } from '../../../services/context/problem.js';
import { joinBody, lengthOf, Postponed } from '../answer.js';
import type { BodyText } from '../answer.js';
import { SMALL_BODY_BYTES } from './byte-budget.js';
import type { Socket } from './kernel-sockets.js';
import { Outflow } from './outflow.js';

/** Only for requests that have had no effect. */
export const noRoomProblem = new Problem(
  'OVERLOADED',
  'Responses that other clients have not read yet fill http-response-bytes-max; nothing was changed. Retry, or use another node.',
);

/** Reserves room for the next response on a connection. @returns Whether it may be sent now. */
export function reserveRoom(socket: Socket, bytes: number): boolean {
  return bytes <= SMALL_BODY_BYTES || Outflow.of(socket)?.tryReserve(bytes) !== false;
}

/**
 * As `joinBody`, for a read: nothing is copied while there is no room. Reads that share a read index all render before the first of them
 * is sent, so the check of the sender would come too late.
 */
export function joinIfRoom(socket: Socket, parts: readonly BodyText[]): BodyText | Postponed {
  const length = lengthOf(parts);
  return reserveRoom(socket, length) ? joinBody(parts) : new Postponed(length);
}

/** Like {@link joinIfRoom} for bytes that need not be text. */
export function copyIfRoom(socket: Socket, bytes: Uint8Array): Uint8Array | Postponed {
  return reserveRoom(socket, bytes.length) ? Buffer.from(bytes) : new Postponed(bytes.length);
}

/**
 * Runs a write once there is room for its response, which cannot be refused afterwards.
 *
 * @throws Problem OVERLOADED, before the write has begun.
 */
export async function withRoom<Result>(
  { socket, deadline }: { readonly socket: Socket; readonly deadline: Deadline },
  bytes: number,
  write: () => Promise<Result>,
): Promise<Result> {
  const outflow = Outflow.of(socket);
  // Half of the time is kept for the write, whose outcome would otherwise be unknown.
  if (!reserveRoom(socket, bytes) && (await outflow?.waitAtMost(bytes, deadline.queueMs / 2)) === false) {
    throw noRoomProblem;
  }
  try {
    return await write();
  } finally {
    outflow?.settle();
  }
}

/** Calls `send` once there is room for a file, or its client has gone: the file has to be closed in both cases. */
export function whenRoom(response: ServerResponse, bytes: number, send: () => void): void {
  const outflow = bytes > SMALL_BODY_BYTES ? Outflow.of(response.req.socket) : undefined;
  if (outflow === undefined) {
    send();
    return;
  }
  response.once('close', outflow.settle.bind(outflow));
  if (outflow.tryReserve(bytes)) {
    send();
    return;
  }
  response.once('close', send);
  outflow.wait(bytes, () => {
    response.off('close', send);
    send();
  });
}
