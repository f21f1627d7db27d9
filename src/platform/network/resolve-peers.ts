import { lookup, resolveSrv } from 'node:dns/promises';
import { formatAddress, parseAddress } from '../../shared/lib/address.js';

/** The part of `node:dns/promises` that is used. */
export interface Resolver {
  readonly addresses: (host: string) => Promise<readonly string[]>;
  readonly services: (name: string) => Promise<readonly { readonly name: string; readonly port: number }[]>;
}

export const systemResolver: Resolver = {
  addresses: async (host) => (await lookup(host, { all: true })).map(({ address }) => address),
  services: (name) => resolveSrv(name),
};

/** A resolved address of a possible member. */
export interface PeerAddress {
  /** `host:port`, where the host is an IP address. */
  readonly address: string;
  /** The configured host name, which the peer's certificate contains. Missing if an IP address was configured. */
  readonly name?: string;
}

/**
 * Resolves the targets to distinct addresses. A host name expands to all of its addresses, and `_service._tcp.name` to
 * its SRV records.
 *
 * @returns Null if a name does not resolve, because the list could then be missing nodes.
 */
export async function resolvePeers(
  targets: readonly string[],
  resolver: Resolver = systemResolver,
): Promise<PeerAddress[] | null> {
  try {
    const services = await servicesOf(targets, resolver);
    const peers = (await Promise.all(services.map((each) => allOf(each, resolver)))).flat();
    return peers.filter(({ address }, index) => peers.findIndex((each) => each.address === address) === index);
  } catch {
    return null;
  }
}

/** The targets, with SRV names replaced by their hosts and ports. Rejects if one does not resolve. */
async function servicesOf(targets: readonly string[], resolver: Resolver): Promise<string[]> {
  const expanded = await Promise.all(
    targets.map(async (target) => {
      if (parseAddress(target) !== null) {
        return [target];
      }
      const records = await resolver.services(target);
      return records.map(({ name, port }) => formatAddress({ host: name, port }));
    }),
  );
  return expanded.flat();
}

async function allOf(target: string, resolver: Resolver): Promise<PeerAddress[]> {
  const address = parseAddress(target);
  if (address === null) {
    return [];
  }
  const hosts = await resolver.addresses(address.host);
  const isNamed = !address.host.includes(':') && !/^[\d.]+$/.test(address.host);
  return hosts.map((host) => ({
    address: formatAddress({ host, port: address.port }),
    ...(isNamed ? { name: address.host } : {}),
  }));
}
