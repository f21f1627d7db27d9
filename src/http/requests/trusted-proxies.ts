import { canonicalIp, networkTest, unmapped } from '../../platform/config/values/networks.js';

/** Most entries of `X-Forwarded-For` that are read. */
const HOPS_MAX = 16;

/** Finds the address of a client behind proxies. Fastify's `trustProxy` would pass on ports, and text that is no address. */
export class TrustedProxies {
  private readonly isTrusted: (address: string) => boolean;

  constructor(networks: readonly string[]) {
    this.isTrusted = networkTest(networks);
  }

  /** Each proxy appends its peer, so the last untrusted entry is the client. The client itself wrote whatever precedes it. */
  clientAddress(peer: string, forwardedFor: string): string {
    let address = unmapped(peer);
    for (const hop of forwardedFor.split(',').slice(-HOPS_MAX).reverse()) {
      const next = this.isTrusted(address) ? canonicalIp(hop.trim()) : null;
      if (next === null) {
        break;
      }
      address = next;
    }
    return address;
  }
}
