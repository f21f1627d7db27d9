import { Inject, Injectable, Logger } from '@nestjs/common';
import type { OnApplicationShutdown } from '@nestjs/common';
import { PeerTransport } from '../consensus/ports/peer-transport.port.js';
import type { ForeignGreeting, LocalIdentity } from '../consensus/ports/peer-transport.port.js';
import type { PeerMessage } from '../consensus/ports/member-messages.js';
import { AllowedAddresses } from '../platform/network/allowed-addresses.js';
import type { Configuration, InstanceId, NodeId } from '../raft/index.js';
import { AcceptedLinks } from './links/accepted-links.js';
import type { FrameSocket } from './links/frame-socket.js';
import { levelOf, versionsAt } from './wire/hello.js';
import type { ChannelKind } from './wire/hello.js';
import { encodeMessage } from './wire/message-codec.js';
import type { DialContext } from './links/peer-channel.js';
import { PeerClient } from './links/peer-client.js';
import { PeerDirectory, sameTarget } from './links/peer-directory.js';
import { PeerServer } from './links/peer-server.js';
import { PeerStats } from './links/peer-stats.js';
import { ThrottledLogger, printable } from '../shared/lib/throttled-logger.js';
import { TRANSPORT_OPTIONS } from './links/transport-options.js';
import type { TransportOptions } from './links/transport-options.js';

/**
 * Messages between nodes over Nest's TCP transport.
 *
 * Each node dials every other member and sends on the connections that it dialled. If none is up, it sends on one that the receiver
 * dialled: a joining node, whose configuration is still empty, answers its leader that way, and members answer a removed node.
 */
@Injectable()
export class TcpPeerTransport extends PeerTransport implements OnApplicationShutdown {
  private readonly logger = new Logger('PeerTransport');
  private readonly log = new ThrottledLogger(this.logger, performance);
  private readonly directory = new PeerDirectory();
  private readonly clients = new Map<NodeId, PeerClient>();
  private messageHandler: ((message: PeerMessage) => void) | null = null;
  private refusedHandler: ((peerId: NodeId) => void) | null = null;
  private foreignHandler: ((greeting: ForeignGreeting) => void) | null = null;
  private isClosed = false;

  constructor(
    @Inject(TRANSPORT_OPTIONS) private readonly options: TransportOptions,
    private readonly links: AcceptedLinks,
    private readonly server: PeerServer,
    private readonly stats: PeerStats,
    private readonly addresses: AllowedAddresses,
  ) {
    super();
    links.observer = {
      greeted: (peer) => this.clients.get(peer.nodeId)?.wake(),
      foreignGreeting: (greeting) => {
        this.foreignGreeting(greeting);
      },
    };
  }

  override identify(identity: LocalIdentity): void {
    const former = this.links.identity;
    this.links.identity = identity;
    if (former !== null && !sameIdentity(former, identity)) {
      // Messages on the old connections are meant for another node.
      void this.links.drop();
      void this.closeClients();
    }
    this.dialMembers();
  }

  override updatePeers(configuration: Configuration): void {
    this.directory.update(configuration);
    this.addresses.setMembers(configuration.members);
    this.dialMembers();
  }

  override requireLevel(level: number): void {
    this.links.requiredLevel = level;
  }

  override readableLevel(nodeId: NodeId, instanceId: InstanceId): number | null {
    const client = this.clients.get(nodeId);
    if (client?.target.instanceId === instanceId && client.readableLevel !== null) {
      return client.readableLevel;
    }
    const peer = this.links.find(nodeId, null)?.peer;
    return peer?.instanceId === instanceId ? levelOf(peer.versions) : null;
  }

  override isDialledBy(nodeId: NodeId): boolean {
    const peer = this.links.find(nodeId, null)?.peer ?? null;
    return peer !== null && peer.toInstanceId === this.links.identity?.instanceId;
  }

  override isConnectedTo(nodeId: NodeId): boolean {
    return this.clients.get(nodeId)?.isUp('raft') === true || this.links.find(nodeId, 'raft') !== null;
  }

  override send(message: PeerMessage): void {
    const kind = channelOf(message);
    const client = this.clients.get(message.to);
    const link = client?.isUp(kind) === true ? null : this.wayBack(message.to, kind, client);
    if (link !== null) {
      this.sendBack(link, message);
    } else if (client !== undefined) {
      client.send(kind, message);
    } else {
      this.noRoute(message);
    }
  }

  override onMessage(handler: (message: PeerMessage) => void): void {
    this.messageHandler = handler;
  }

  override onConnectionRefused(handler: (peerId: NodeId) => void): void {
    this.refusedHandler = handler;
  }

  override onForeignGreeting(handler: (greeting: ForeignGreeting) => void): void {
    this.foreignHandler = handler;
  }

  /** Takes a received message whose sender and receiver were checked. */
  deliver(message: PeerMessage): void {
    if (!this.isClosed) {
      this.messageHandler?.(message);
    }
  }

  override async close(): Promise<void> {
    this.isClosed = true;
    await Promise.all([...this.closeClients(), this.links.close()]);
  }

  onApplicationShutdown(): Promise<void> {
    return this.close();
  }

  /** Has one client for each member of the configuration, and no others. */
  private dialMembers(): void {
    const own = this.links.identity;
    const clusterId = own?.clusterId ?? null;
    if (this.isClosed || own === null || clusterId === null) {
      return;
    }
    const targets = this.directory.targets(own.nodeId);
    for (const [nodeId, client] of this.clients) {
      const target = targets.get(nodeId);
      if (target === undefined || !sameTarget(target, client.target)) {
        this.clients.delete(nodeId);
        void client.close();
      }
    }
    const context: DialContext = {
      own: { ...own, clusterId },
      versions: () => versionsAt(this.links.requiredLevel),
      options: this.options,
      stats: this.stats,
      receive: (frame) => {
        this.server.receive(frame);
      },
      refused: (peerId) => {
        if (this.links.find(peerId, null) === null) {
          this.refusedHandler?.(peerId);
        }
      },
    };
    for (const [nodeId, target] of targets) {
      if (!this.clients.has(nodeId)) {
        this.clients.set(nodeId, new PeerClient(context, target, this.logger));
      }
    }
  }

  private closeClients(): Promise<void>[] {
    const clients = [...this.clients.values()];
    this.clients.clear();
    return clients.map((client) => client.close());
  }

  /**
   * The connection from `nodeId` to use while there is none to it. One of the other kind is used only if dialling fails: on it,
   * heartbeats would wait behind a snapshot.
   */
  private wayBack(nodeId: NodeId, kind: ChannelKind, client: PeerClient | undefined): FrameSocket | null {
    const isFailing = client?.isFailing(kind) ?? true;
    return this.links.find(nodeId, kind) ?? (isFailing ? this.links.find(nodeId, null) : null);
  }

  private sendBack(link: FrameSocket, message: PeerMessage): void {
    const payload = encodeMessage(message);
    if (payload.length > this.options.frameBytesMax) {
      this.stats.countDropped('tooLong');
      return;
    }
    link.sendMessage(payload);
  }

  private noRoute({ type, to }: PeerMessage): void {
    this.stats.countDropped(this.isClosed ? 'closed' : 'noRoute');
    if (!this.isClosed) {
      // The core learns of a new member slightly earlier than this transport.
      this.log.sometimes(
        'debug',
        'noRoute',
        `no address of node ${printable(to)} and no connection from it: ${type} dropped`,
      );
    }
  }

  private foreignGreeting(greeting: ForeignGreeting): void {
    if (this.isClosed) {
      return;
    }
    const { clusterId, fromNodeId } = greeting;
    // Members greet a joining node before it knows that it was added.
    this.log.sometimes(
      this.links.identity?.clusterId === null ? 'log' : 'warn',
      'foreignGreeting',
      `node ${printable(fromNodeId)} of cluster ${printable(clusterId)} believes that this node is a member of its cluster`,
    );
    this.foreignHandler?.(greeting);
  }
}

function channelOf({ type }: PeerMessage): ChannelKind {
  return type === 'installSnapshot' || type === 'installSnapshotResponse' ? 'bulk' : 'raft';
}

function sameIdentity(left: LocalIdentity, right: LocalIdentity): boolean {
  return left.nodeId === right.nodeId && left.instanceId === right.instanceId && left.clusterId === right.clusterId;
}
