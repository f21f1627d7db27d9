import { request as httpRequest } from 'node:http';
import type { Agent as HttpAgent, ClientRequest, IncomingMessage, RequestOptions } from 'node:http';
import { request as httpsRequest } from 'node:https';
import type { LookupFunction, Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { createSecureContext } from 'node:tls';
import type { SecureContext } from 'node:tls';
import { socketLookup } from '../../../../src/shared/io/name-resolver.js';
import { keyPairIn, trustAnchorsIn } from '../../../../src/shared/io/pem.js';
import { AddressOrder } from './address-order.js';
import { newTlsAgent, TcpAgent } from './resettable-agents.js';
import type { TlsAgent } from './resettable-agents.js';
import type { ScopedRequest, TlsOptions } from './transport.js';

/** A request reuses only the connections of its group. */
type Group = 'shared' | 'renewals';

interface GroupedOptions extends RequestOptions {
  readonly group?: Group;
}

export interface OpenedRequest {
  readonly request: ClientRequest;
  readonly connections: Connections;
  /** See `TlsAgent.takeDialing`. */
  readonly dialing: Socket | null;
}

/** The connections to one endpoint. */
export class Connections {
  private readonly order = new AddressOrder();
  /** Whether the latest new connection was refused or closed at once, as at a node's limit. */
  private isRefusing = false;
  private readonly agent: HttpAgent | TlsAgent;
  private readonly address: Readonly<Record<'authority' | 'host' | 'port' | 'prefix', string>>;
  /** The open requests of the group `renewals`. The agent's own list lacks the TLS connections that are still being opened. */
  private readonly renewalRequests = new Set<ClientRequest>();

  /** @throws If a TLS option is invalid. */
  constructor(base: URL, tls: TlsOptions, connect: (() => Duplex) | undefined) {
    const { protocol, hostname, host: authority, port, pathname } = base;
    const host = hostname.startsWith('[') ? hostname.slice(1, -1) : hostname;
    this.address = { authority, host, port, prefix: pathname === '/' ? '' : pathname };
    const lookup = socketLookup((addresses) => this.order.next(addresses));
    this.agent =
      protocol === 'https:'
        ? newTlsAgent({ keepAlive: true, lookup, secureContext: secureContextOf(tls) })
        : httpAgent(connect, lookup);
    // An agent pools its connections by this name.
    this.agent.getName = (options?: GroupedOptions): Group => options?.group ?? 'shared';
  }

  /** @param whole - The body, if it is known in advance. @throws If a header is invalid. */
  open(
    { method, path, headers: given, purpose }: ScopedRequest,
    whole: string | Uint8Array | undefined,
  ): OpenedRequest {
    const { agent } = this;
    const { authority, host, port, prefix } = this.address;
    // An object, although Node takes a list faster: OpenTelemetry's HTTP instrumentation copies headers by their keys.
    const headers: Record<string, string> = { host: authority, ...given };
    if (whole !== undefined) {
      headers['content-length'] = String(Buffer.byteLength(whole));
    }
    const group = this.groupFor(purpose);
    const options: GroupedOptions = { method, host, port, path: prefix + path, headers, agent, group };
    const isTls = 'takeDialing' in agent;
    const request = isTls ? httpsRequest(options) : httpRequest(options);
    if (group === 'renewals') {
      const forget = (): boolean => this.renewalRequests.delete(request);
      this.renewalRequests.add(request.once('error', forget).once('close', forget));
    }
    return { request, connections: this, dialing: isTls ? agent.takeDialing() : null };
  }

  recordResponse(request: ClientRequest, { socket, statusCode = 0 }: IncomingMessage): void {
    if (!request.reusedSocket || statusCode === 401) {
      this.order.recordResponse(socket.remoteAddress, statusCode);
      // `closeIdle` would spare this connection, although it may lead to a node with a wrong clock.
      request.shouldKeepAlive &&= statusCode !== 401 || !this.renewalRequests.has(request);
      this.isRefusing = !request.shouldKeepAlive;
    }
  }

  /** After a proxy has failed over, its other connections are dead too, and each would cost an attempt. One at its limit refuses only new ones. */
  recordFailure(request: ClientRequest, error: Error): void {
    this.isRefusing = !request.reusedSocket && error.name !== 'TimeoutError';
    if (!this.isRefusing) {
      this.closeIdle();
    }
  }

  /** The idle connections beyond one for a probe and one for a renewal. */
  get surplus(): Socket[] {
    return [...this.idle('shared').slice(0, -1), ...this.idle('renewals').slice(0, -1)];
  }

  /**
   * Spares the newest connection of renewals. The failure may be mere overload, or the timeout of a renewal that a later one has replaced
   * on this very connection.
   */
  closeIdle(): void {
    for (const socket of [...this.idle('shared'), ...this.idle('renewals').slice(0, -1)]) {
      socket.destroy();
    }
  }

  /** Closes each connection once its request has ended. */
  retire(): void {
    this.agent.maxFreeSockets = 0;
    for (const socket of [...this.idle('shared'), ...this.idle('renewals')]) {
      socket.destroy();
    }
  }

  close(): void {
    this.agent.destroy();
  }

  /**
   * The first grant or renewal opens a connection for renewals. While that one is in use, a renewal prefers any idle connection to a
   * new one, which a load balancer may give to a failed node. So do all requests while new connections are refused.
   */
  private groupFor(purpose: ScopedRequest['purpose']): Group {
    const isInUse = this.renewalRequests.size > 0;
    const isShared = purpose === undefined || (purpose === 'grant' && (isInUse || this.idle('renewals').length > 0));
    const [own, other]: readonly [Group, Group] = isShared ? ['shared', 'renewals'] : ['renewals', 'shared'];
    const mayBorrow = this.isRefusing || (!isShared && isInUse);
    return mayBorrow && this.idle(own).length === 0 && this.idle(other).length > 0 ? other : own;
  }

  /** Oldest first. */
  private idle(group: Group): Socket[] {
    return (this.agent.freeSockets[group] ?? []).filter(({ destroyed }) => !destroyed);
  }
}

/** Nodes say after which time they close idle connections, and the agents close them before. Only sockets can be kept. */
function httpAgent(connect: (() => Duplex) | undefined, lookup: LookupFunction): HttpAgent {
  // Without a server name, Node derives one for every request, also over plain HTTP.
  const options = { keepAlive: connect === undefined, lookup, servername: '' };
  const agent = new TcpAgent(options);
  if (connect !== undefined) {
    agent.createConnection = connect;
  }
  return agent;
}

/** Without it, Node parses the certificates for each connection. An empty option counts as missing. @throws CertificateError. */
export function secureContextOf({ ca = '', cert = '', key = '' }: TlsOptions): SecureContext {
  const names = { cert: 'the TLS option "cert"', key: 'the TLS option "key"' };
  const pair = cert.length === 0 && key.length === 0 ? undefined : keyPairIn(names, { cert, key });
  const anchors = ca.length === 0 ? undefined : trustAnchorsIn('the TLS option "ca"', ca);
  return createSecureContext({ ca: anchors, cert: pair?.cert, key: pair?.key });
}
