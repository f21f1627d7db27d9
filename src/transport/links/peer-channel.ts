import type { LocalIdentity } from '../../consensus/ports/peer-transport.port.js';
import type { PeerMessage } from '../../consensus/ports/member-messages.js';
import type { NodeId } from '../../raft/index.js';
import { Backoff } from '../../shared/lib/backoff.js';
import { DialledClient } from './dialled-client.js';
import type { FrameSocket, InboundFrame, LinkEnd } from './frame-socket.js';
import { diallerHandshake } from './handshake.js';
import type { ChannelKind, Hello, ProtocolVersions } from '../wire/hello.js';
import { encodeMessage } from '../wire/message-codec.js';
import { Outbox } from './outbox.js';
import type { PeerTarget } from './peer-directory.js';
import type { PeerStats } from './peer-stats.js';
import { dialBackoffFirstMs, outboxMessagesMax, stableAfterMs } from './transport-options.js';
import type { TransportOptions } from './transport-options.js';

/** Shared by all connections that this node dials. */
export interface DialContext {
  readonly own: LocalIdentity & { readonly clusterId: string };
  /** What this node speaks at the moment. */
  readonly versions: () => ProtocolVersions;
  readonly options: TransportOptions;
  readonly stats: PeerStats;
  /** Takes the packets that arrive on a dialled connection. */
  readonly receive: (frame: InboundFrame) => void;
  /** Called when the host of a peer refuses a dial and no dialled connection to it is up. */
  readonly refused: (peerId: NodeId) => void;
}

export interface ChannelSetup {
  readonly kind: ChannelKind;
  readonly target: PeerTarget;
  /** Null: dials and stays connected all the time. Else: dials for a message, and closes after so long without one. */
  readonly idleMs: number | null;
  readonly onUp: () => void;
  readonly onDown: (end: LinkEnd) => void;
  readonly onTooLong: (message: PeerMessage, bytes: number) => void;
}

/**
 * One connection to one peer, dialled again whenever it is lost.
 *
 * ```
 *   idle --message--> dialling --greeted--> up
 *     ^                  |  ^                |
 *     |                fails pause over    lost
 *   nothing              v  |                v
 *   waits, and idleMs  pausing <-------------+
 * ```
 */
export class PeerChannel {
  private state: 'idle' | 'dialling' | 'up' | 'pausing' | 'closed' = 'idle';
  private client: DialledClient | null = null;
  /** Whether the next connection is not secure, since the last attempt at a secure one failed. */
  private isPlain = false;
  private timer: NodeJS.Timeout | null = null;
  private upSinceMs = 0;
  private lastUsedMs = 0;
  private readonly backoff: Backoff;
  private readonly outbox: Outbox;

  constructor(
    private readonly context: DialContext,
    private readonly setup: ChannelSetup,
  ) {
    const { options, stats } = context;
    this.backoff = new Backoff({ firstMs: dialBackoffFirstMs, maxMs: options.dialBackoffMaxMs }, Math);
    this.outbox = new Outbox(
      { bytesMax: options.outboxBytesMax, messagesMax: outboxMessagesMax, ageMaxMs: options.outboxAgeMaxMs },
      stats,
    );
  }

  get isUp(): boolean {
    return this.state === 'up';
  }

  /** The greeting of the peer; null if there is no connection. */
  get peer(): Hello | null {
    return this.client?.link?.peer ?? null;
  }

  /** Whether it waits between two dials. */
  get isFailing(): boolean {
    return this.state === 'pausing';
  }

  /** Dials if the channel is idle. */
  start(): void {
    if (this.state === 'idle') {
      this.dial();
    }
  }

  /** Sends the message now or once the connection is up; drops it if that takes too long. */
  send(message: PeerMessage): void {
    if (this.state === 'closed') {
      this.context.stats.countDropped('closed');
      return;
    }
    this.lastUsedMs = performance.now();
    const link = this.writableLink();
    if (link !== null && this.outbox.length === 0) {
      this.transmit(link, message);
      return;
    }
    this.outbox.push(message, this.lastUsedMs);
    this.start();
  }

  /** The peer is reachable again: dials at once instead of after the pause. */
  wake(): void {
    this.backoff.reset();
    if (this.state === 'pausing') {
      this.dial();
    }
  }

  /** Sends what the socket already has, drops the rest and closes. Resolves when the connection is closed. */
  async close(): Promise<void> {
    this.state = 'closed';
    this.stopTimer();
    this.outbox.clear();
    await this.client?.link?.finish();
  }

  private dial(): void {
    const { options, own, versions, stats } = this.context;
    this.state = 'dialling';
    const client = new DialledClient(
      this.setup.target.address,
      options.tls === null || this.isPlain ? null : options.tls.certificates.current,
      {
        role: 'dialled',
        handshake: diallerHandshake({ own, versions: versions() }, this.setup.target, this.setup.kind),
        owner: {
          opened: (link) => {
            this.opened(link);
          },
          ended: (_link, end) => {
            this.ended(end);
          },
        },
        options,
        stats,
      },
      (frame) => {
        this.lastUsedMs = performance.now();
        this.context.receive(frame);
      },
    );
    this.client = client;
    this.startTimer(options.dialTimeoutMs, () => client.link?.destroy({ kind: 'error', code: 'ETIMEDOUT' }));
    client.dial();
  }

  private opened(link: FrameSocket): void {
    if (this.state !== 'dialling') {
      return;
    }
    this.stopTimer();
    this.state = 'up';
    this.upSinceMs = performance.now();
    this.lastUsedMs = this.upSinceMs;
    if (this.setup.idleMs !== null) {
      this.watchIdle(this.setup.idleMs);
    }
    link.on('drain', () => {
      this.flush();
    });
    this.flush();
    this.setup.onUp();
  }

  private ended(end: LinkEnd): void {
    this.client = null;
    if (this.state === 'closed') {
      return;
    }
    this.stopTimer();
    // A member that has no TLS yet closes the connection without a greeting. One that is down says nothing about TLS.
    const hasAnswered = end.kind !== 'error' || end.code !== 'ECONNREFUSED';
    const mayBePlain = this.context.options.tls?.takesPlain === true && end.kind !== 'refused' && hasAnswered;
    this.isPlain = mayBePlain && this.state === 'dialling' && !this.isPlain;
    const nowMs = performance.now();
    if (this.state === 'up' && nowMs - this.upSinceMs >= stableAfterMs) {
      this.backoff.reset();
    }
    this.outbox.expire(nowMs);
    if (this.setup.idleMs !== null && this.outbox.length === 0) {
      this.state = 'idle';
    } else {
      this.state = 'pausing';
      this.startTimer(this.backoff.nextMs(), () => {
        this.dial();
      });
    }
    this.setup.onDown(end);
  }

  private flush(): void {
    const nowMs = performance.now();
    for (let link = this.writableLink(); link !== null; link = this.writableLink()) {
      const message = this.outbox.shift(nowMs);
      if (message === undefined) {
        return;
      }
      this.transmit(link, message);
    }
  }

  /** Null while messages must wait. Little is kept in the socket, so that a message behind a slow connection can still be dropped. */
  private writableLink(): FrameSocket | null {
    const link = this.client?.link;
    return this.state === 'up' && link?.isCongested === false ? link : null;
  }

  private transmit(link: FrameSocket, message: PeerMessage): void {
    const payload = encodeMessage(message);
    if (payload.length > this.context.options.frameBytesMax) {
      this.setup.onTooLong(message, payload.length);
      return;
    }
    link.sendMessage(payload);
  }

  private watchIdle(idleMs: number): void {
    const leftMs = this.lastUsedMs + idleMs - performance.now();
    if (leftMs <= 0) {
      void this.client?.link?.finish();
      return;
    }
    this.startTimer(leftMs, () => {
      this.watchIdle(idleMs);
    });
  }

  /** One timer at a time: for the dial, the pause or the idle connection. */
  private startTimer(afterMs: number, action: () => void): void {
    this.stopTimer();
    this.timer = setTimeout(action, afterMs);
  }

  private stopTimer(): void {
    clearTimeout(this.timer ?? undefined);
    this.timer = null;
  }
}
