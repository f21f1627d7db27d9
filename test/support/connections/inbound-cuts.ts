import { once } from 'node:events';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import type { ConnectionOptions } from 'node:tls';
import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { converse, peerConversations, refusedRequest } from './conversations.js';
import type { Conversation } from './conversations.js';
import type { ProbedNode } from './probed-node.js';
import { Testbed } from './testbed.js';
import type { NodeOptions, TlsMode } from './testbed.js';

const connectionsMax = { http: 100, peer: 8 };

/** So many further HTTP connections get status 503. The rest are closed at once. */
const httpReserve = 64;

interface InboundOptions {
  readonly mode: TlsMode;
  /** For the HTTP port. */
  readonly conversations: Readonly<Record<string, Conversation>>;
  readonly nodeOptions?: (testbed: Testbed) => NodeOptions;
  /** The address of the node to connect to. */
  readonly host?: string;
}

/** Defines the tests that cut connections to both ports of one node, with and without TLS. */
export function testInboundCuts({ mode, conversations, nodeOptions, host = '127.0.0.1' }: InboundOptions): void {
  const idle: Socket[] = [];
  let testbed: Testbed;
  let node: ProbedNode;

  beforeAll(async () => {
    testbed = await Testbed.create();
    const { flags = [], ...options } = nodeOptions?.(testbed) ?? {};
    const limits = Object.entries(connectionsMax).map(([port, count]) => `--${port}-connections-max=${count}`);
    node = await testbed.node(mode, { ...options, flags: [...flags, ...limits] });
  });

  afterEach(async () => {
    idle.splice(0).forEach((socket) => socket.destroy());
    await node.expectHealthy();
    await node.untilMetric('peer_connections', 0);
  });

  afterAll(() => testbed.destroy());

  async function occupy(port: 'http' | 'peer', count: number): Promise<void> {
    await node.untilConnections(0);
    idle.push(...Array.from({ length: count }, () => idleConnection(port)));
    await node.untilConnections(count);
  }

  function idleConnection(port: 'http' | 'peer'): Socket {
    return connect(node.ports[port], host).on('error', () => undefined);
  }

  if (mode !== 'off') {
    // A sweep hits this order only by chance. The write of the session tickets fails, before that of the response.
    it('closes a connection whose reset arrives with the end of the handshake and a watch', async () => {
      const tcp = idleConnection('http');
      await once(tcp, 'connect');
      const socket = connectTls({ socket: tcp.setNoDelay(), host: '127.0.0.1', secureContext: testbed.secureContext });
      socket.once('secureConnect', () => {
        node.process.signal('SIGSTOP');
        socket.write('GET /watch HTTP/1.1\r\nhost: 127.0.0.1\r\n\r\n', () => tcp.resetAndDestroy());
      });
      await once(tcp, 'close');
      node.process.signal('SIGCONT');
      await node.expectHealthy();
    });
  }

  describe.each(['plain', 'TLS'])('outlives cuts of %s connections', (client) => {
    const isServed = mode !== (client === 'TLS' ? 'off' : 'require');
    const refusedHttp = refusedRequest(client === 'TLS' ? null : 400);
    const http = isServed ? conversations : { 'a refusal': refusedHttp };
    const peer = isServed ? peerConversations : { 'a refusal': refusedRequest(null) };

    function sweep(port: 'http' | 'peer', conversation: Conversation, prepare?: () => unknown): Promise<void> {
      const tls = client === 'TLS' ? { secureContext: testbed.secureContext } : null;
      return sweepInbound(testbed, { node, host, port, tls, conversation, prepare });
    }

    it.each(Object.entries(http))('to the HTTP port during %s', (_name, conversation) => sweep('http', conversation));

    it.each(Object.entries(peer))('to the peer port during %s', (_name, conversation) => sweep('peer', conversation));

    it('at the limit of the HTTP port', async () => {
      await occupy('http', connectionsMax.http);
      await sweep('http', isServed ? refusedRequest(503) : refusedHttp);
    });

    it('beyond the reserve of the HTTP port', async () => {
      await occupy('http', connectionsMax.http + httpReserve);
      await sweep('http', refusedRequest(null));
    });

    it('at the limit of the peer port', async () => {
      await occupy('peer', connectionsMax.peer);
      const conversation = isServed ? peerConversations['a hello and frames'] : refusedRequest(null);
      // Each conversation evicts an idle connection.
      await sweep('peer', conversation, () => idle.push(idleConnection('peer')));
    });
  });
}

interface InboundSweep {
  readonly node: ProbedNode;
  readonly host?: string;
  readonly port: 'http' | 'peer';
  readonly tls: ConnectionOptions | null;
  readonly conversation: Conversation;
  /** Runs before each conversation that is cut. */
  readonly prepare?: (() => unknown) | undefined;
}

/** Checks that a conversation takes its expected course, and then cuts it at every step. */
export async function sweepInbound(
  testbed: Testbed,
  { node, host, port, tls, conversation, prepare }: InboundSweep,
): Promise<void> {
  const proxy = await testbed.proxy(node.ports[port], host);
  const turns = await conversation(node);
  expect(await converse(proxy.port, tls, turns)).toBeNull();
  await proxy.sweep(() => {
    prepare?.();
    return converse(proxy.port, tls, turns);
  });
}
