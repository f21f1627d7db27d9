import { request as httpRequest } from 'node:http';
import type { ClientRequest, IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import type { Settings } from '../../../../src/platform/config/table/settings.js';
import { patienceMs } from '../../../../test/support/eventually.js';
import { bearer, TokenNode } from '../../../../test/support/http/token-node.js';
import { freePorts, listenOnLoopback } from '../../../../test/support/ports.js';
import { Forwarder } from '../../../client/src/forwarding/forwarder.js';
import { RaftdbClient } from '../../../client/src/index.js';
import type { ClientOptions } from '../../../client/src/index.js';
import { proxyLimits, ProxyServer } from '../../src/proxy/proxy-server.js';
import type { ProxyLimits } from '../../src/proxy/proxy-server.js';

export interface Sent {
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Buffer;
}

export interface Received {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  /** In Latin-1, so that it has every byte. */
  readonly text: string;
}

/** Starts a request such as `GET /key/a`, with its path as it is. */
export function begin(port: number, line: string, { headers, body }: Sent = {}): ClientRequest {
  const [method, path] = line.split(' ');
  const request = httpRequest({ host: '127.0.0.1', port, method, path, headers, agent: false });
  return request.on('error', () => undefined).end(body);
}

export async function responseTo(request: ClientRequest): Promise<IncomingMessage> {
  return (await once(request, 'response'))[0] as IncomingMessage;
}

export async function call(port: number, line: string, sent?: Sent): Promise<Received> {
  const response = await responseTo(begin(port, line, sent));
  return {
    status: response.statusCode ?? 0,
    headers: response.headers,
    text: (await buffer(response)).toString('latin1'),
  };
}

/** The network between a proxy and its node. */
export class Link {
  isDown = false;
  /** Everything that the proxy has sent. */
  sent = '';
  /** Sees each chunk from the node. If it returns true, the chunk is lost and its connection breaks. */
  breaksAt: (chunk: string) => boolean = () => false;
  /** Changes each chunk to the node, but not its length. */
  edit: (chunk: string) => string = (chunk) => chunk;
  private readonly sockets = new Set<Socket>();
  readonly server = createServer({ noDelay: true }, (near) => {
    const far = connect({ host: '127.0.0.1', port: this.nodePort, noDelay: true });
    for (const [socket, other] of [
      [near, far],
      [far, near],
    ] as const) {
      this.sockets.add(socket);
      socket.on('error', () => undefined).on('close', other.destroySoon.bind(other));
    }
    near.on('data', (chunk: Buffer) => {
      this.sent += chunk.toString('latin1');
      return this.isDown ? near.destroy() : far.write(this.edit(chunk.toString('latin1')), 'latin1');
    });
    far.on('data', (chunk: Buffer) => (this.breaksAt(chunk.toString('latin1')) ? far.destroy() : near.write(chunk)));
  });

  constructor(public nodePort: number) {}

  /** Loses the next chunk that contains the text. @param then - Called at that moment. */
  lose(text: string, then?: () => void): Promise<void> {
    return new Promise((resolve) => {
      this.breaksAt = (chunk) => {
        if (chunk.includes(text)) {
          this.breaksAt = () => false;
          then?.();
          resolve();
        }
        return chunk.includes(text);
      };
    });
  }

  cut(): void {
    this.sockets.forEach((socket) => socket.destroy());
    this.sockets.clear();
  }
}

export interface ProxiedOptions {
  readonly settings?: Partial<Settings>;
  readonly limits?: Partial<ProxyLimits>;
  readonly client?: Partial<ClientOptions>;
}

/** A node that requires tokens, behind a {@link Link} and a proxy that has the root token. All run in this process. */
export class ProxiedNode {
  private constructor(
    readonly node: TokenNode,
    readonly link: Link,
    readonly proxy: {
      readonly port: number;
      readonly server: ProxyServer;
      readonly forwarder: Forwarder;
      readonly client: RaftdbClient;
    },
  ) {}

  static async start({ settings, limits, client: options }: ProxiedOptions = {}): Promise<ProxiedNode> {
    const node = await TokenNode.start(settings);
    const link = new Link(await listenOnLoopback(node.http.app));
    const endpoints = `127.0.0.1:${await listenOnLoopback(link.server)}`;
    const client = new RaftdbClient({
      endpoints,
      token: node.root,
      timeoutMs: patienceMs,

      ...options,
    });
    const forwarder = new Forwarder(client);
    const server = new ProxyServer(forwarder, { ...proxyLimits, ...limits });
    const [port = 0] = await freePorts(1);
    await server.listen({ host: '127.0.0.1', port });
    return new ProxiedNode(node, link, { port, server, forwarder, client });
  }

  /** Calls the proxy. */
  call(line: string, sent?: Sent): Promise<Received> {
    return call(this.proxy.port, line, sent);
  }

  begin(line: string, sent?: Sent): ClientRequest {
    return begin(this.proxy.port, line, sent);
  }

  /** Calls the node itself. */
  async direct<Body = Record<string, unknown>>(line: string, body?: unknown): Promise<Body> {
    const [method = '', url = ''] = line.split(' ');
    return (await this.node.send(method, url, bearer(this.node.root), body)).json<Body>();
  }

  async stop(): Promise<void> {
    await this.proxy.server.stop();
    await this.proxy.client.close();
    this.link.cut();
    this.link.server.close();
    await this.node.http.close();
  }
}
