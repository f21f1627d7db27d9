/*
 * The life of an HTTP connection. `RestServer` creates a Connection for every socket that it accepts, and keeps it in
 * its registry until the TCP socket closes.
 *
 *   accepted ── attach ──> unused ── first request ──> serving ── last response ──> draining ──> closed
 *                                                                                   (any state can go to closed)
 *
 * - `accepted`: it counts towards the connection limit. Beyond the limit, it gets one response, which is a 503 unless
 *   the request is a health probe; far beyond, Node drops it before this point. Without TLS, it is attached at once.
 *   With TLS, `MixedPort` reads the first byte and does the handshake, each within the header timeout. Plain HTTP is
 *   then attached if `--tls-mode` is `accept`, and refused otherwise.
 * - `unused`: Node's HTTP parser reads it. It is refused if the headers of a request do not arrive in time.
 * - `serving`: one request is handled at a time. Pipelined requests wait, and pause the socket; `Pipelining` closes a
 *   connection that has too many. Between requests, the keep-alive timeout applies.
 * - `draining`: a large response with `Connection: close` is written, but not delivered yet. A short one skips this
 *   state. A response is the last if the client asks for that, if its request's body was refused, or if the node wants
 *   its clients to move, because it is leaving, shutting down, or lags too far to serve them.
 * - `closed`: its timers are stopped, and the bytes that it held are released.
 *
 * Three things can end it from several states:
 *
 * - A refusal, such as that of bytes which are not HTTP. The client gets an error response, and the socket is closed a
 *   second later. If the client could take the error for the response to an earlier request, it is closed without one.
 * - A client that does not read. Undelivered bytes count towards a budget that all connections share (ADR 26).
 *   `UnreadResponses` measures them, and the connection is reset if it stalls, or is slow while the budget is full.
 * - A shutdown. It closes the connection unless a request or a handshake is in progress. The services end their watches
 *   and lock waits, and `NodeSupervisor` closes what is left after `--shutdown-timeout-ms`.
 */
import type { Socket } from 'node:net';
import { SMALL_BODY_BYTES } from '../../shared/io/byte-budget.js';
import { KernelSocket } from './kernel-sockets.js';
import { ResponseBuffer } from './response-buffer.js';
import type { ResponseBufferOwner } from './response-buffer.js';

/**
 * Up to this many pipelined requests may always wait on a connection. Further ones count towards the request budget.
 */
export const SHORT_QUEUE_MAX = 16;

/** A paused connection is read again after this many milliseconds, to see whether its client has closed it. */
const CLOSE_CHECK_MS = 1000;

/** How often a TLS connection is checked for stuck writes once its client has stopped sending, in milliseconds. */
const STUCK_CHECK_MS = 500;

/** How long a client may keep sending after it was refused, in milliseconds. */
const LINGER_MS = 1000;

/** Finds a connection by its TCP socket, or by the TLS socket that requests carry. */
const bySocket = new WeakMap<Socket, Connection>();

/** What a connection needs from its server. */
export interface ConnectionOwner {
  readonly listening: boolean;
  readonly unreadResponses: ResponseBufferOwner;
  /** Called once, when the connection has closed. */
  unregister(connection: Connection): void;
}

/** Holds the state of one client connection, from accept to close. */
export class Connection {
  /** Pipelined requests that wait for an earlier response. */
  waitingRequests = 0;
  /**
   * Whether bytes that the client has sent may be unread because the socket is, or just was, paused for pipelining. The
   * header timeout then does not apply.
   */
  isPaused = false;
  private state: 'accepted' | 'unused' | 'serving' | 'draining' | 'closed' = 'accepted';
  /** The socket that carries HTTP: the TLS socket after a handshake, and otherwise the TCP socket. */
  private socket: Socket;
  private readonly kernel: KernelSocket;
  private buffer: ResponseBuffer | undefined;
  /** The keep-alive timeout, as Node sets it after each response. Node sets 0 when the next request arrives. */
  private idleTimeoutMs = 0;
  /** When a sweep first saw this number of bytes read; null until the first sweep after a response. */
  private idleSince: { readonly atMs: number; readonly bytesRead: number } | null = null;
  private closeCheck: NodeJS.Timeout | undefined;
  private stuckCheck: NodeJS.Timeout | undefined;
  private linger: NodeJS.Timeout | undefined;

  /** @param isBeyondLimit - Whether the server was at its connection limit already, so that only probes are served. */
  constructor(
    tcp: Socket,
    private readonly owner: ConnectionOwner,
    readonly isBeyondLimit: boolean,
  ) {
    this.socket = tcp;
    this.kernel = new KernelSocket(tcp);
    bySocket.set(tcp, this);
    // Never removed: an error without a listener would end the process. Node destroys the socket before it reports one.
    tcp.on('error', () => undefined);
    tcp.once('close', () => {
      this.release();
    });
  }

  /** Undefined for a request that came through Fastify's `inject()`, which has no connection. */
  static of(socket: Socket): Connection | undefined {
    return bySocket.get(socket);
  }

  /**
   * Undefined before `attach`, after a close, and for the test server's in-memory connections, which have no kernel
   * buffer.
   */
  get responseBuffer(): ResponseBuffer | undefined {
    return this.buffer?.isOpen === true ? this.buffer : undefined;
  }

  /** Call it when Node's parser gets the socket. @param socket - The TCP socket, or the TLS socket above it. */
  attach(socket: Socket): void {
    this.state = 'unused';
    if (socket !== this.socket) {
      this.socket = socket;
      bySocket.set(socket, this);
      this.deferEnd();
      socket.once('end', () => {
        this.closeIfStuck();
      });
    }
    // A request can start after its connection has closed, and a closed socket knows its peer only if it was asked
    // before.
    // oxlint-disable-next-line no-unused-expressions
    socket.remoteAddress;
    this.replaceIdleTimer();
    if (this.kernel.isOpen) {
      this.buffer = new ResponseBuffer(socket, this.kernel, this.owner.unreadResponses);
      this.drainBeforeClose(this.buffer);
    }
  }

  /** Call it when the headers of a request have arrived. */
  recordRequest(): void {
    if (this.state === 'unused') {
      this.state = 'serving';
    }
  }

  /**
   * Pauses the socket when a request joins the queue, which bounds their memory, and resumes it when none is left.
   *
   * Only a read reveals that a client has closed a connection whose response is a watch or a long wait. So a short
   * queue is read again after a while. A further request pauses it again, and so does a body that fills its buffer.
   */
  setWaitingRequests(count: number): void {
    const hasGrown = count > this.waitingRequests;
    this.waitingRequests = count;
    clearTimeout(this.closeCheck);
    if (hasGrown) {
      this.pause();
    }
    if (count === 0) {
      this.resume();
      // It counts as paused until the event loop has polled it once more, which has happened after two turns.
      setImmediate(() => setImmediate(() => (this.isPaused &&= this.waitingRequests > 0)));
    } else if (count < SHORT_QUEUE_MAX) {
      this.closeCheck = setTimeout(this.resume.bind(this), CLOSE_CHECK_MS).unref();
    }
  }

  /** Sends a complete HTTP response past Node's parser, and closes the connection. */
  refuse(response: string): void {
    this.socket.end(response);
    // If more bytes arrived after a close, the connection would be reset, and the client might lose the response.
    this.linger = setTimeout(() => this.socket.destroy(), LINGER_MS).unref();
  }

  /** Called by each sweep of the server. Closes the connection after the keep-alive timeout, up to two sweeps late. */
  expireIfIdle(nowMs: number): void {
    if (this.idleTimeoutMs === 0) {
      return;
    }
    const { bytesRead } = this.socket;
    if (this.idleSince?.bytesRead !== bytesRead) {
      this.idleSince = { atMs: nowMs, bytesRead };
    } else if (nowMs - this.idleSince.atMs >= this.idleTimeoutMs) {
      this.socket.destroy();
    }
  }

  /** Called after each measurement of its response buffer. */
  closeIfDrained(): void {
    if (this.state === 'draining' && (this.buffer?.heldBytes ?? 0) <= SMALL_BODY_BYTES) {
      this.socket.destroySoon();
    }
  }

  /**
   * Called at a shutdown. Node closes only connections between two requests, and would wait for those that browsers and
   * load balancers open in advance. A handshake in progress may finish.
   */
  closeIfIdle(): void {
    const { state, socket } = this;
    if (state === 'unused' || state === 'draining' || (state === 'accepted' && socket.bytesRead === 0)) {
      socket.destroy();
    }
  }

  destroy(): void {
    this.socket.destroy();
  }

  private release(): void {
    this.state = 'closed';
    this.owner.unregister(this);
    this.buffer?.close();
    [this.closeCheck, this.stuckCheck, this.linger].forEach(clearTimeout);
  }

  private pause(): void {
    this.isPaused = true;
    if (this.socket.listenerCount('resume', stopReading) === 0) {
      // Node resumes reading whenever a body is consumed, even if it has arrived already.
      this.socket.on('resume', stopReading);
      stopReading.call(this.socket);
    }
  }

  private resume(): void {
    this.socket.off('resume', stopReading).resume();
  }

  /**
   * Node would create a timer after every response and cancel it at the next request. {@link expireIfIdle} is cheaper.
   */
  private replaceIdleTimer(): void {
    this.socket.setTimeout = (timeoutMs: number): Socket => {
      this.idleTimeoutMs = timeoutMs;
      this.idleSince = null;
      return this.socket;
    };
  }

  /**
   * Node calls `destroySoon` after a response with `Connection: close`. The kernel's queue of a closed socket can be
   * neither measured nor dropped, so the socket stays open until its client has read most of it.
   */
  private drainBeforeClose(buffer: ResponseBuffer): void {
    const { socket } = this;
    const destroySoon = socket.destroySoon.bind(socket);
    socket.destroySoon = (): void => {
      buffer.countWritten();
      if (buffer.heldBytes > SMALL_BODY_BYTES && this.owner.listening) {
        this.state = 'draining';
        socket.end();
      } else {
        destroySoon();
      }
    };
  }

  /**
   * Node stops writing to a connection once its client has stopped sending. TLS reports that in the same turn of the
   * event loop as the last request, which may still wait in `inBatches`. This makes it a turn later, as with TCP.
   */
  private deferEnd(): void {
    const { socket } = this;
    const push = socket.push.bind(socket);
    socket.push = (chunk: unknown, encoding): boolean => {
      if (chunk !== null) {
        return push(chunk, encoding);
      }
      setImmediate(() => {
        push(null);
        // A paused stream ends only when it is read.
        socket.read(0);
      });
      return false;
    };
  }

  /**
   * If a write of TLS itself fails, such as that of the session tickets after a reset, Node 24 reports no error and
   * never completes another write. The connection only ends, and would wait for its response forever. One whose client
   * still reads stays open.
   */
  private closeIfStuck(acceptedBefore = -1): void {
    this.stuckCheck = setTimeout(() => {
      const { acceptedBytes, isWriteBlocked } = this.kernel;
      if (acceptedBytes === acceptedBefore && !isWriteBlocked) {
        this.socket.destroy();
      } else {
        this.closeIfStuck(acceptedBytes);
      }
    }, STUCK_CHECK_MS).unref();
  }
}

/**
 * A stream that is paused already emits no `pause`, but Node may have started to read again, and stops only on that
 * event.
 */
function stopReading(this: Socket): void {
  this.pause().emit('pause');
}
