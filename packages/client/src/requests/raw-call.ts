import { awaitedRevision, routeOf } from './call.js';
import type { Call, CallOptions, Method } from './call.js';
import type { Kind } from './kinds.js';
import type { Requester } from './requester.js';

export interface RetryOptions extends CallOptions {
  /**
   * Makes repeated calls take effect once, also from other processes, if all reach the cluster within its
   * `--idempotency-retention-ms`.
   */
  readonly idempotencyKey?: string | undefined;
}

/** Routes at which all nodes that have them apply a write with an idempotency key once. */
const dataRoutes = ['key', 'increment', 'erase', 'txn', 'lock', 'lease', 'schema'];

/** Routes at which only nodes from 0.3.0 on do. A second POST would create a second token at an older one. */
const tokenRoutes = ['token', 'rights'];

/** Routes that change the members or the leader. They have no idempotency keys. */
const clusterRoutes = ['cluster', 'join'];

/** The call of `RaftdbClient.request`, with the retries that are safe for its route. */
export function rawCall(
  requester: Requester,
  { method, path, body }: { readonly method: Method; readonly path: string; readonly body: string | undefined },
  { idempotencyKey, signal, timeoutMs }: RetryOptions,
): Call {
  const route = routeOf(path);
  const takesKey =
    method !== 'GET' && (dataRoutes.includes(route) || (tokenRoutes.includes(route) && method !== 'POST'));
  const key = idempotencyKey ?? (takesKey ? requester.newIdempotencyKey() : undefined);
  const kind = kindOf(method, path, key !== undefined);
  return {
    kind,
    method,
    path,
    body,
    signal,
    timeoutMs,
    idempotencyKey: key,
    usesNodeRetention: idempotencyKey !== undefined,
  };
}

function kindOf(method: Method, path: string, hasKey: boolean): Kind {
  if (/[?&]wait=/.test(path)) {
    return 'longPoll';
  }
  if (routeOf(path) === 'batch' && awaitedRevision(path) > 0) {
    return 'waitingBatch';
  }
  // A session is only a cookie. A page of another origin may ask for one, but its preflight allows no expiry.
  if (method === 'GET' || routeOf(path) === 'session') {
    return readKindOf(path);
  }
  if (clusterRoutes.includes(routeOf(path))) {
    return 'clusterChange';
  }
  if (method === 'DELETE' && /^\/(?:lease|lock)\//.test(path)) {
    return 'release';
  }
  if (path.startsWith('/lease/')) {
    return 'keepAlive';
  }
  return hasKey ? 'write' : 'command';
}

function readKindOf(path: string): Kind {
  // `RaftdbHealth` looks a lease up.
  if (path.startsWith('/lease/')) {
    return 'healthCheck';
  }
  return awaitedRevision(path) > 0 ? 'waitingRead' : 'read';
}
