import type { Socket } from 'node:net';
import { createServer } from 'node:tls';
import type { Server, TlsOptions, TLSSocket } from 'node:tls';
import { certificateFault } from './certificate-fault.js';
import type { RenewedCertificates } from './renewed-certificates.js';

/**
 * First byte of a TLS connection: a handshake record. HTTP begins with a letter, and a peer with the length of a short
 * frame.
 */
const handshakeRecord = 0x16;

export interface MixedPortOptions {
  readonly certificates: RenewedCertificates;
  /** The TLS options other than the certificates. */
  readonly tls: TlsOptions;
  /** How long a client may take until the connection is secure, in milliseconds. */
  readonly handshakeTimeoutMs: number;
  /** Gets the TLS socket, and the TCP socket below it that was passed to `take`. */
  readonly onSecure: (socket: TLSSocket, tcp: Socket) => void;
  /** Gets a connection without TLS, with all of its bytes still unread. */
  readonly onPlain: (socket: Socket) => void;
  /** Called for each handshake that failed, with the reason and the address of the other side. */
  readonly onFailure: (reason: string, from: string) => void;
}

/** Detects TLS by the first byte of a connection, so that one port can serve or refuse both kinds. */
export class MixedPort {
  private readonly server: Server;
  /** The remote address of each TCP socket, which a closed socket no longer reports. */
  private readonly addresses = new WeakMap<Socket, string>();

  constructor(private readonly options: MixedPortOptions) {
    this.server = createServer(this.secureOptions(), (socket) => {
      if (socket.getPeerX509Certificate() === undefined) {
        // Node takes every resumed session without a certificate for an authorized one.
        Object.assign(socket, { authorized: false });
      }
      options.onSecure(socket, tcpSocketOf(socket));
    });
    this.server.on('tlsClientError', (error: NodeJS.ErrnoException, socket) => {
      options.onFailure(reasonOf(error, socket), this.addresses.get(tcpSocketOf(socket)) ?? 'unknown');
      socket.destroy();
    });
    options.certificates.onRenewed(() => {
      // This replaces all options of the context, so the unchanged ones are passed again.
      this.server.setSecureContext(this.secureOptions());
    });
  }

  /**
   * Takes a new connection, of which nothing was read, and owns it until `onSecure` or `onPlain`. Its error listener
   * stays until it is closed, so the next owner needs none.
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
        // An HTTP server allows half-open connections, which Node would never close with TLS.
        Object.assign(socket, { allowHalfOpen: false });
        this.server.emit('connection', socket);
      } else {
        // The bytes flow only from the next tick on, so the new owner can still add its listener, or pause again.
        this.options.onPlain(socket.resume());
      }
    });
  }

  private secureOptions(): TlsOptions {
    const { certificates, tls, handshakeTimeoutMs } = this.options;
    const { cert, key, ca } = certificates.current;
    return { ...tls, handshakeTimeout: handshakeTimeoutMs, cert, key, ...(ca === null ? {} : { ca }) };
  }
}

/**
 * Node has no documented way from a TLS socket to the one that it wraps. Without this field, no HTTPS request succeeds.
 */
function tcpSocketOf(socket: TLSSocket): Socket {
  return (socket as TLSSocket & { readonly _parent: Socket })._parent;
}

/** Why a handshake failed. It contains nothing that the other side sent. */
function reasonOf({ code, message }: NodeJS.ErrnoException, { authorizationError }: TLSSocket): string {
  // Node closes a connection whose certificate it rejects, and reports only that it was closed.
  return certificateFault(String(authorizationError)) ?? code ?? message.slice(0, 100);
}
