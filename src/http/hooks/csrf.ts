import type { IncomingHttpHeaders } from 'node:http';
import { Problem } from '../../services/context/problem.js';
import { isWrite } from '../requests/api-request.js';

/** An allow-list, because browsers send more types without a preflight than those of forms, such as `text/ping`. */
const PREFLIGHTED_TYPE = /^application\/(?:json|octet-stream)\s*(?:;[^,]*)?$/i;
const FORWARDED_HOST = /(?:^|;)\s*host="?([^";\s]+)/i;
const LEASE_RENEWAL = /^\/lease\/[\da-f]+\/keepalive(?:\?|$)/i;

export interface RequestHead {
  readonly method: string;
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
}

/**
 * Refuses a write that a page of another origin makes through the user's browser, which can reach the node although the
 * page's author cannot.
 *
 * @throws Problem CROSS_SITE.
 */
export function refuseCrossSiteWrite(request: RequestHead): void {
  if (isWrite(request.method) && isCrossOrigin(request)) {
    throw new Problem(
      'CROSS_SITE',
      'This write came from a page of another origin. If the page and the node are behind one proxy, have the proxy send X-Forwarded-Host with the port.',
    );
  }
}

/**
 * Whether a write may come from a web page whose origin is not the host that it was sent to.
 *
 * Browsers send `Sec-Fetch-Site` only to HTTPS and localhost, but `Origin` with every write. Other programs send
 * neither.
 */
export function isCrossOrigin(request: RequestHead): boolean {
  const { origin, 'sec-fetch-site': site } = request.headers;
  if (site !== undefined) {
    return site !== 'same-origin' && site !== 'none';
  }
  if (origin === undefined) {
    return false;
  }
  const url = URL.parse(origin);
  // Sandboxed frames and files send `null`.
  if (url === null) {
    return true;
  }
  return !(isSentTo(url, request.headers) || needsPreflight(request) || isLeaseRenewal(request));
}

/** The scheme is not compared, because a proxy may terminate TLS. */
function isSentTo(origin: URL, headers: IncomingHttpHeaders): boolean {
  return [headers.host, forwardedHost(headers)].some(
    (host = '') => URL.parse(`${origin.protocol}//${host}`)?.host === origin.host,
  );
}

/** The `Host` that the first proxy saw. A foreign page cannot set these headers without a preflight. */
function forwardedHost(headers: IncomingHttpHeaders): string | undefined {
  const first = (name: string): string | undefined => headers[name]?.toString().split(',')[0]?.trim();
  return first('x-forwarded-host') ?? FORWARDED_HOST.exec(first('forwarded') ?? '')?.[1];
}

/**
 * A browser sends these to another origin only after a CORS preflight, which a node grants for no write. So they come
 * from a page of the same origin, even if a proxy has rewritten `Host`.
 */
function needsPreflight({ method, headers }: RequestHead): boolean {
  return (
    method !== 'POST' ||
    headers['idempotency-key'] !== undefined ||
    PREFLIGHTED_TYPE.test(headers['content-type'] ?? '') ||
    // Browsers add other schemes, such as Basic, by themselves.
    /^bearer /i.test(headers.authorization ?? '')
  );
}

/**
 * The client and the explorer renew a lease by a bare POST. Behind a proxy that hides the host or its port, refusing it
 * would cost their pages every lock. A foreign page would have to know the random id of the lease.
 */
function isLeaseRenewal({ url }: RequestHead): boolean {
  return LEASE_RENEWAL.test(url);
}
