import { Server } from 'node:http';
import type { IncomingMessage, RequestListener, ServerOptions, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { Logger } from '@nestjs/common';
import type { Settings } from '../../platform/config/table/settings.js';
import { assert } from '../../shared/lib/assert.js';
import { ThrottledLogger } from '../../shared/lib/throttled-logger.js';
import type { Metrics } from '../../platform/metrics/metrics.js';
import { Problem } from '../../services/context/problem.js';
import { MixedPort } from '../../platform/tls/mixed-port.js';
import type { RenewedCertificates } from '../../platform/tls/renewed-certificates.js';
import { ByteBudget } from '../../shared/io/byte-budget.js';
import { Connection } from '../connections/connection.js';
import type { ConnectionOwner } from '../connections/connection.js';
import { newRequestId } from '../requests/api-request.js';
import { endCorked } from '../responses/end-response.js';
import { inBatches } from './batching.js';
import { mayRespond, problemOf, rawResponse } from './client-errors.js';
import type { ParserError } from './client-errors.js';
import { ConnectionLimit } from './connection-limit.js';
import { Pipelining } from './pipelining.js';
import { UnreadResponses } from './unread-responses.js';

/** Bytes of request line and headers: a key of 1,024 bytes, percent-encoded, takes 3 KiB. */
const HEADER_BYTES_MAX = 16 * 1024;

/** The longest interval between two checks of all connections for their timeouts, in milliseconds. */
const SWEEP_INTERVAL_MS_MAX = 1000;

const httpsRequired = new Problem('BAD_REQUEST', 'This port requires HTTPS. Use https:// instead of http://.');

/**
 * The HTTP port, with or without TLS. It owns every connection; `connections/connection.ts` describes the life of one.
 *
 * Anyone may hand it a socket by emitting `connection`, as the test server and a second listening address do.
 */
export class RestServer extends Server implements ConnectionOwner {
  /** Bytes in flight, by direction. */
  readonly budgets: Readonly<Record<'request' | 'response', ByteBudget>>;
  readonly limit: ConnectionLimit;
  readonly unreadResponses: UnreadResponses;
  /** Called for each refusal that is sent on the bare socket, where Fastify's hooks cannot see it. */
  onRefused: ((socket: Socket, problem: Problem, requestId: string) => void) | null = null;
  private readonly registry = new Set<Connection>();
  private readonly log = new ThrottledLogger(new Logger('Http'), performance);
  private readonly pipelining: Pipelining;
  /** Null: the port has no TLS. */
  private readonly securePort: MixedPort | null;
  /** Node's own listener for `connection`, which gives a socket to the HTTP parser. */
  private readonly startParser: (socket: Socket) => void;

  /** @param router - Gets each request when it is its turn. */
  constructor(
    router: RequestListener,
    private readonly settings: Settings,
    certificates: RenewedCertificates | null,
  ) {
    super(serverOptions(settings));
    this.budgets = {
      request: new ByteBudget(settings.httpRequestBytesMax),
      response: new ByteBudget(settings.httpResponseBytesMax),
    };
    this.limit = new ConnectionLimit(settings.httpConnectionsMax);
    this.maxConnections = this.limit.socketsMax;
    this.unreadResponses = new UnreadResponses(this.registry, this.budgets.response, 2 * settings.httpRequestTimeoutMs);
    this.pipelining = new Pipelining(inBatches(router), this.budgets.request);
    this.securePort = certificates && this.createSecurePort(certificates);

    [this.startParser] = this.listeners('connection') as [(socket: Socket) => void];
    this.off('connection', this.startParser).on('connection', this.accept.bind(this));
    this.on('request', this.receive.bind(this));
    this.on('clientError', this.handleClientError.bind(this));
    // `Expect` is checked later, once the route is known.
    for (const event of ['checkContinue', 'checkExpectation']) {
      this.on(event, (request: IncomingMessage, response: ServerResponse) => this.emit('request', request, response));
    }
    this.on('listening', this.startSweeps.bind(this));
  }

  /** The server is created before Nest can inject anything, so it gets the metrics afterwards. */
  reportTo(metrics: Metrics): void {
    this.limit.onRefused = (): void => {
      metrics.httpConnectionsRefused.inc();
    };
    // Beyond `maxConnections`, Node closes a socket without a response.
    this.on('drop', this.limit.onRefused);
    metrics.onScrape(() => {
      metrics.httpConnections.set(this.registry.size);
    });
    for (const [direction, budget] of Object.entries(this.budgets)) {
      metrics.httpSlowClients.inc({ direction }, 0);
      metrics.onScrape(() => {
        metrics.httpBytesInFlight.set({ direction }, budget.usedBytes);
      });
      budget.onCutOff = (): void => {
        metrics.httpSlowClients.inc({ direction });
        const line = `closed the connection of a client that was too slow with a ${direction}; if clients have slow links, raise http-${direction}-bytes-max`;
        this.log.sometimes('warn', direction, line);
      };
    }
  }

  /** Node calls this when the server closes. */
  override closeIdleConnections(): void {
    super.closeIdleConnections();
    for (const connection of this.registry) {
      connection.closeIfIdle();
    }
  }

  /** Node's own method would miss the sockets that its parser does not have, such as those in a TLS handshake. */
  override closeAllConnections(): void {
    for (const connection of this.registry) {
      connection.destroy();
    }
  }

  unregister(connection: Connection): void {
    this.registry.delete(connection);
    this.pipelining.dropWaiting(connection);
  }

  private accept(tcp: Socket): void {
    this.registry.add(new Connection(tcp, this, !this.limit.admits(this.registry.size + 1)));
    if (this.securePort === null) {
      this.attach(tcp, tcp);
    } else {
      this.securePort.take(tcp);
    }
  }

  private attach(socket: Socket, tcp: Socket): void {
    connectionOf(tcp).attach(socket);
    this.startParser(socket);
  }

  /**
   * Responds to bytes that Node's parser rejects, and closes the connection. The end of the request is unknown, so
   * nothing after it may be read as a request.
   */
  private handleClientError(error: ParserError, socket: Socket): void {
    if (error.code === 'ERR_HTTP_REQUEST_TIMEOUT' && connectionOf(socket).isPaused) {
      // The rest of the headers may have arrived: this server does not read them yet.
      return;
    }
    if (socket.writableEnded) {
      // More of the same bytes: the response was sent already.
      return;
    }
    if (error.code === 'ECONNRESET' || !socket.writable || !mayRespond(socket)) {
      endCorked();
      socket.destroy();
      return;
    }
    this.refuse(socket, problemOf(error));
  }

  private refuse(socket: Socket, problem: Problem): void {
    const requestId = newRequestId();
    this.onRefused?.(socket, problem, requestId);
    connectionOf(socket).refuse(rawResponse(problem, requestId));
  }

  private receive(request: IncomingMessage, response: ServerResponse): void {
    const connection = connectionOf(request.socket);
    connection.recordRequest();
    this.pipelining.handle(connection, request, response);
  }

  private startSweeps(): void {
    const intervalMs = Math.min(SWEEP_INTERVAL_MS_MAX, this.keepAliveTimeout / 4, this.unreadResponses.stallMs / 4);
    const sweeps = setInterval(() => {
      const nowMs = performance.now();
      for (const connection of this.registry) {
        connection.expireIfIdle(nowMs);
      }
      this.unreadResponses.sweep(nowMs);
    }, intervalMs).unref();
    this.once('close', () => {
      clearInterval(sweeps);
    });
  }

  private createSecurePort(certificates: RenewedCertificates): MixedPort {
    return new MixedPort({
      certificates,
      // A hook checks the client's certificate for each request, so that the client gets a response that says what is
      // wrong.
      tls: { minVersion: 'TLSv1.2', requestCert: certificates.current.ca !== null, rejectUnauthorized: false },
      handshakeTimeoutMs: this.settings.httpHeaderTimeoutMs,
      onSecure: this.attach.bind(this),
      onPlain: (tcp) => {
        if (this.settings.tlsMode === 'accept') {
          this.attach(tcp, tcp);
        } else {
          this.refuse(tcp, httpsRequired);
        }
      },
      onFailure: (reason, from) => {
        this.log.sometimes('warn', reason, `TLS handshake with a client at ${from} failed: ${reason}`);
      },
    });
  }
}

function serverOptions({ httpHeaderTimeoutMs, httpRequestTimeoutMs, httpKeepAliveMs }: Settings): ServerOptions {
  return {
    maxHeaderSize: HEADER_BYTES_MAX,
    headersTimeout: Math.min(httpHeaderTimeoutMs, httpRequestTimeoutMs),
    // Node's timeout would also end the upload of a restore. hooks/body-limits.ts times the other bodies.
    requestTimeout: 0,
    keepAliveTimeout: httpKeepAliveMs,
    connectionsCheckingInterval: Math.min(SWEEP_INTERVAL_MS_MAX, Math.ceil(httpHeaderTimeoutMs / 2)),
    noDelay: true,
  };
}

function connectionOf(socket: Socket): Connection {
  const connection = Connection.of(socket);
  assert(connection !== undefined, 'every socket of the server was accepted by it');
  return connection;
}
