import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import type { ByteBudget } from '../../shared/io/byte-budget.js';
import { closeUnparsed } from '../../shared/io/close-unparsed.js';
import { SHORT_QUEUE_MAX } from '../connections/connection.js';
import type { Connection } from '../connections/connection.js';

/**
 * The memory of a parsed request that waits, in bytes. One read from a connection can contain two thousand requests.
 */
const WAITING_REQUEST_BYTES = 2048;

/**
 * Starts a pipelined request only after the previous one on its connection has its response.
 *
 * Node starts each request as soon as its headers have arrived. A write without a body would then overtake one whose
 * body is still arriving (RFC 9112 §9.3.2).
 */
export class Pipelining {
  /** What the waiting requests of all connections are charged. */
  private waitingBytes = 0;

  /** @param budget - Waiting requests may take half of it. Beyond that, a connection with many of them is closed. */
  constructor(
    private readonly proceed: RequestListener,
    private readonly budget: ByteBudget,
  ) {}

  handle(connection: Connection, request: IncomingMessage, response: ServerResponse): void {
    if (!request.socket.writable) {
      // No response could be sent.
      closeUnparsed(request.socket);
    } else if (response.socket !== null) {
      // Node gives a response the socket once all earlier ones have ended.
      this.proceed(request, response);
    } else if (connection.waitingRequests >= SHORT_QUEUE_MAX && this.waitingBytes >= this.budget.limitBytes / 2) {
      // An error response would be taken for the response to an earlier request, which may be a write.
      closeUnparsed(request.socket);
      this.budget.onCutOff();
    } else {
      this.enqueue(connection, request, response);
    }
  }

  /** Releases the budget of a connection that has closed. */
  dropWaiting(connection: Connection): void {
    if (connection.waitingRequests > 0) {
      this.setWaiting(connection, 0);
    }
  }

  private enqueue(connection: Connection, request: IncomingMessage, response: ServerResponse): void {
    this.setWaiting(connection, connection.waitingRequests + 1);
    response.once('socket', () => {
      // In the next turn of the event loop, which a long pipeline would otherwise block.
      setImmediate(() => {
        this.setWaiting(connection, Math.max(0, connection.waitingRequests - 1));
        this.proceedOnceRead(connection, request, response);
      });
    });
  }

  /** A client that pipelines need not have read the earlier responses, so small ones can add up. */
  private proceedOnceRead({ responseBuffer }: Connection, request: IncomingMessage, response: ServerResponse): void {
    responseBuffer?.countWritten();
    if (responseBuffer?.mustPause === true) {
      responseBuffer.wait(0, () => {
        this.proceed(request, response);
      });
    } else {
      this.proceed(request, response);
    }
  }

  private setWaiting(connection: Connection, count: number): void {
    const addedBytes = chargeOf(count) - chargeOf(connection.waitingRequests);
    connection.setWaitingRequests(count);
    this.waitingBytes += addedBytes;
    this.budget.add(addedBytes);
  }
}

function chargeOf(requests: number): number {
  return Math.max(0, requests - SHORT_QUEUE_MAX) * WAITING_REQUEST_BYTES;
}
