import { isDialable, parseAddress } from '../../../shared/lib/address.js';
import { parseClientOverrides } from './client-overrides.js';
import { parseNetworks } from './networks.js';
import { parseOrigins } from './origins.js';
import type { ListForm } from './setting-row.js';

/** What each form accepts, to follow "takes". */
export const acceptedLists: Readonly<Record<ListForm, string>> = {
  addresses: 'one or more host:port, or _service._tcp.name with SRV records, separated by commas',
  origins: 'one or more origins such as https://app.example.com, separated by commas, or * for all sites',
  names: 'one or more host names such as *.raftdb.svc, separated by commas',
  networks: 'one or more IP addresses or CIDR ranges such as 10.0.0.0/8, separated by commas',
  clientOverrides:
    'one or more CLIENT:requests=N, CLIENT:watches=N or CLIENT:lock-waits=N, separated by commas, where CLIENT is a token name or an IP address (not a range)',
};

const hostName = /^(?:\*\.)?[a-z\d_](?:[a-z\d_.-]{0,251}[a-z\d])?$/i;

/** The values of a list. Undefined if its form does not accept one of them. */
export function parseList(form: ListForm, text: string): readonly string[] | undefined {
  switch (form) {
    case 'addresses':
      return parseAddresses(text);
    case 'origins':
      return parseOrigins(text);
    case 'networks':
      return parseNetworks(text);
    case 'clientOverrides':
      return parseClientOverrides(text);
    case 'names': {
      const names = text.split(',').map((name) => name.trim().toLowerCase());
      return names.every((name) => hostName.test(name)) ? names : undefined;
    }
  }
}

function parseAddresses(text: string): readonly string[] | undefined {
  const addresses = text.split(',').map((address) => address.trim());
  return addresses.every((address) => isDialable(address) || isServiceName(address)) ? addresses : undefined;
}

/** `_http._tcp.name`: a name with SRV records. */
function isServiceName(text: string): boolean {
  return /^_[a-z0-9-]{1,62}\._tcp\.[^.]/i.test(text) && parseAddress(`${text}:1`) !== null;
}
