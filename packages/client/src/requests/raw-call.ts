import { routeOf } from './call.js';
import type { Call, CallOptions, Method } from './call.js';
import type { Lane } from './pool.js';
import type { Requester } from './requester.js';

export interface RetryOptions extends CallOptions {
  /** Makes repeated calls take effect once, also from other processes, if all reach the cluster within its `--idempotency-retention-ms`. */
  readonly idempotencyKey?: string | undefined;
}

/** Routes at which nodes of every version apply a write with an idempotency key once. */
const dataRoutes = ['key', 'txn', 'lock', 'lease', 'schema'];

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
  const lane = laneOf(method, path);
  // A session is only a cookie. A page of another origin may ask for one, but its preflight allows no expiry.
  const traits = {
    lane,
    repeats: lane === 'streams' ? ('atTimeLimit' as const) : undefined,
    hasOwnScope: clusterRoutes.includes(route),
    isRead: route === 'session',
  };
  const call = { method, path, body, signal, timeoutMs, ...traits };
  if (idempotencyKey !== undefined) {
    return { ...call, idempotencyKey, usesNodeRetention: true };
  }
  const setsState = method === 'PUT' || method === 'PATCH' || method === 'DELETE';
  if ((dataRoutes.includes(route) && method !== 'GET') || (tokenRoutes.includes(route) && setsState)) {
    return { ...call, idempotencyKey: requester.newIdempotencyKey() };
  }
  return { ...call, isRepeatable: setsState };
}

function laneOf(method: Method, path: string): Lane {
  if (method === 'DELETE' && /^\/(?:lease|lock)\//.test(path)) {
    return 'releases';
  }
  if (path.startsWith('/lease/')) {
    // `RaftdbHealth` looks a lease up.
    return method === 'GET' ? 'probes' : 'renewals';
  }
  if (/[?&]wait=/.test(path)) {
    return 'streams';
  }
  return /[?&]min-revision=/.test(path) ? 'waitingReads' : 'calls';
}
