import { NodeTransport } from './node-transport.js';
import type { TlsOptions, Transport } from './transport.js';

/** The transport of a client that is given none. The build for browsers has default-transport.browser.ts in its place. */
export function defaultTransport(tls: TlsOptions | undefined): Transport {
  return new NodeTransport(tls);
}
