import { isLocalName } from '../../../../src/shared/lib/address.js';
import { assert } from '../../../../src/shared/lib/assert.js';
import { RaftdbError } from '../errors.js';
import type { Runtime } from '../runtime.js';
import type { TlsOptions } from '../transport/transport.js';

/** Of nodes that are told nothing else. */
const defaultPort = 8091;

/** The options of a client that decide its addresses. */
interface EndpointOptions {
  readonly endpoints: string | readonly string[] | undefined;
  readonly tls?: TlsOptions | undefined;
  readonly token?: unknown;
  readonly tokenFile?: unknown;
}

/** The addresses of the nodes. One is used until it fails. */
export class Endpoints {
  /** Whether a node has responded at one of them. */
  isConfirmed = false;
  readonly urls: readonly URL[];
  private place: number;
  private keptForRenewals: URL | null = null;

  /**
   * An address without a scheme uses HTTPS if a TLS option is set or another address uses it. So does one that would get a token,
   * unless it is loopback: a token must not travel in clear text because a scheme was left out.
   *
   * @throws RaftdbError if one is not an address with http: or https:.
   */
  constructor({ endpoints, tls, token, tokenFile }: EndpointOptions, runtime: Runtime) {
    const listed = [endpoints ?? []]
      .flat()
      .flatMap((each) => each.split(','))
      .map((each) => each.trim());
    const hasTls = Object.values(tls ?? {}).some((option) => option !== undefined);
    const scheme = hasTls || listed.some((each) => /^https:\/\//i.test(each)) ? 'https' : 'http';
    const hasToken = (token ?? tokenFile) !== undefined;
    this.urls = listed
      .filter((each) => each !== '')
      .map((each) => parse(each, hasToken && !isLocalName(parse(each, scheme).hostname) ? 'https' : scheme));
    if (this.urls.length === 0) {
      throw noEndpoint('The client needs `endpoints`');
    }
    // Clients that start together spread over the nodes.
    this.place = Math.floor(runtime.random() * this.urls.length);
  }

  get forRenewals(): URL {
    return this.keptForRenewals ?? this.current;
  }

  get count(): number {
    return this.urls.length;
  }

  /** The hosts that need a DNS lookup, each once. */
  get hostNames(): readonly string[] {
    const hosts = new Set(this.urls.map(({ hostname }) => hostname));
    return [...hosts].filter((host) => !/^(?:\[.*|[\d.]+|localhost)$/.test(host));
  }

  get current(): URL {
    return this.at(this.place);
  }

  /** The one that follows `endpoint`, for a call that moves on by itself. */
  after(endpoint: URL): URL {
    return this.at(this.urls.indexOf(endpoint) + 1);
  }

  /** Goes on to `next`, unless another request has done that already. */
  leave(failed: URL, next: URL = this.after(failed)): void {
    if (this.current === failed) {
      this.place = this.urls.indexOf(next);
    }
    if (this.keptForRenewals === failed) {
      this.keptForRenewals = null;
    }
  }

  /** As {@link leave}, but renewals stay: an overloaded node serves them first, and the next may take seconds to accept a connection. */
  leaveOverloaded(overloaded: URL): void {
    const { forRenewals } = this;
    this.leave(overloaded);
    this.keptForRenewals = forRenewals;
  }

  private at(place: number): URL {
    const url = this.urls[place % this.urls.length];
    assert(url !== undefined, 'there is always an endpoint');
    return url;
  }
}

/** An address without a scheme gets `scheme`, and by default the port of a node. */
function parse(text: string, scheme: 'http' | 'https'): URL {
  const hasScheme = /^[a-z]+:\/\//i.test(text);
  const url = parseUrl(hasScheme ? text : `${scheme}://${text}`);
  // The URL standard takes a number for an address: 8091 would be 0.0.31.155.
  const isNumber = /^(?:[a-z]+:\/\/)?\d+(?:[:/]|$)/i.test(text);
  if (isNumber || url === null || !/^https?:$/.test(url.protocol)) {
    throw noEndpoint(`${text} is not a valid endpoint`);
  }
  if (!hasScheme && !/:\d+(?:\/|$)/.test(text)) {
    url.port = String(defaultPort);
  }
  url.pathname = url.pathname.replace(/\/+$/, '');
  return url;
}

function noEndpoint(what: string): RaftdbError {
  return new RaftdbError(`${what}: specify the addresses of the nodes, such as http://localhost:8091.`, {
    code: 'INVALID_PARAMETER',
    status: null,
  });
}

/** `URL.parse` is missing in Safari 17, and in the jsdom of Jest 29. */
function parseUrl(text: string): URL | null {
  try {
    return new URL(text);
  } catch {
    return null;
  }
}
