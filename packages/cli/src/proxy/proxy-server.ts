import { once } from 'node:events';
import { createServer, STATUS_CODES } from 'node:http';
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { closeUnparsed } from '../../../../src/shared/io/close-unparsed.js';
import { framingFaultOf } from '../../../../src/shared/protocol/framing.js';
import type { ForwardedResponse } from '../../../client/src/forwarding/exchange.js';
import type { Forwarder } from '../../../client/src/forwarding/forwarder.js';
import { Scope } from '../../../client/src/lifetime/scope.js';
import { maintainsLease } from '../../../client/src/requests/routes.js';
import { systemRuntime } from '../../../client/src/runtime.js';
import { Bodies } from './bodies.js';
import type { BodyLimits } from './bodies.js';
import type { Caller } from './caller.js';
import { admit } from './guard.js';
import { allowHalfClose, closeIfGone } from './half-close.js';
import { listen } from './listen-address.js';
import type { ListenAddress } from './listen-address.js';
import { Refusal, withProxyRemedy } from './refusal.js';

export interface ProxyLimits extends BodyLimits {
  /** Twice as many connections may be open, so that further requests still get a response. */
  readonly requestsMax: number;
}

/** A body has room for the largest value that a node can be set to accept. The rest is as at a node by default. */
export const proxyLimits: ProxyLimits = {
  bodyBytesMax: 32 * 1024 * 1024,
  heldBytesMax: 64 * 1024 * 1024,
  stallMsMax: 60_000,
  requestsMax: 4096,
};

const timeouts = {
  headersTimeout: 10_000,
  requestTimeout: 30_000,
  keepAliveTimeout: 75_000,
  connectionsCheckingInterval: 1000,
};

/** A shutdown waits for the time limit of a request, and this much longer. */
const shutdownMarginMs = 2000;

/** Shared, because a stack trace for each request would be costly. */
const responseClosed = new Error('the response is closed');

const alive: ForwardedResponse = {
  status: 200,
  headers: { 'content-type': 'application/json; charset=utf-8', 'cache-control': 'no-store' },
  body: Buffer.from('{"status":"alive"}\n'),
};

/** The HTTP server of `raftctl proxy`. It checks and limits requests, and leaves their meaning to the `Forwarder`. */
export class ProxyServer {
  private readonly server: Server = createServer(timeouts);
  private readonly bodies: Bodies;
  /** For each connection, the response whose turn it is or was last. */
  private readonly current = new WeakMap<Duplex, ServerResponse>();
  private openRequests = 0;
  private isStopping = false;

  constructor(
    private readonly forwarder: Forwarder,
    private readonly limits = proxyLimits,
  ) {
    this.bodies = new Bodies(limits);
    this.server.maxConnections = 2 * limits.requestsMax;
    allowHalfClose(this.server);
    const serve = (request: IncomingMessage, response: ServerResponse): void => void this.serve(request, response);
    this.server.on('request', serve).on('checkExpectation', serve).on('clientError', this.refuseMalformed.bind(this));
  }

  /** @throws CommandFailure. */
  listen(address: ListenAddress): Promise<void> {
    return listen(this.server, address);
  }

  /** Ends watches and waits, and resolves when the other requests have their responses. */
  async stop(): Promise<void> {
    const { server, forwarder } = this;
    this.isStopping = true;
    const closed = once(server.close(), 'close');
    forwarder.endWaits();
    const timer = setTimeout(server.closeAllConnections.bind(server), forwarder.timeoutMs + shutdownMarginMs);
    this.closeIfDone();
    await closed;
    clearTimeout(timer);
  }

  private closeIfDone(): void {
    if (this.isStopping && this.openRequests === 0) {
      this.server.closeAllConnections();
    }
  }

  private async serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    if (response.socket === null && this.openRequests >= this.limits.requestsMax) {
      // A refusal would have to wait for the responses before it.
      closeUnparsed(request.socket);
      return;
    }
    const caller = { request, response, scope: new Scope(systemRuntime) };
    response.on('close', caller.scope.end.bind(caller.scope, responseClosed));
    this.openRequests += 1;
    try {
      if (response.socket === null) {
        await this.waitForTurn(caller);
      }
      this.current.set(request.socket, response);
      const result = await this.respondTo(caller).catch((error: unknown) =>
        Refusal.of(error).response(request.headers['x-request-id']),
      );
      response.shouldKeepAlive &&= !this.isStopping;
      await this.bodies.write(caller, result);
    } catch {
      // The caller has gone, or must not take a part of the response for all of it.
      request.socket.destroy();
    } finally {
      this.openRequests -= 1;
      this.closeIfDone();
    }
  }

  /** Pipelined requests take effect in their order, as at a node. @throws If the connection has closed. */
  private async waitForTurn({ request, response }: Caller): Promise<void> {
    // A response that never gets the socket is never closed either.
    await new Promise((resolve, reject) => {
      response.once('socket', resolve);
      request.once('close', reject);
    });
  }

  private requireRoom(): void {
    const { requestsMax } = this.limits;
    if (this.openRequests > requestsMax) {
      const detail = `The proxy has ${requestsMax} open requests, watches included; nothing was changed. Retry.`;
      throw new Refusal('OVERLOADED', detail, { connection: 'close' });
    }
  }

  private async respondTo(caller: Caller): Promise<ForwardedResponse> {
    const { request, scope: signal } = caller;
    const { url: target = '', headers } = request;
    const { route, method, path } = admit(request);
    const fault = framingFaultOf(headers);
    if (fault !== null) {
      throw new Refusal(fault.code, fault.detail);
    }
    if (path === '/livez') {
      return alive;
    }
    // No lock is lost to an overload.
    if (!maintainsLease(route)) {
      this.requireRoom();
    }
    closeIfGone(caller, route.proxyKind === 'lock' || route.proxyKind === 'watch');
    const body = await this.bodies.read(caller);
    const collect = this.bodies.collect.bind(this.bodies, caller);
    return this.forwarder.forward({ route, method, target, headers, body, signal, collect }).then(withProxyRemedy);
  }

  /** Stays silent if the caller would take the error for the response to an earlier request, which may take effect. */
  private refuseMalformed({ code }: NodeJS.ErrnoException, socket: Duplex): void {
    const open = this.current.get(socket);
    if (socket.writable && (open === undefined || open.writableFinished || !(open.headersSent || open.req.complete))) {
      const { status, headers, body } = malformedRefusal(code).response();
      const lines = Object.entries({ ...headers, 'content-length': body.length, connection: 'close' }).map((header) =>
        header.join(': '),
      );
      socket.write([`HTTP/1.1 ${status} ${STATUS_CODES[status] ?? ''}`, ...lines, '', body.toString()].join('\r\n'));
    }
    socket.destroy();
  }
}

function malformedRefusal(code: string | undefined): Refusal {
  switch (code) {
    case 'ERR_HTTP_REQUEST_TIMEOUT':
      return new Refusal('REQUEST_TIMEOUT', 'Send the whole request faster.');
    case 'HPE_INVALID_EOF_STATE':
      return new Refusal('BAD_REQUEST', 'The connection ended before the request was complete. Nothing was changed.');
    case 'HPE_HEADER_OVERFLOW':
      return new Refusal('HEADERS_TOO_LARGE', 'The request line and headers must not exceed 16 KiB.');
    default:
      return new Refusal(
        'BAD_REQUEST',
        'Send HTTP/1.1 without TLS, and percent-encode spaces and non-ASCII characters in the URL.',
      );
  }
}
