import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import type { Type } from '@nestjs/common';
import { TcpSocket } from '@nestjs/microservices';
import { socketLookup } from '../../shared/io/name-resolver.js';
import { MalformedBytesError } from '../../shared/lib/bytes.js';
import type { NodeId } from '../../raft/index.js';
import { FrameAssembler, frameHeader, frameHeaderBytes, wholeFrame } from '../wire/frame-assembler.js';
import { codeOf } from './error-code.js';
import type { Handshake, Verdict } from './handshake.js';
import { helloBytesMax } from '../wire/hello.js';
import type { Hello } from '../wire/hello.js';
import type { LinkFault, RefusalReason } from '../wire/link-fault.js';
import { LinkProbe } from './link-probe.js';
import type { PeerStats } from './peer-stats.js';
import { closeGraceMs, socketBytesMax } from './transport-options.js';
import type { TransportOptions } from './transport-options.js';

const keepAliveDelayMs = 5000;

/** Copying a payload of up to this length behind its header costs less than a second write to the stream. */
const joinedBytesMax = 2048;

/** What a connection emits as `message`. */
export interface InboundFrame {
  readonly link: FrameSocket;
  /** Not shared with other frames; views of it may be kept. */
  readonly payload: Uint8Array;
}

/** Why a connection ended. `closed`: one of the sides closed it without an error. */
export type LinkEnd =
  | { readonly kind: 'closed' }
  | { readonly kind: 'error'; readonly code: string }
  | { readonly kind: 'fault'; readonly fault: LinkFault }
  | {
      readonly kind: 'refused';
      readonly by: 'us' | 'peer';
      readonly reason: RefusalReason;
      /** Id that the other side gave; null: none. */
      readonly from: NodeId | null;
    };

/** Notified when the connection opens and ends. */
export interface LinkOwner {
  /** Both greetings were accepted; messages may follow. */
  opened(link: FrameSocket, peer: Hello): void;
  /** The connection has ended. Called once, also if it never opened. */
  ended(link: FrameSocket, end: LinkEnd): void;
}

export interface LinkSetup {
  readonly role: 'dialled' | 'accepted';
  readonly handshake: Handshake;
  readonly owner: LinkOwner;
  readonly stats: PeerStats;
  readonly options: TransportOptions;
}

/** A class whose constructor takes only the socket, as Nest requires. */
export function frameSocketClass(setup: (socket: Socket) => LinkSetup): Type<FrameSocket> {
  return class extends FrameSocket {
    constructor(socket: Socket) {
      super(socket, setup(socket));
    }
  };
}

/**
 * One connection between two nodes: binary frames below Nest's TCP transport.
 *
 * The first frame of either side is its greeting. Afterwards frames flow both ways; an empty one only shows that its
 * sender is alive. Reading is never paused, so two nodes that send much to each other cannot wait for one another.
 */
export class FrameSocket extends TcpSocket {
  /** The other side; null before its greeting was accepted. */
  peer: Hello | null = null;
  /** Address of the other side, for a log line; empty before the connection is up. */
  remote = '';
  private phase: 'greeting' | 'open' | 'closing' = 'greeting';
  private cause: LinkEnd | null = null;
  private readonly assembler = new FrameAssembler(helloBytesMax);
  private readonly probe: LinkProbe;
  private readonly uncork: () => void = this.socket.uncork.bind(this.socket);
  private helloTimer: NodeJS.Timeout | null = null;
  private frameTimer: NodeJS.Timeout | null = null;
  private frameStartedMs: number | null = null;
  private closeTimer: NodeJS.Timeout | null = null;

  constructor(
    socket: Socket,
    private readonly setup: LinkSetup,
  ) {
    super(socket);
    this.probe = new LinkProbe(setup.role, {
      send: () => {
        this.write(new Uint8Array(0));
      },
      silent: () => {
        this.fail('silent');
      },
    });
    socket.on('error', (error: Error) => {
      this.cause ??= { kind: 'error', code: codeOf(error) };
    });
    socket.once('close', () => {
      this.closed();
    });
    if (setup.role === 'accepted') {
      this.begin();
    } else {
      socket.once(socket instanceof TLSSocket ? 'secureConnect' : 'connect', () => {
        this.begin();
      });
    }
  }

  /** Whether messages may be sent and delivered. */
  get isOpen(): boolean {
    return this.phase === 'open';
  }

  /** Whether further messages should wait. If so, the socket emits `drain` once the kernel has taken everything. */
  get isCongested(): boolean {
    return this.socket.writableLength >= socketBytesMax && this.socket.writableNeedDrain;
  }

  /** Nest calls this for a connection without TLS. */
  override connect(port: number, host: string): this {
    this.socket.connect({ port, host, lookup: socketLookup() });
    return this;
  }

  /** Closes the connection because of a fault of the other side, and counts it. */
  fail(fault: LinkFault): void {
    if (this.phase === 'closing') {
      return;
    }
    this.setup.stats.countFault(fault);
    this.destroy({ kind: 'fault', fault });
  }

  /** Closes the connection at once. @param end - Reported to the owner. */
  destroy(end: LinkEnd = { kind: 'closed' }): void {
    this.cause ??= end;
    this.leave();
    this.socket.destroy();
  }

  /**
   * Closes the connection once everything written is sent, at the latest after {@link closeGraceMs}. Resolves when it is closed.
   */
  async finish(lastFrame?: Uint8Array): Promise<void> {
    const { socket } = this;
    const isConnected = !socket.connecting && !socket.destroyed;
    this.leave();
    if (isConnected && lastFrame !== undefined) {
      this.write(lastFrame);
    }
    if (isConnected) {
      socket.end();
      this.closeTimer ??= setTimeout(() => socket.destroy(), closeGraceMs);
    } else {
      socket.destroy();
    }
    if (!socket.closed) {
      await new Promise((resolve) => socket.once('close', resolve));
    }
  }

  protected override handleSend(payload: Uint8Array): void {
    const { stats, options } = this.setup;
    const unsentBytes = this.socket.writableLength;
    if (!this.isOpen || (unsentBytes > 0 && unsentBytes + payload.length > options.outboxBytesMax)) {
      stats.countDropped(this.isOpen ? 'outboxFull' : 'closed');
      return;
    }
    stats.framesSent += 1;
    stats.bytesSent += frameHeaderBytes + payload.length;
    this.write(payload);
  }

  protected override handleData(chunk: Buffer): void {
    if (this.phase === 'closing') {
      return;
    }
    this.probe.received();
    const completedBefore = this.assembler.completed;
    const fault = this.assembler.push(chunk, (payload) => this.take(payload));
    if (fault !== null) {
      this.fail(this.phase === 'greeting' ? 'notAPeer' : fault);
      return;
    }
    this.watchFrame(this.assembler.completed !== completedBefore);
  }

  private begin(): void {
    this.remote = this.socket.remoteAddress ?? 'unknown';
    // Frames are batched already: waiting for acknowledgements would only cost time.
    this.socket.setNoDelay(true);
    this.socket.setKeepAlive(true, keepAliveDelayMs);
    this.helloTimer = setTimeout(() => {
      this.fail('helloTimeout');
    }, this.setup.options.helloTimeoutMs);
    const opening = this.setup.handshake.opening();
    if (opening !== null) {
      this.write(opening);
    }
  }

  /** Takes one frame. @returns False if the connection takes no more. */
  private take(payload: Uint8Array): boolean {
    if (this.phase === 'greeting') {
      this.greet(payload);
    } else if (payload.length > 0 && this.isOpen) {
      const { stats } = this.setup;
      stats.framesReceived += 1;
      stats.bytesReceived += frameHeaderBytes + payload.length;
      this.socket.emit('message', { link: this, payload } satisfies InboundFrame);
    }
    return this.isOpen;
  }

  private greet(firstFrame: Uint8Array): void {
    let verdict: Verdict;
    try {
      verdict = this.setup.handshake.judge(firstFrame);
    } catch (error) {
      if (!(error instanceof MalformedBytesError)) {
        throw error;
      }
      this.fail('notAPeer');
      return;
    }
    if (verdict.kind === 'refused') {
      this.refuse(verdict);
      return;
    }
    if (verdict.answer !== null) {
      this.write(verdict.answer);
    }
    clearTimeout(this.helloTimer ?? undefined);
    this.phase = 'open';
    this.peer = verdict.peer;
    this.assembler.payloadBytesMax = this.setup.options.frameBytesMax;
    this.probe.start();
    this.setup.owner.opened(this, verdict.peer);
  }

  private refuse({ by, reason, from, answer }: Extract<Verdict, { kind: 'refused' }>): void {
    if (by === 'us') {
      this.setup.stats.countRefused(reason);
    }
    this.cause ??= { kind: 'refused', by, reason, from };
    void this.finish(answer ?? undefined);
  }

  /** Everything that is written in one turn of the event loop is sent by one system call. */
  private write(payload: Uint8Array): void {
    if (this.socket.writableCorked === 0) {
      this.socket.cork();
      process.nextTick(this.uncork);
    }
    if (payload.length <= joinedBytesMax) {
      this.socket.write(wholeFrame(payload));
      return;
    }
    this.socket.write(frameHeader(payload));
    this.socket.write(payload);
  }

  /** The deadline of a frame is absolute: bytes that trickle in do not move it. */
  private watchFrame(isAnother: boolean): void {
    if (!this.assembler.isPartial) {
      this.frameStartedMs = null;
      return;
    }
    if (isAnother || this.frameStartedMs === null) {
      this.frameStartedMs = performance.now();
    }
    this.frameTimer ??= this.frameDeadline(this.setup.options.frameTimeoutMs);
  }

  /** One timer serves many frames: when it fires, it checks for how long the current one has been arriving. */
  private frameDeadline(afterMs: number): NodeJS.Timeout {
    return setTimeout(() => {
      this.frameTimer = null;
      if (this.frameStartedMs === null) {
        return;
      }
      const leftMs = this.frameStartedMs + this.setup.options.frameTimeoutMs - performance.now();
      if (leftMs <= 0) {
        this.fail('frameTimeout');
        return;
      }
      this.frameTimer = this.frameDeadline(leftMs);
    }, afterMs);
  }

  /** Stops delivering and accepting messages. */
  private leave(): void {
    this.phase = 'closing';
    this.probe.stop();
  }

  private closed(): void {
    this.leave();
    for (const timer of [this.helloTimer, this.frameTimer, this.closeTimer]) {
      clearTimeout(timer ?? undefined);
    }
    this.setup.owner.ended(this, this.cause ?? { kind: 'closed' });
  }
}
