import { formatAddress, isWildcardHost, parseAddress, parseBind } from '../../../shared/lib/address.js';
import { decodeText } from '../../../shared/lib/bytes.js';
import type { StoredValue } from '../../../state-machine/index.js';

export interface ScrapeTarget {
  /** `host:port`. */
  readonly address: string;
  /** Null if the instance has registered no URL. */
  readonly scheme: 'http' | 'https' | null;
}

const defaultPorts = { http: '80', https: '443' } as const;

/** Where a registered instance listens. Null if its value names no address: the registry accepts any value. */
export function scrapeTargetOf({ value, isBytes }: Pick<StoredValue, 'value' | 'isBytes'>): ScrapeTarget | null {
  const parsed: unknown = isBytes === true ? null : JSON.parse(decodeText(value));
  const candidates = typeof parsed === 'object' && parsed !== null ? candidatesOf(parsed) : [parsed];
  const targets = candidates.map((each) => (typeof each === 'string' ? parseTarget(each.trim()) : null));
  return targets.find((target) => target !== null) ?? null;
}

/** The possible addresses in an object. The first valid one is used. */
function candidatesOf({
  url,
  address,
  host,
  port,
}: Partial<Record<'url' | 'address' | 'host' | 'port', unknown>>): unknown[] {
  return [url, address, ...[address, host].map((each) => joinAddress({ host: each, port }))];
}

/** Null for a wildcard, as in the result of `server.address()`: Prometheus would scrape its own machine. */
function joinAddress({ host, port }: Record<'host' | 'port', unknown>): string | null {
  const parsed = typeof host === 'string' ? parseBind(host.trim()) : null;
  if (parsed === null || isWildcardHost(parsed.host)) {
    return null;
  }
  const number = parsed.port ?? (typeof port === 'string' && /^\d+$/.test(port.trim()) ? Number(port) : port);
  return typeof number === 'number' ? formatAddress({ host: parsed.host, port: number }) : null;
}

/** Only the scheme, host and port of a URL are used, so its credentials stay out of Prometheus's labels. */
function parseTarget(text: string): ScrapeTarget | null {
  const url = /^https?:\/\//i.test(text) ? URL.parse(text) : null;
  if (url === null) {
    return targetAt(text, null);
  }
  const { protocol, hostname, port } = url;
  const scheme = protocol === 'https:' ? 'https' : 'http';
  return targetAt(`${hostname}:${port === '' ? defaultPorts[scheme] : port}`, scheme);
}

function targetAt(hostAndPort: string, scheme: ScrapeTarget['scheme']): ScrapeTarget | null {
  const address = parseAddress(hostAndPort);
  return address === null ? null : { address: formatAddress(address), scheme };
}
