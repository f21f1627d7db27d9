import type { Socket } from 'node:net';
import { createServer } from 'node:tls';
import type { Server, TlsOptions, TLSSocket } from 'node:tls';
import { certificateFault } from './certificate-fault.js';
import type { RenewedCertificates } from './renewed-certificates.js';

/** First byte of a TLS connection: a handshake record. HTTP begins with a letter, and a peer with the length of a short frame. */
const handshakeRecord = 0x16;

export interface MixedPortOptions {
  readonly certificates: RenewedCertificates;
  /** What holds for the port besides its certificates. */
  readonly tls: TlsOptions;
  /** How long a client may take until the connection is secure, in milliseconds. */
  readonly handshakeTimeoutMs: number;
  readonly onSecure: (socket: TLSSocket) => void;
  /** A connection without TLS: nothing of it was read. */
  readonly onPlain: (socket: Socket) => void;
  /** Called for each handshake that failed, with the reason and the address of the other side. */
  readonly onFailure: (reason: string, from: string) => void;
}

/** Tells connections with TLS from those without by their first byte, so that one port can take both and answer both. */
export class MixedPort {
  private readonly server: Server;
  /** Where connections come from: a socket does not know it any more after its end. */
  private readonly addresses = new WeakMap<Socket, string>();

  constructor(private readonly options: MixedPortOptions) {
    this.server = createServer(this.secureOptions(), (socket) => {
      if (socket.getPeerX509Certificate() === undefined) {
        // Node takes every resumed session without a certificate for an authorized one.
        Object.assign(socket, { authorized: false });
      }
      options.onSecure(socket);
    });
    this.server.on('tlsClientError', (error: NodeJS.ErrnoException, socket) => {
      options.onFailure(reasonOf(error, socket), this.addressOf(socket));
      socket.destroy();
    });
    options.certificates.onRenewed(() => {
      // It replaces all options of the context, those that stay included.
      this.server.setSecureContext(this.secureOptions());
    });
  }

  /**
   * Takes a new connection, of which nothing was read, and owns it until `onSecure` or `onPlain`. Its error listener stays until it is
   * closed, so the next owner needs none.
   */
  take(socket: Socket): void {
    const destroy = (): void => {
      socket.destroy();
    };
    this.addresses.set(socket, socket.remoteAddress ?? 'unknown');
    const timer = setTimeout(destroy, this.options.handshakeTimeoutMs);
    socket.on('error', destroy);
    // An HTTP server allows half-open connections, so Node would keep one that ends before its first byte.
    socket.once('end', destroy);
    socket.once('close', () => {
      clearTimeout(timer);
    });
    socket.once('data', (chunk: Buffer) => {
      clearTimeout(timer);
      socket.off('end', destroy);
      socket.pause();
      socket.unshift(chunk);
      if (chunk[0] === handshakeRecord) {
        // A server of HTTP leaves connections half open, which Node would not close with TLS.
        Object.assign(socket, { allowHalfOpen: false });
        this.server.emit('connection', socket);
      } else {
        this.options.onPlain(socket);
        socket.resume();
      }
    });
  }

  /** A secure socket keeps the one that it was made from, in a field that Node does not document. */
  private addressOf(socket: TLSSocket): string {
    const { _parent: below } = socket as { readonly _parent?: Socket };
    return (below && this.addresses.get(below)) ?? socket.remoteAddress ?? 'unknown';
  }

  private secureOptions(): TlsOptions {
    const { certificates, tls, handshakeTimeoutMs } = this.options;
    const { cert, key, ca } = certificates.current;
    return { ...tls, handshakeTimeout: handshakeTimeoutMs, cert, key, ...(ca === null ? {} : { ca }) };
  }
}

/** The reason of a failed handshake without what the other side sent. */
function reasonOf({ code, message }: NodeJS.ErrnoException, { authorizationError }: TLSSocket): string {
  // Node closes a connection whose certificate does not count, and reports only that it was closed.
  return certificateFault(String(authorizationError)) ?? code ?? message.slice(0, 100);
}
