import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { parseBind } from '../../../../src/lib/address.js';
import { isLoopback } from './listen-address.js';
import { Refusal } from './refusal.js';

/** What the proxy serves. `GET /lease` is missing, because it is for administrators. */
const routes: readonly (readonly [path: RegExp, methods: string])[] = [
  [/^\/key$/, 'DELETE, GET, HEAD, POST'],
  [/^\/key\//, 'DELETE, GET, HEAD, PUT'],
  [/^\/increment\//, 'POST'],
  [/^\/(?:txn|batch|lease)$/, 'POST'],
  [/^\/lease\/[^/]+$/, 'DELETE, GET, HEAD'],
  [/^\/lease\/[^/]+\/keepalive$/, 'POST'],
  [/^\/lock\//, 'DELETE, GET, HEAD, POST'],
  [/^\/(?:lock|watch|livez)$/, 'GET, HEAD'],
];

/** Another proxy on the way to a node may decode and resolve it, which would lead to any route. Some take a backslash for a slash. */
const dotSegment = /(?:[/\\]|%2f|%5c)(?:\.|%2e){1,2}(?:$|[/\\;]|%2f|%5c)/i;

/**
 * Decides whether a request may use the proxy's token.
 *
 * @returns Its path. @throws Refusal.
 */
export function admit({ method = '', url = '', headers }: IncomingMessage): string {
  requireLocalProgram(headers);
  const [path = ''] = url.split(/[?#]/, 1);
  const allow = routes.find(([pattern]) => pattern.test(path))?.[1];
  if (allow === undefined) {
    throw new Refusal(
      'FORBIDDEN',
      'The proxy serves only /key, /increment, /txn, /batch, /lease, /lock and /watch. Call a node for other routes.',
    );
  }
  if (!allow.split(', ').includes(method)) {
    throw new Refusal('METHOD_NOT_ALLOWED', `Allowed methods: ${allow}.`, { allow });
  }
  if (dotSegment.test(path)) {
    throw new Refusal(
      'INVALID_KEY',
      'The proxy refuses a path with the segment . or .. in it. Use such a key in POST /txn.',
    );
  }
  return path;
}

function requireLocalProgram(headers: IncomingHttpHeaders): void {
  // Node's `fetch` sends `Sec-Fetch-Mode` too, and PowerShell has the user agent of a browser.
  if (headers.origin !== undefined || headers['sec-fetch-site'] !== undefined) {
    throw new Refusal(
      'CROSS_SITE',
      'The proxy serves no browser, because any web page could use its token. Call a node instead.',
    );
  }
  // A page whose name was made to resolve to this machine sends neither of those headers with a read.
  if (!isLoopback(parseBind(headers.host ?? 'localhost')?.host ?? '')) {
    throw new Refusal('MISDIRECTED', 'The Host header must be localhost or a loopback address, also on a Unix socket.');
  }
  if (headers.authorization !== undefined) {
    throw new Refusal(
      'FORBIDDEN',
      'The proxy uses its own token for all callers. Remove the Authorization header, or call a node.',
    );
  }
}
