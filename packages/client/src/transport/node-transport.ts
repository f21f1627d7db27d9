import { request as httpRequest } from 'node:http';
import type { Agent as HttpAgent, ClientRequest, IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import type { LookupFunction, Socket } from 'node:net';
import { Readable } from 'node:stream';
import type { Duplex } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { nameResolver, socketLookup } from '../../../../src/dns/name-resolver.js';
import { keyPairIn, trustAnchorsIn } from '../../../../src/tls/pem.js';
import { onAbort } from '../lifetime/signals.js';
import { AddressOrder } from './address-order.js';
import { resetConnection, TcpAgent, TlsAgent } from './resettable-agents.js';
import { linesOf, NotSentError, Patience } from './transport.js';
import type { HttpAnswer, HttpRequest, ScopedRequest, ScopedTransport, TlsOptions } from './transport.js';

/** So many idle connections to each node are not replaced by ones to other nodes: one for a renewal, and one for a probe. */
const keptIdleCount = 2;

interface ConnectionOptions {
  /** Opens a connection in another way than by a port. */
  readonly connect?: () => Duplex;
  /** Of all endpoints. They are looked up ahead of need, because a node and DNS can fail together. */
  readonly hostNames?: readonly string[];
}

/** HTTP by Node's own client: `fetch` takes no authority, and refuses some ports. */
export class NodeTransport implements ScopedTransport {
  private readonly places = new Map<URL, Place>();
  /** For each request whose response has not begun, the function that abandons it. */
  private readonly pending = new Set<(error: Error) => void>();
  private stopPrefetch: (() => void) | undefined;

  constructor(
    private readonly tls: TlsOptions = {},
    private readonly options: ConnectionOptions = {},
  ) {}

  send(sent: ScopedRequest): Promise<HttpAnswer> {
    const { base, body, signal } = sent;
    return new Promise((resolve, reject) => {
      const { request, dialing } = this.open(sent, (response) => {
        this.pending.delete(abandon);
        patience.renew();
        if (!request.reusedSocket || response.statusCode === 401) {
          this.placeOf(base).order.noteResponse(response.socket.remoteAddress, response.statusCode ?? 0);
          this.stopPrefetch ??= nameResolver.prefetch(this.options.hostNames ?? []);
        }
        resolve(new NodeAnswer(response, patience));
      });
      const fail = (error: Error): void => {
        patience.stop();
        if (signal?.aborted !== true || error.name === 'TimeoutError') {
          // After a proxy has failed over, its other connections are dead too, and each would cost an attempt.
          this.closeIdle(base);
        }
        reject(isConnected || error instanceof NotSentError ? error : connectionError(error, base));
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
      const patience = new Patience(sent, abandon);
      let isConnected = request.reusedSocket;
      if (!isConnected) {
        this.dropOneIdleBeside(base);
        onConnected(request, () => {
          // A process that was frozen while it connected must not send a request whose time is over.
          isConnected = patience.check();
        });
      }
      request.on('error', fail);
      const unsubscribe = onAbort(signal, () => {
        abandon(signal?.reason instanceof Error ? signal.reason : new Error('the request was aborted'));
      });
      // The timer of a response that nobody reads would keep the process alive.
      request.on('close', () => {
        this.pending.delete(abandon);
        patience.stop();
        unsubscribe();
      });
      const whole = wholeOf(body);
      if (body === null || whole !== undefined) {
        request.end(whole);
      } else {
        // An error has ended the request, which says so.
        pipeline(Readable.from(body), request).catch(() => undefined);
      }
    });
  }

  closeIdle(base: URL): void {
    for (const socket of idleSocketsOf(this.placeOf(base))) {
      socket.destroy();
    }
  }

  close(): void {
    this.stopPrefetch?.();
    for (const abandon of this.pending) {
      // What Node reports for a connection that closes before the response.
      abandon(Object.assign(new Error('socket hang up'), { code: 'ECONNRESET' }));
    }
    for (const { agent } of this.places.values()) {
      agent.destroy();
    }
  }

  /** @throws NotSentError if a header or a TLS option is invalid. */
  private open(
    { method, base, path, headers, body }: ScopedRequest,
    onResponse: (response: IncomingMessage) => void,
  ): { readonly request: ClientRequest; readonly dialing: Socket | null } {
    try {
      const { request, host, port, prefix, authority, agent } = this.placeOf(base);
      const opened = request(
        { method, host, port, path: prefix + path, headers: allHeaders(authority, headers, body), agent },
        onResponse,
      );
      return { request: opened, dialing: agent instanceof TlsAgent ? agent.takeDialing() : null };
    } catch (error) {
      throw new NotSentError(error, true);
    }
  }

  private placeOf(base: URL): Place {
    let place = this.places.get(base);
    if (place === undefined) {
      const { protocol, hostname, host: authority, port, pathname } = base;
      const host = hostname.startsWith('[') ? hostname.slice(1, -1) : hostname;
      const prefix = pathname === '/' ? '' : pathname;
      const order = new AddressOrder();
      const lookup = socketLookup((addresses) => order.next(addresses));
      const way =
        protocol === 'https:'
          ? { request: httpsRequest, agent: httpsAgent(this.tls, lookup) }
          : { request: httpRequest, agent: httpAgent(this.options.connect, lookup) };
      // An agent serves one endpoint. Node would build its name three times for each request, with all certificates in it.
      way.agent.getName = (): string => authority;
      place = { authority, host, port, prefix, order, ...way };
      this.places.set(base, place);
    }
    return place;
  }

  /** A new connection replaces one to a node that the client has left, so their total stays near the size of the pool. */
  private dropOneIdleBeside(base: URL): void {
    const others = [...this.places].filter(([other]) => other !== base);
    others.flatMap(([, place]) => idleSocketsOf(place).slice(0, -keptIdleCount))[0]?.destroy();
  }
}

/** A timeout may have been spent on the lookup, and a refusal may come from an outdated address. */
function connectionError(cause: Error, { hostname }: URL): NotSentError {
  return new NotSentError(cause, false, nameResolver.problemOf(hostname));
}

/** Oldest first. */
function idleSocketsOf({ agent }: Place): Duplex[] {
  return Object.values(agent.freeSockets)
    .flatMap((sockets) => sockets ?? [])
    .filter(({ destroyed }) => !destroyed);
}

/** An endpoint as requests need it. */
interface Place {
  readonly authority: string;
  readonly host: string;
  readonly port: string;
  readonly prefix: string;
  readonly order: AddressOrder;
  readonly request: typeof httpRequest;
  readonly agent: HttpAgent;
}

/** An object, although Node takes a list faster: OpenTelemetry's HTTP instrumentation copies headers by their keys. */
function allHeaders(host: string, headers: HttpRequest['headers'], body: HttpRequest['body']): Record<string, string> {
  const all: Record<string, string> = { host, ...headers };
  const whole = wholeOf(body);
  if (whole !== undefined) {
    all['content-length'] = String(Buffer.byteLength(whole));
  }
  return all;
}

function wholeOf(body: HttpRequest['body']): string | Uint8Array | undefined {
  return typeof body === 'string' ? body : body?.whole;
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
  constructor(
    private readonly response: IncomingMessage,
    private readonly patience: Patience,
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
    const { response, patience } = this;
    return new Promise((resolve, reject) => {
      const pieces: Buffer[] = [];
      response.on('data', (piece: Buffer) => {
        pieces.push(piece);
        patience.renew();
      });
      response.on('end', () => {
        patience.stop();
        resolve(((pieces.length === 1 ? pieces[0] : undefined) ?? Buffer.concat(pieces)).toString());
      });
      response.on('error', (error) => {
        patience.stop();
        reject(error);
      });
    });
  }

  bytes(): AsyncIterable<Uint8Array> {
    return this.response as AsyncIterable<Uint8Array>;
  }

  lines(onData?: () => void): AsyncIterable<string> {
    this.response.setEncoding('utf8');
    return linesOf(this.response as AsyncIterable<string>, onData);
  }
}

/** Otherwise Node derives a TLS server name for every request, also over plain HTTP. */
const withoutServerName = { servername: '' };

/** Nodes say after which time they close idle connections, and the agents close them before. Only sockets can be kept. */
function httpAgent(connect: (() => Duplex) | undefined, lookup: LookupFunction): HttpAgent {
  const agent = new TcpAgent({ keepAlive: connect === undefined, lookup, ...withoutServerName });
  if (connect !== undefined) {
    agent.createConnection = connect;
  }
  return agent;
}

/** An empty option counts as missing, as in Node. @throws CertificateError. */
function httpsAgent({ ca = '', cert = '', key = '' }: TlsOptions, lookup: LookupFunction): TlsAgent {
  const names = { cert: 'the TLS option "cert"', key: 'the TLS option "key"' };
  const pair = cert.length === 0 && key.length === 0 ? undefined : keyPairIn(names, { cert, key });
  const anchors = ca.length === 0 ? undefined : trustAnchorsIn('the TLS option "ca"', ca);
  return new TlsAgent({ keepAlive: true, lookup, ca: anchors, cert: pair?.cert, key: pair?.key });
}
