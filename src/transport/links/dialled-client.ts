import type { ConnectionOptions } from 'node:tls';
import { ClientTCP } from '@nestjs/microservices';
import { socketLookup } from '../../shared/io/name-resolver.js';
import type { Address } from '../../shared/lib/address.js';
import type { Certificates } from '../../platform/tls/certificates.js';
import { FrameSocket, frameSocketClass } from './frame-socket.js';
import type { InboundFrame, LinkSetup } from './frame-socket.js';

/**
 * Nest's TCP client for one connection. It dials once, and logs nothing: the socket notifies `setup.owner` of what happens.
 */
export class DialledClient extends ClientTCP {
  /**
   * @param address - Resolved when {@link DialledClient.dial} is called.
   * @param certificates - Null: the connection is not secure.
   */
  constructor(
    address: Address,
    certificates: Certificates | null,
    setup: LinkSetup,
    private readonly receive: (frame: InboundFrame) => void,
  ) {
    super({
      host: address.host,
      port: address.port,
      socketClass: frameSocketClass(() => setup),
      ...(certificates && { tlsOptions: tlsOptionsOf(certificates) }),
    });
  }

  /** The connection, from {@link DialledClient.dial} to its end. */
  get link(): FrameSocket | null {
    return this.socket instanceof FrameSocket ? this.socket : null;
  }

  dial(): void {
    this.connect().catch(() => undefined);
  }

  override handleResponse(frame: InboundFrame): Promise<void> {
    this.receive(frame);
    return Promise.resolve();
  }

  override handleError(): void {
    // The owner of the connection counts and logs its end, once.
  }
}

/** Without the authority, any public certificate would pass. Node checks the name that was dialled. */
function tlsOptionsOf({ cert, key, ca }: Certificates): ConnectionOptions {
  return { cert, key, ca: ca ?? [], minVersion: 'TLSv1.3', rejectUnauthorized: true, lookup: socketLookup() };
}
