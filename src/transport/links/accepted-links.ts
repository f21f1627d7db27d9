import type { Socket } from 'node:net';
import { Inject, Injectable, Logger } from '@nestjs/common';
import type { ForeignGreeting, LocalIdentity } from '../../consensus/ports/peer-transport.port.js';
import type { NodeId } from '../../raft/index.js';
import type { FrameSocket, LinkEnd, LinkOwner, LinkSetup } from './frame-socket.js';
import { acceptorHandshake, strangerHandshake } from './handshake.js';
import { versionsAt } from '../wire/hello.js';
import type { ChannelKind, Hello } from '../wire/hello.js';
import { PeerStats } from './peer-stats.js';
import { ThrottledLogger, printable } from '../../shared/lib/throttled-logger.js';
import { TRANSPORT_OPTIONS } from './transport-options.js';
import type { TransportOptions } from './transport-options.js';

/** Notified about connections that others dialled. */
export interface AcceptedLinksObserver {
  greeted(peer: Hello): void;
  foreignGreeting(greeting: ForeignGreeting): void;
}

/** The connections that others dialled. Limits their number, and finds one on which a node can be answered. */
@Injectable()
export class AcceptedLinks implements LinkOwner {
  /** Identity of this node; null: every greeting is refused. */
  identity: LocalIdentity | null = null;
  /** Peers that cannot read this level of the replicated state are refused. */
  requiredLevel = 0;
  observer: AcceptedLinksObserver | null = null;
  private isClosed = false;
  /** In the order of their arrival. */
  private readonly strangers = new Set<FrameSocket>();
  /** Connections that wait for TLS or for a lookup of their address, by their addresses. */
  private readonly held = new Map<string, Socket>();
  private readonly peers = new Map<NodeId, FrameSocket[]>();
  private readonly log = new ThrottledLogger(new Logger('PeerTransport'), performance);

  constructor(
    @Inject(TRANSPORT_OPTIONS) private readonly options: TransportOptions,
    private readonly stats: PeerStats,
  ) {}

  /** Options of a new connection. */
  setup(isAllowed: boolean): LinkSetup {
    const greeting = acceptorHandshake(
      () => ({ own: this.identity, versions: versionsAt(this.requiredLevel) }),
      (greeting) => {
        this.observer?.foreignGreeting(greeting);
      },
    );
    const handshake = isAllowed ? greeting : strangerHandshake;
    return { role: 'accepted', handshake, owner: this, stats: this.stats, options: this.options };
  }

  /**
   * Whether one more connection may open. At the limit the oldest one without a greeting is closed for it: peers greet at once, so idle
   * connections cannot keep them out.
   */
  admit(): boolean {
    if (this.isClosed) {
      return false;
    }
    if (this.stats.connectionsOpen + this.held.size < this.options.peerConnectionsMax) {
      return true;
    }
    this.stats.countRefused('tooMany');
    this.log.sometimes(
      'warn',
      'capped',
      `the peer port has ${this.options.peerConnectionsMax} connections: one was closed`,
    );
    const [unsecured] = this.held.values();
    if (unsecured !== undefined) {
      this.release(unsecured);
      unsecured.destroy();
      return true;
    }
    const [oldest] = this.strangers;
    if (oldest === undefined) {
      return false;
    }
    this.remove(oldest);
    oldest.destroy();
    return true;
  }

  /** Counts a connection until it is {@link release}d: it is to become secure, or to be looked up, first. */
  hold(socket: Socket): void {
    const name = nameOf(socket);
    this.held.set(name, socket);
    socket.once('close', () => {
      if (this.held.get(name) === socket) {
        this.held.delete(name);
      }
    });
  }

  /** @param socket - The connection, or the secure one that it became. */
  release(socket: Socket): void {
    this.held.delete(nameOf(socket));
  }

  add(link: FrameSocket): void {
    this.strangers.add(link);
    this.stats.connectionsOpen += 1;
  }

  opened(link: FrameSocket, peer: Hello): void {
    this.strangers.delete(link);
    const links = this.peers.get(peer.nodeId) ?? [];
    // The peer has dialled again, so its earlier connection is half open.
    const [former] = links.filter(({ peer: other }) => isSameChannel(other, peer));
    this.peers.set(peer.nodeId, [...links.filter((other) => other !== former), link]);
    if (former !== undefined) {
      this.stats.connectionsOpen -= 1;
      former.destroy();
    }
    this.observer?.greeted(peer);
  }

  ended(link: FrameSocket, end: LinkEnd): void {
    this.remove(link);
    this.logEnd(link, end);
  }

  /** The newest connection from `nodeId` of that kind; null: of any. */
  find(nodeId: NodeId, kind: ChannelKind | null): FrameSocket | null {
    const links = this.peers.get(nodeId) ?? [];
    return links.findLast((link) => link.isOpen && (kind === null || link.peer?.channel === kind)) ?? null;
  }

  /**
   * Closes the connections whose greetings were accepted. The others stay: their greetings will be checked against the new identity.
   * Resolves when the connections are closed.
   */
  async drop(): Promise<void> {
    await Promise.all([...this.peers.values()].flat().map((link) => link.finish()));
  }

  /** Closes every connection and admits no more. Resolves when they are closed. */
  async close(): Promise<void> {
    this.isClosed = true;
    await Promise.all([...[...this.strangers].map((link) => link.finish()), this.drop()]);
  }

  private remove(link: FrameSocket): void {
    const wasStranger = this.strangers.delete(link);
    const links = link.peer === null ? [] : (this.peers.get(link.peer.nodeId) ?? []);
    if (!wasStranger && !links.includes(link)) {
      return;
    }
    this.stats.connectionsOpen -= 1;
    const left = links.filter((other) => other !== link);
    if (link.peer !== null && left.length > 0) {
      this.peers.set(link.peer.nodeId, left);
    } else if (link.peer !== null) {
      this.peers.delete(link.peer.nodeId);
    }
  }

  /** Logs each kind of failure at most once a minute, and nothing of what a stranger sent. */
  private logEnd(link: FrameSocket, end: LinkEnd): void {
    const from = `connection from ${link.remote}`;
    if (end.kind === 'fault') {
      const name = link.peer === null ? '' : ` (node ${printable(link.peer.nodeId)})`;
      this.log.sometimes('warn', end.fault, `${from}${name} was closed: ${end.fault}`);
    } else if (end.kind === 'refused' && end.by === 'us') {
      const name = end.from === null ? '' : ` (node ${printable(end.from)})`;
      // Members dial a node that joins or starts before it knows that it belongs to them.
      const level = end.reason === 'noCluster' ? 'log' : 'warn';
      const advice = end.reason === 'publicAddress' ? '; if it is a member, add its address to --accept-networks' : '';
      this.log.sometimes(level, end.reason, `${from}${name} was refused: ${end.reason}${advice}`);
    }
  }
}

function isSameChannel(left: Hello | null, right: Hello): boolean {
  return left?.instanceId === right.instanceId && left.channel === right.channel;
}

function nameOf({ remoteAddress = '', remotePort = 0, localAddress = '' }: Socket): string {
  return `${remoteAddress} ${remotePort} ${localAddress}`;
}
