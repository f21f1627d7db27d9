import { nameResolver } from '../../shared/io/name-resolver.js';
import { formatAddress } from '../../shared/lib/address.js';
import { ThrottledLogger } from '../../shared/lib/throttled-logger.js';
import type { LineLogger } from '../../shared/lib/throttled-logger.js';
import { certificateFault } from '../../platform/tls/certificate-fault.js';
import type { PeerMessage } from '../../consensus/ports/member-messages.js';
import type { LinkEnd } from './frame-socket.js';
import { levelOf } from '../wire/hello.js';
import type { ChannelKind } from '../wire/hello.js';
import { refusalTexts } from '../wire/link-fault.js';
import { PeerChannel } from './peer-channel.js';
import type { DialContext } from './peer-channel.js';
import type { PeerTarget } from './peer-directory.js';
import { bulkIdleMs } from './transport-options.js';

/** A peer that refuses for longer, in milliseconds, is not just starting: it has lost its data or cannot join. */
const PATIENCE_MS = 10_000;

/** The connections that this node dials to one peer. Logs when the peer becomes reachable or unreachable. */
export class PeerClient {
  private readonly channels: Readonly<Record<ChannelKind, PeerChannel>>;
  private readonly log: ThrottledLogger;
  private failedDials = 0;
  /** Whether the last connection ended because the two programs share no version. */
  private isOtherVersion = false;
  /** Since when the peer refuses because it is still joining or starting; null: it does not. */
  private awaitedSinceMs: number | null = null;
  /** The latest fault of the peer's certificate since it was last up. */
  private lastCertificateFault: string | null = null;

  constructor(
    private readonly context: DialContext,
    readonly target: PeerTarget,
    logger: LineLogger,
  ) {
    this.log = new ThrottledLogger(logger, performance);
    this.channels = { raft: this.channel('raft'), bulk: this.channel('bulk') };
    this.publish('dialling', null);
    this.channels.raft.start();
  }

  isUp(kind: ChannelKind): boolean {
    return this.channels[kind].isUp;
  }

  /**
   * Highest level of the replicated state that the program of the peer reads; null if it is not connected. A peer that speaks no
   * version that this node requires counts as one that reads level 0, also after it has ended.
   */
  get readableLevel(): number | null {
    const { peer } = this.channels.raft;
    return peer === null ? (this.isOtherVersion ? 0 : null) : levelOf(peer.versions);
  }

  /** Whether the last attempt to connect failed and the next one is still to come. */
  isFailing(kind: ChannelKind): boolean {
    return this.channels[kind].isFailing;
  }

  send(kind: ChannelKind, message: PeerMessage): void {
    this.channels[kind].send(message);
  }

  /** The peer has just dialled this node, so it can be reached. */
  wake(): void {
    this.channels.raft.wake();
    this.channels.bulk.wake();
  }

  /** Resolves when both connections are closed. */
  async close(): Promise<void> {
    this.context.stats.peers.delete(this.target.nodeId);
    await Promise.all([this.channels.raft.close(), this.channels.bulk.close()]);
  }

  /** The connection for Raft says whether the peer is there; the one for snapshots comes and goes with its messages. */
  private channel(kind: ChannelKind): PeerChannel {
    const isLasting = kind === 'raft';
    return new PeerChannel(this.context, {
      kind,
      target: this.target,
      idleMs: isLasting ? null : bulkIdleMs,
      onUp: () => {
        if (isLasting) {
          this.cameUp();
        }
      },
      onDown: (end) => {
        if (isLasting) {
          this.wentDown(end);
        }
      },
      onTooLong: (message, bytes) => {
        this.tooLong(message, bytes);
      },
    });
  }

  private cameUp(): void {
    this.failedDials = 0;
    this.isOtherVersion = false;
    this.awaitedSinceMs = null;
    this.lastCertificateFault = null;
    this.publish('up', null);
    this.log.onChange('log', `peer ${this.name} is up`, { subject: 'peer', state: 'up' });
  }

  private wentDown(end: LinkEnd): void {
    this.failedDials += 1;
    // A peer that cannot be reached has the program that it had.
    if (end.kind === 'refused') {
      this.isOtherVersion = end.reason === 'protocolVersion';
    }
    const reason = endText(end);
    this.publish('down', reason);
    if (this.isAwaited(end)) {
      this.log.onChange('log', `peer ${this.name} is not ready yet: ${reason}`, {
        subject: 'peer',
        state: 'awaited',
      });
      return;
    }
    this.warnDown(end, reason);
    if (end.kind === 'error' && end.code === 'ECONNREFUSED' && !this.isUp('bulk')) {
      this.context.refused(this.target.nodeId);
    }
  }

  private warnDown(end: LinkEnd, reason: string): void {
    const dnsProblem = nameResolver.problemOf(this.target.address.host);
    if (end.kind === 'error') {
      this.lastCertificateFault = certificateFault(end.code) ?? this.lastCertificateFault;
    }
    // Network errors may alternate, so all of them are one state. They neither hide a bad certificate nor repeat its line.
    const state =
      end.kind === 'refused' ? `refused ${end.reason}` : (this.lastCertificateFault ?? dnsProblem ?? 'down');
    const causes = dnsProblem === null ? reason : `${reason}; ${dnsProblem}`;
    this.log.onChange('warn', `peer ${this.name} is down: ${causes}`, { subject: 'peer', state });
  }

  private isAwaited(end: LinkEnd): boolean {
    if (end.kind !== 'refused' || end.reason !== 'noCluster') {
      return false;
    }
    const nowMs = performance.now();
    this.awaitedSinceMs ??= nowMs;
    return nowMs - this.awaitedSinceMs < PATIENCE_MS;
  }

  private tooLong(message: PeerMessage, bytes: number): void {
    const { stats, options } = this.context;
    stats.countDropped('tooLong');
    this.log.sometimes(
      'warn',
      'tooLong',
      `${message.type} of ${bytes} bytes to peer ${this.name} is above frameBytesMax ${options.frameBytesMax}: dropped`,
    );
  }

  private publish(state: 'dialling' | 'up' | 'down', reason: string | null): void {
    this.context.stats.peers.set(this.target.nodeId, { state, reason, failedDials: this.failedDials });
  }

  private get name(): string {
    return `${this.target.nodeId} at ${formatAddress(this.target.address)}`;
  }
}

function endText(end: LinkEnd): string {
  switch (end.kind) {
    case 'closed':
      return 'the connection was closed';
    case 'error':
      return certificateFault(end.code) ?? end.code;
    case 'fault':
      return `the connection failed: ${end.fault}`;
    case 'refused':
      return refusalTexts[end.reason];
  }
}
