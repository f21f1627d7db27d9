import { FetchTransport } from './fetch-transport.js';
import type { ScopedTransport } from './transport.js';

/** A browser has its own authorities and certificates. */
export function defaultTransport(): ScopedTransport {
  return new FetchTransport();
}

export function tokenFileReader(): never {
  throw new TypeError('RaftdbClient: a browser cannot read tokenFile. Pass a function as token.');
}
