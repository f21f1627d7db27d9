import type { IncomingMessage, ServerResponse } from 'node:http';
import type { ByteBudget } from '../connections/byte-budget.js';
import { ResponseBuffer } from '../connections/response-buffer.js';
import { closeUnparsed } from '../connections/node-internals.js';

/** What a server of Node calls for each request. */
export type RequestHandler = (request: IncomingMessage, response: ServerResponse) => void;

type Socket = IncomingMessage['socket'];

/** Memory of a parsed request that waits, in bytes. One read from a connection can bring two thousand. */
const WAITING_REQUEST_BYTES = 2048;

/** So many requests may always wait on a connection. */
const WAITING_REQUESTS_MIN = 16;

/** After a request has waited this long, its connection is read once more, in milliseconds. */
const CLOSE_CHECK_MS = 1000;

/** By connection: how many requests wait for their turn. */
const waitingCounts = new WeakMap<Socket, number>();

/** Whether nothing is read from the connection because a request on it waits for the one before. */
export function isHeldBack(socket: Socket): boolean {
  return waitingCounts.has(socket);
}

/**
 * Handles a request only after the one before it on its connection was answered.
 *
 * Node starts each request as soon as its headers have arrived. With pipelining, a write without a body would then overtake one whose body
 * is still arriving (RFC 9112 §9.3.2). While a request waits its connection is paused, which limits the memory for it.
 *
 * @param budget - Waiting requests may take half of it. Beyond that a connection with many of them is closed.
 * @returns A handler for a server.
 */
export function inTurn(proceed: RequestHandler, budget: ByteBudget): RequestHandler {
  const waiting = new PipelinedRequests(budget);
  return (request, response) => {
    if (!request.socket.writable) {
      // No response could be sent.
      closeUnparsed(request.socket);
    } else if (response.socket !== null) {
      // A response has no socket while others are before it.
      proceed(request, response);
    } else if (waiting.add(request.socket)) {
      response.once('socket', (socket: Socket) => {
        // In the next turn of the event loop, which a long pipeline would otherwise keep to itself.
        setImmediate(() => {
          waiting.remove(socket, 1);
          proceedIfRead(proceed, request, response);
        });
      });
    }
  };
}

/** A client that pipelines need not have read the earlier responses. */
function proceedIfRead(proceed: RequestHandler, request: IncomingMessage, response: ServerResponse): void {
  const buffer = ResponseBuffer.of(request.socket);
  buffer?.countWritten();
  if (buffer?.mustPause === true) {
    buffer.wait(0, () => {
      proceed(request, response);
    });
  } else {
    proceed(request, response);
  }
}

class PipelinedRequests {
  private bytes = 0;
  private readonly closeChecks = new WeakMap<Socket, NodeJS.Timeout>();

  constructor(private readonly budget: ByteBudget) {}

  /** @returns False if the connection was closed instead. */
  add(socket: Socket): boolean {
    const count = waitingCounts.get(socket) ?? 0;
    if (count >= WAITING_REQUESTS_MIN && this.bytes >= this.budget.limitBytes / 2) {
      // An error response would be taken for the response to an earlier request, which may be a write.
      closeUnparsed(socket);
      this.budget.onCutOff();
      return false;
    }
    if (!this.closeChecks.has(socket)) {
      this.closeChecks.set(socket, setTimeout(readForClose, CLOSE_CHECK_MS, socket).unref());
      socket.once('close', () => {
        clearTimeout(this.closeChecks.get(socket));
        this.closeChecks.delete(socket);
        this.remove(socket, Infinity);
      });
    }
    if (socket.listenerCount('resume', stopReading) === 0) {
      // Node resumes reading whenever a body is consumed, even if it has arrived already.
      socket.on('resume', stopReading);
      stopReading.call(socket);
    }
    this.setCount(socket, count + 1);
    return true;
  }

  remove(socket: Socket, requests: number): void {
    const count = Math.max(0, (waitingCounts.get(socket) ?? 0) - requests);
    this.setCount(socket, count);
    if (count === 0) {
      socket.off('resume', stopReading).resume();
      // It counts as held back until the event loop has read from it once more.
      setImmediate(() => setImmediate(forgetIfFree, socket));
    }
  }

  private setCount(socket: Socket, count: number): void {
    const added = chargeOf(count) - chargeOf(waitingCounts.get(socket) ?? 0);
    waitingCounts.set(socket, count);
    if (count < WAITING_REQUESTS_MIN) {
      this.closeChecks.get(socket)?.refresh();
    }
    this.bytes += added;
    this.budget.add(added);
  }
}

/**
 * Only a read reveals that the client has closed a connection whose response is a watch or a long wait. A further request stops the
 * reading again, and so does a body that fills its buffer.
 */
function readForClose(socket: Socket): void {
  const count = waitingCounts.get(socket) ?? 0;
  if (count > 0 && count < WAITING_REQUESTS_MIN) {
    socket.off('resume', stopReading).resume();
  }
}

function forgetIfFree(socket: Socket): void {
  if (waitingCounts.get(socket) === 0) {
    waitingCounts.delete(socket);
  }
}

function chargeOf(requests: number): number {
  return Math.max(0, requests - WAITING_REQUESTS_MIN) * WAITING_REQUEST_BYTES;
}

/** A stream that is paused already emits no `pause`, but Node may have started to read again. */
function stopReading(this: Socket): void {
  this.pause().emit('pause');
}
