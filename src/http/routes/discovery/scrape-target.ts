import { formatAddress, parseAddress } from '../../../lib/address.js';
import { decodeText } from '../../../lib/bytes.js';
import type { StoredValue } from '../../../state-machine/index.js';

export interface ScrapeTarget {
  /** `host:port`. */
  readonly address: string;
  /** Null if the instance has registered no URL. */
  readonly scheme: 'http' | 'https' | null;
}

/** The members of an object that can hold the address. The first one that does is used. */
const addressMembers = ['url', 'address'];

const defaultPorts = { http: '80', https: '443' } as const;

/** Where a registered instance listens. Null if its value names no address: the registry accepts any value. */
export function scrapeTargetOf({ value, isBytes }: Pick<StoredValue, 'value' | 'isBytes'>): ScrapeTarget | null {
  const parsed: unknown = isBytes === true ? null : JSON.parse(decodeText(value));
  const candidates =
    typeof parsed === 'object' && parsed !== null
      ? addressMembers.map((name): unknown => Reflect.get(parsed, name))
      : [parsed];
  const targets = candidates.map((each) => (typeof each === 'string' ? parseTarget(each.trim()) : null));
  return targets.find((target) => target !== null) ?? null;
}

/** Only the scheme, host and port of a URL are used, so its credentials stay out of Prometheus's labels. */
function parseTarget(text: string): ScrapeTarget | null {
  if (!/^https?:\/\//i.test(text) || !URL.canParse(text)) {
    return targetAt(text, null);
  }
  const { protocol, hostname, port } = new URL(text);
  const scheme = protocol === 'https:' ? 'https' : 'http';
  return targetAt(`${hostname}:${port === '' ? defaultPorts[scheme] : port}`, scheme);
}

function targetAt(hostAndPort: string, scheme: ScrapeTarget['scheme']): ScrapeTarget | null {
  const address = parseAddress(hostAndPort);
  return address === null ? null : { address: formatAddress(address), scheme };
}
