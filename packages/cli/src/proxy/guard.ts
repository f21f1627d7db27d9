import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { parseBind } from '../../../../src/shared/lib/address.js';
import type { Method } from '../../../client/src/index.js';
import { findRoute, isProxied } from '../../../client/src/requests/routes.js';
import type { ProxiedRoute } from '../../../client/src/requests/routes.js';
import { isLoopback } from './listen-address.js';
import { Refusal } from './refusal.js';

export interface Admitted {
  readonly route: ProxiedRoute;
  /** The method for the node. */
  readonly method: Method;
  readonly path: string;
}

const methods = ['DELETE', 'GET', 'HEAD', 'PATCH', 'POST', 'PUT'] as const;

/** Another proxy on the way to a node may decode and resolve it, which would lead to any route. Some take a backslash for a slash. */
const dotSegment = /(?:[/\\]|%2f|%5c)(?:\.|%2e){1,2}(?:$|[/\\;]|%2f|%5c)/i;

/**
 * Decides whether a request may use the proxy's token.
 *
 * @throws Refusal.
 */
export function admit({ method = '', url = '', headers }: IncomingMessage): Admitted {
  requireLocalProgram(headers);
  const [path = ''] = url.split(/[?#]/, 1);
  const route = findRoute(methodForNode(method), path);
  if (!isProxied(route)) {
    throw routeRefusal(path);
  }
  if (dotSegment.test(path)) {
    throw new Refusal(
      'INVALID_KEY',
      'The proxy refuses a path with the segment . or .. in it. Use such a key in POST /txn.',
    );
  }
  return { route, method: methodForNode(method), path };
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

/** Only the body of an error tells the client whether to retry, so `HEAD` is sent as `GET`. */
function methodForNode(method: string): Method {
  return method === 'HEAD' ? 'GET' : (method as Method);
}

function routeRefusal(path: string): Refusal {
  const allow = methods.filter((method) => isProxied(findRoute(methodForNode(method), path))).join(', ');
  return allow === ''
    ? new Refusal(
        'FORBIDDEN',
        'The proxy serves only /key, /increment, /txn, /batch, /lease, /lock and /watch. Call a node for other routes.',
      )
    : new Refusal('METHOD_NOT_ALLOWED', `Allowed methods: ${allow}.`, { allow });
}
