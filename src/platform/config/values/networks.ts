import { BlockList, isIP, SocketAddress } from 'node:net';

interface Network {
  readonly address: string;
  readonly prefixBits: number;
  readonly family: 'ipv4' | 'ipv6';
}

/** IP addresses and CIDR ranges, separated by commas. Undefined if one is invalid. */
export function parseNetworks(text: string): readonly string[] | undefined {
  const entries = text.split(',').map((entry) => entry.trim());
  return entries.every((entry) => networkOf(entry) !== null) ? entries : undefined;
}

/** A test whether an IP address is in one of these networks. */
export function networkTest(networks: readonly string[]): (address: string) => boolean {
  const list = new BlockList();
  for (const { address, prefixBits, family } of networks.flatMap((text) => networkOf(text) ?? [])) {
    list.addSubnet(address, prefixBits, family);
  }
  return (address) => list.check(address, address.includes(':') ? 'ipv6' : 'ipv4');
}

/** Parses `10.0.0.0/8` or a single address; null for anything else. */
export function networkOf(text: string): Network | null {
  const [, address = '', bits] = /^([^/%]+)(?:\/(\d{1,3}))?$/.exec(text) ?? [];
  const version = isIP(address);
  const [family, bitsMax] = version === 4 ? (['ipv4', 32] as const) : (['ipv6', 128] as const);
  const prefixBits = Number(bits ?? bitsMax);
  return version === 0 || prefixBits > bitsMax ? null : { address, prefixBits, family };
}

/** One spelling for each IP address, without brackets, port or zone. Null if the text is no address. */
export function canonicalIp(text: string): string | null {
  const bare = (/^\[(.+)\](?::\d+)?$/.exec(text) ?? /^([\d.]+):\d+$/.exec(text))?.[1] ?? text;
  const [address = ''] = bare.split('%');
  const version = isIP(address);
  return version === 0
    ? null
    : unmapped(new SocketAddress({ address, family: version === 4 ? 'ipv4' : 'ipv6' }).address);
}

/** A dual-stack socket reports the IPv4 address `10.0.0.1` as `::ffff:10.0.0.1`. */
export function unmapped(address: string): string {
  return address.startsWith('::ffff:') && address.includes('.') ? address.slice('::ffff:'.length) : address;
}
