import type { ClientRequest, IncomingMessage } from 'node:http';
import { Readable } from 'node:stream';
import type { Duplex } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { nameResolver } from '../../../../src/shared/io/name-resolver.js';
import { Prefetcher } from '../../../../src/shared/io/prefetcher.js';
import { onAbort } from '../lifetime/signals.js';
import { Connections } from './connections.js';
import type { OpenedRequest } from './connections.js';
import { resetConnection } from './resettable-agents.js';
import { ResponseTimer } from './response-timer.js';
import { linesOf, NotSentError } from './transport.js';
import type { HttpAnswer, ScopedRequest, ScopedTransport, TlsOptions } from './transport.js';

interface ConnectionOptions {
  /** Opens a connection in another way than by a port. */
  readonly connect?: () => Duplex;
  /** Of all endpoints. They are looked up ahead of need, because a node and DNS can fail together. */
  readonly hostNames?: readonly string[];
}

/** HTTP by Node's own client: `fetch` takes no authority, and refuses some ports. */
export class NodeTransport implements ScopedTransport {
  private readonly endpoints = new Map<URL, Connections>();
  /** For each request whose response has not begun, the function that abandons it. */
  private readonly pending = new Set<(error: Error) => void>();
  private readonly prefetcher: Prefetcher;

  constructor(
    private tls: TlsOptions = {},
    private readonly options: ConnectionOptions = {},
  ) {
    this.prefetcher = new Prefetcher(nameResolver, options.hostNames ?? [], () => this.pending.size === 0);
  }

  send(sent: ScopedRequest): Promise<HttpAnswer> {
    const { base, body, signal } = sent;
    const whole = typeof body === 'string' ? body : body?.whole;
    return new Promise((resolve, reject) => {
      const { request, dialing, connections } = this.open(sent, whole);
      request.on('response', (response) => {
        this.pending.delete(abandon);
        timer.recordData();
        connections.recordResponse(request, response);
        // A program that takes a lock, lease or watch is no short one.
        const isLasting = sent.purpose !== undefined || sent.wholeMs === null;
        if (isLasting || !request.reusedSocket) {
          this.prefetcher.start(isLasting ? 'now' : nameResolver.isHealthy(base.hostname) ? 'whenIdle' : 'later');
        }
        resolve(new NodeAnswer(response, timer));
      });
      const fail = (error: Error): void => {
        timer.stop();
        if (signal?.aborted !== true || error.name === 'TimeoutError') {
          connections.recordFailure(request, error);
        }
        // A timeout may have been spent on the lookup, and a refusal may come from an outdated address.
        const dnsProblem = nameResolver.problemOf(base.hostname);
        reject(isConnected || error instanceof NotSentError ? error : new NotSentError(error, false, dnsProblem));
      };
      const abandon = (error: Error): void => {
        if (this.pending.delete(abandon) && isConnected && resetConnection(request.socket)) {
          // The request will report only that its socket has closed.
          request.off('error', fail).on('error', () => undefined);
          fail(error);
        } else {
          request.destroy(error);
          if (dialing?.connecting === true) {
            dialing.destroy(error);
          }
        }
      };
      this.pending.add(abandon);
      const timer = new ResponseTimer(sent, abandon);
      let isConnected = request.reusedSocket;
      if (!isConnected) {
        this.dropOneIdleBeside(base);
        onConnected(request, () => {
          // A process that was frozen while it connected must not send a request whose time is over.
          isConnected = timer.check();
        });
      }
      request.on('error', fail);
      const unsubscribe = onAbort(signal, () => {
        abandon(signal?.reason instanceof Error ? signal.reason : new Error('the request was aborted'));
      });
      // The timer of a response that nobody reads would keep the process alive.
      request.on('close', () => {
        this.pending.delete(abandon);
        timer.stop();
        unsubscribe();
      });
      if (body === null || whole !== undefined) {
        request.end(whole);
      } else {
        // An error has ended the request, which says so.
        pipeline(Readable.from(body), request).catch(() => undefined);
      }
    });
  }

  closeIdle(base: URL): void {
    this.endpoints.get(base)?.closeIdle();
  }

  replaceTls(tls: TlsOptions): void {
    this.tls = tls;
    for (const connections of this.endpoints.values()) {
      connections.retire();
    }
    this.endpoints.clear();
  }

  close(): void {
    this.prefetcher.stop();
    for (const abandon of this.pending) {
      // What Node reports for a connection that closes before the response.
      abandon(Object.assign(new Error('socket hang up'), { code: 'ECONNRESET' }));
    }
    for (const connections of this.endpoints.values()) {
      connections.close();
    }
  }

  /** @throws NotSentError if a header or a TLS option is invalid. */
  private open(sent: ScopedRequest, whole: string | Uint8Array | undefined): OpenedRequest {
    try {
      let connections = this.endpoints.get(sent.base);
      if (connections === undefined) {
        connections = new Connections(sent.base, this.tls, this.options.connect);
        this.endpoints.set(sent.base, connections);
      }
      return connections.open(sent, whole);
    } catch (error) {
      throw new NotSentError(error, true);
    }
  }

  /** A new connection replaces one to a node that the client has left, so their total stays near the size of the pool. */
  private dropOneIdleBeside(base: URL): void {
    const others = [...this.endpoints].filter(([other]) => other !== base);
    others.flatMap(([, { surplus }]) => surplus)[0]?.destroy();
  }
}

/** Calls `listener` before the first byte can leave. With TLS, that is after the node's certificate was verified. */
function onConnected(request: ClientRequest, listener: () => void): void {
  request.once('socket', (socket) => {
    if (socket.connecting || request.protocol === 'https:') {
      socket.prependOnceListener(request.protocol === 'https:' ? 'secureConnect' : 'connect', listener);
    } else if (!socket.destroyed) {
      listener();
    }
  });
}

class NodeAnswer implements HttpAnswer {
  received: Buffer | undefined;

  constructor(
    private readonly response: IncomingMessage,
    private readonly timer: ResponseTimer,
  ) {}

  get status(): number {
    return this.response.statusCode ?? 0;
  }

  header(name: string): string | null {
    const value = this.response.headers[name];
    return typeof value === 'string' ? value : null;
  }

  /** By events, and decoded once: an iterator would take longer than the rest of a request. */
  text(): Promise<string> {
    const { response, timer } = this;
    return new Promise((resolve, reject) => {
      if (response.destroyed) {
        // No further event will come.
        reject(response.errored ?? new Error('the response has already ended'));
        return;
      }
      const pieces: Buffer[] = [];
      response.on('data', (piece: Buffer) => {
        pieces.push(piece);
        timer.recordData();
      });
      response.on('end', () => {
        timer.stop();
        this.received = (pieces.length === 1 ? pieces[0] : undefined) ?? Buffer.concat(pieces);
        resolve(this.received.toString());
      });
      response.on('error', (error) => {
        timer.stop();
        reject(error);
      });
    });
  }

  bytes(): AsyncIterable<Uint8Array> {
    return this.response.on('readable', () => {
      this.timer.recordData();
    }) as AsyncIterable<Uint8Array>;
  }

  lines(onData?: () => void): AsyncIterable<string> {
    this.response.setEncoding('utf8');
    return linesOf(this.response as AsyncIterable<string>, onData);
  }
}
