import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { Inject, Injectable, Logger } from '@nestjs/common';
import { MetadataScanner } from '@nestjs/core';
import { ServerTCP } from '@nestjs/microservices';
import type { PatternMetadata } from '@nestjs/microservices';
import { ListenerMetadataExplorer } from '@nestjs/microservices/listener-metadata-explorer.js';
import { assert } from '../../shared/lib/assert.js';
import type { PeerMessage } from '../../consensus/ports/member-messages.js';
import { AllowedAddresses } from '../../platform/network/allowed-addresses.js';
import { isNamed } from '../../platform/tls/certificate-names.js';
import { MixedPort } from '../../platform/tls/mixed-port.js';
import { AcceptedLinks } from './accepted-links.js';
import { FrameSocket, frameSocketClass } from './frame-socket.js';
import type { InboundFrame } from './frame-socket.js';
import { readMessage } from './read-message.js';
import { ThrottledLogger } from '../../shared/lib/throttled-logger.js';
import { TRANSPORT_OPTIONS } from './transport-options.js';
import type { PeerTls, TransportOptions } from './transport-options.js';

/**
 * Listens to peers as the strategy of a Nest microservice:
 * `app.connectMicroservice({ strategy: app.get(PeerServer) })`.
 *
 * It is Nest's TCP server with binary frames, a limit on connections, and a start that fails if the port cannot be used.
 */
@Injectable()
export class PeerServer extends ServerTCP {
  private readonly log = new ThrottledLogger(new Logger('PeerServer'), performance);
  /** Null: connections are not secure. */
  private readonly secure: MixedPort | null;
  /** By the type of message. */
  private readonly handlers = new Map<PatternMetadata, (message: PeerMessage) => void>();

  constructor(
    @Inject(TRANSPORT_OPTIONS) options: TransportOptions,
    private readonly links: AcceptedLinks,
    private readonly addresses: AllowedAddresses,
  ) {
    const socketClass = frameSocketClass((socket) => links.setup(socket instanceof TLSSocket || addresses.has(socket)));
    super({ host: options.bindHost, port: options.bindPort, socketClass });
    this.secure = options.tls && this.securePort(options.tls, options.helloTimeoutMs);
  }

  /** The port on which the server listens; null while it does not. */
  get boundPort(): number | null {
    const address = this.server.address();
    return address === null || typeof address === 'string' ? null : address.port;
  }

  /** Calls back once: without an argument when it listens, or with the error. */
  override listen(callback: (error?: unknown) => void): void {
    const refused = (error: Error): void => {
      callback(error);
    };
    this.server.once('error', refused);
    this.server.listen(this.port, this.host, () => {
      this.server.off('error', refused);
      callback();
    });
  }

  override bindHandler(socket: Socket): void {
    if (!this.links.admit()) {
      socket.destroy();
      return;
    }
    this.trackOpenSocket(socket);
    if (this.secure === null) {
      this.attachPlain(socket);
    } else {
      this.links.hold(socket);
      this.secure.take(socket);
    }
  }

  /** The handshake refuses an address that is still not allowed after the lookup. */
  private attachPlain(socket: Socket): void {
    if (this.addresses.has(socket)) {
      this.attach(socket);
      return;
    }
    this.links.hold(socket);
    socket.on('error', () => socket.destroy());
    socket.pause();
    void this.addresses.lookUp(socket).then(() => {
      if (!socket.destroyed) {
        this.attach(socket.resume());
      }
    });
  }

  private attach(socket: Socket): void {
    this.links.release(socket);
    const link = this.getSocketInstance(socket);
    if (link instanceof FrameSocket) {
      this.links.add(link);
    }
    link.on('message', (frame: InboundFrame) => {
      this.receive(frame);
    });
  }

  /** Registers the `@EventPattern` methods of a controller, without the wrappers that Nest puts around them (ADR 14). */
  routeTo(controller: object): void {
    for (const { patterns, targetCallback } of new ListenerMetadataExplorer(new MetadataScanner()).explore(
      controller,
    )) {
      for (const pattern of patterns) {
        this.handlers.set(pattern, targetCallback.bind(controller));
      }
    }
  }

  /**
   * Passes the message of a frame to the method whose pattern is its type, which has run when this returns. Frames of
   * connections that this node dialled come here too.
   */
  receive(frame: InboundFrame): void {
    try {
      const message = readMessage(frame, this.links.identity?.nodeId ?? null);
      if (message !== null) {
        const handler = this.handlers.get(message.type);
        assert(handler !== undefined, 'every type of message has a handler');
        handler(message);
      }
    } catch (error) {
      // The connection would swallow the error. It is a broken invariant, so the process must stop.
      process.nextTick(() => {
        throw error;
      });
    }
  }

  private securePort({ certificates, names, takesPlain }: PeerTls, handshakeTimeoutMs: number): MixedPort {
    const logRefusal = (reason: string, from = 'unknown'): void => {
      this.log.sometimes('warn', reason, `connection from ${from} to the peer port was refused: ${reason}`);
    };
    const refuse = (socket: Socket, reason: string): void => {
      logRefusal(reason, socket.remoteAddress);
      socket.destroy();
    };
    return new MixedPort({
      certificates,
      tls: { minVersion: 'TLSv1.3', requestCert: true, rejectUnauthorized: true },
      handshakeTimeoutMs,
      onSecure: (socket) => {
        if (names.length === 0 || isNamed(socket.getPeerCertificate(), names)) {
          this.attach(socket);
        } else {
          refuse(socket, 'its certificate matches no name in --peer-tls-names');
        }
      },
      onPlain: (socket) => {
        if (takesPlain) {
          this.attachPlain(socket);
        } else {
          refuse(socket, 'it does not use TLS');
        }
      },
      onFailure: (reason, from) => {
        logRefusal(`TLS failed: ${reason}`, from);
      },
    });
  }

  /** Errors of the port. {@link AcceptedLinks} counts and logs those of single connections. */
  protected override handleError(error: unknown): void {
    if (this.server.listening) {
      this.log.sometimes('warn', 'port', `peer port: ${error instanceof Error ? error.message : String(error)}`);
    }
  }
}
