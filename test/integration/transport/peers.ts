import { connect } from 'node:net';
import type { Socket } from 'node:net';
import type { LoggerService } from '@nestjs/common';
import type { INestApplication } from '@nestjs/common';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { Test } from '@nestjs/testing';
import { SETTINGS } from '../../../src/platform/config/config.module.js';
import { NetworkModule } from '../../../src/platform/network/network.module.js';
import { MetricsModule } from '../../../src/platform/metrics/metrics.module.js';
import { PeerTransport } from '../../../src/consensus/ports/peer-transport.port.js';
import type { ForeignGreeting } from '../../../src/consensus/ports/peer-transport.port.js';
import { Configuration } from '../../../src/raft/index.js';
import type { PeerMessage } from '../../../src/consensus/ports/member-messages.js';
import type { Member } from '../../../src/raft/index.js';
import type { InboundFrame } from '../../../src/transport/links/frame-socket.js';
import { encodeMessage } from '../../../src/transport/wire/message-codec.js';
import { PeerServer } from '../../../src/transport/links/peer-server.js';
import { PeerStats } from '../../../src/transport/links/peer-stats.js';
import { TransportModule } from '../../../src/transport/transport.module.js';
import type { TransportOptions } from '../../../src/transport/links/transport-options.js';
import { until } from '../../support/eventually.js';

export const clusterId = 'cluster-a';

const testOptions: TransportOptions = {
  tls: null,
  bindHost: '127.0.0.1',
  bindPort: 0,
  frameBytesMax: 8 * 1024 * 1024,
  outboxBytesMax: 64 * 1024 * 1024,
  dialBackoffMaxMs: 100,
  // Longer than a test waits, so that they never drop a message or close a connection in place of the check under test.
  outboxAgeMaxMs: 600_000,
  dialTimeoutMs: 600_000,
  helloTimeoutMs: 600_000,
  frameTimeoutMs: 600_000,
  peerConnectionsMax: 256,
};

/** Keeps the lines of all nodes of a test instead of showing them. */
export class LogLines implements LoggerService {
  readonly lines: string[] = [];

  log(message: unknown): void {
    this.lines.push(`log ${String(message)}`);
  }

  warn(message: unknown): void {
    this.lines.push(`warn ${String(message)}`);
  }

  error(message: unknown): void {
    this.lines.push(`error ${String(message)}`);
  }

  /** Lines that say `text`. */
  with(text: string): string[] {
    return this.lines.filter((line) => line.includes(text));
  }
}

/** One node's transport in a Nest application of its own, with everything that reached it. */
export class TestPeer {
  readonly received: PeerMessage[] = [];
  readonly greetings: ForeignGreeting[] = [];
  readonly refusedBy: string[] = [];

  private constructor(
    readonly id: string,
    readonly instanceId: string,
    private readonly app: INestApplication,
  ) {
    this.transport.onMessage((message) => this.received.push(message));
    this.transport.onConnectionRefused((peerId) => this.refusedBy.push(peerId));
    this.transport.onForeignGreeting((greeting) => this.greetings.push(greeting));
  }

  /** Listens; {@link TestPeer.identify} makes it take part. */
  static async start(
    id: string,
    options: Partial<TransportOptions> & { logger: LoggerService; instanceId?: string },
  ): Promise<TestPeer> {
    const { logger, instanceId = `${id}-disk`, ...changes } = options;
    const module = TransportModule.register({ ...testOptions, ...changes });
    const network = {
      module: NetworkModule,
      providers: [{ provide: SETTINGS, useValue: { acceptNetworks: [], join: [] } }],
    };
    const compiled = await Test.createTestingModule({ imports: [MetricsModule, network, module] })
      .setLogger(logger)
      .compile();
    const app = compiled.createNestApplication(new FastifyAdapter());
    app.connectMicroservice({ strategy: app.get(PeerServer) });
    try {
      await app.startAllMicroservices();
      await app.init();
    } catch (error) {
      await app.close();
      throw error;
    }
    return new TestPeer(id, instanceId, app);
  }

  get transport(): PeerTransport {
    return this.app.get(PeerTransport);
  }

  /** Hands a message on as if it had arrived. */
  deliver(message: PeerMessage): void {
    const peer = { nodeId: message.from, instanceId: message.fromInstance };
    const frame: unknown = { link: { isOpen: true, peer }, payload: encodeMessage(message) };
    this.app.get(PeerServer).receive(frame as InboundFrame);
  }

  get stats(): PeerStats {
    return this.app.get(PeerStats);
  }

  get port(): number {
    return this.app.get(PeerServer).boundPort ?? 0;
  }

  get member(): Member {
    return {
      id: this.id,
      instanceId: this.instanceId,
      httpAddr: '127.0.0.1:1',
      raftAddr: `127.0.0.1:${this.port}`,
      role: 'voter',
      promote: true,
    };
  }

  /** Makes the node a member of `cluster`; null: of none. */
  identify(cluster: string | null = clusterId): void {
    this.transport.identify({ nodeId: this.id, instanceId: this.instanceId, clusterId: cluster });
  }

  /** The members that this node knows, itself included or not. */
  knows(...members: Member[]): void {
    this.transport.updatePeers(new Configuration(members));
  }

  heartbeat(to: string, round = 1): void {
    this.transport.send({
      type: 'heartbeat',
      from: this.id,
      fromInstance: this.instanceId,
      to,
      term: 1,
      leaderCommit: 0,
      round,
    });
  }

  /** Resolves once so many messages arrived here. */
  async receives(count: number): Promise<readonly PeerMessage[]> {
    await until(() => this.received.length >= count, `${this.id} receives ${count} messages`);
    return this.received;
  }

  /** Resolves once the connection to `id` is in that state. */
  async sees(id: string, state: 'up' | 'down'): Promise<void> {
    await until(() => this.stats.peers.get(id)?.state === state, `${this.id} sees ${id} ${state}`);
  }

  async stop(): Promise<void> {
    await this.app.close();
  }
}

/** A bare connection to a peer port. */
export async function dialRaw(port: number): Promise<Socket> {
  const socket = connect({ port, host: '127.0.0.1' });
  socket.on('error', () => undefined);
  await new Promise((resolve) => socket.once('connect', resolve));
  return socket;
}

/** Everything that the other side sends before it closes. */
export async function readToEnd(socket: Socket): Promise<Buffer> {
  const chunks: Buffer[] = [];
  socket.on('data', (chunk: Buffer) => chunks.push(chunk));
  if (!socket.closed) {
    await new Promise((resolve) => socket.once('close', resolve));
  }
  return Buffer.concat(chunks);
}
