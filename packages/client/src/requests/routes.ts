import type { ErrorCode } from '../errors.js';
import type { Method } from './call.js';
import type { Kind } from './kinds.js';

/** How the client and `raftctl proxy` treat one operation of the HTTP API. */
export interface Route {
  /** The kind of call that `RaftdbClient.request` makes. A `command` becomes a `write` with the caller's idempotency key. */
  readonly kind: Kind;
  /** The kind of call that the proxy makes. Missing: the proxy refuses the route. */
  readonly proxyKind?: Kind;
  /**
   * The refusals that hold for all attempts with one idempotency key: the nodes remember them under it, or they can never
   * cease to hold. An attempt that had taken effect before would have left its result instead. `final-codes.spec.ts` checks
   * them against the state machine.
   */
  readonly finalCodes?: readonly ErrorCode[];
}

export interface ProxiedRoute extends Route {
  readonly proxyKind: Kind;
}

const read: Route = { kind: 'read' };
const write: Route = { kind: 'write' };
const clusterChange: Route = { kind: 'clusterChange' };
const dataRead: Route = { kind: 'read', proxyKind: 'read' };
const dataWrite: Route = { kind: 'write', proxyKind: 'write' };
const keyWrite: Route = { ...dataWrite, finalCodes: ['CONDITION_FAILED', 'LOCK_LOST', 'LEASE_NOT_FOUND'] };
const schemaWrite: Route = { ...write, finalCodes: ['CONDITION_FAILED'] };

/** `LEASE_NOT_FOUND` is not final: another attempt may find the key to increment, or take a branch without that lease. */
const computedWrite: Route = { ...dataWrite, finalCodes: ['OUT_OF_RANGE', 'NOT_AN_INTEGER', 'LOCK_LOST'] };

/** Every operation of the OpenAPI document, by its method and path there. A `HEAD` is treated as its `GET`. */
export const routes: Readonly<Record<`${Method} /${string}`, Route>> = {
  'GET /key/{path}': dataRead,
  'PUT /key/{path}': keyWrite,
  'DELETE /key/{path}': keyWrite,
  'GET /key': dataRead,
  'POST /key': keyWrite,
  'DELETE /key': keyWrite,
  'POST /increment/{path}': computedWrite,
  'POST /txn': computedWrite,
  // A program that wants to cancel writes with `skip` must know the key. The proxy retries every write.
  'POST /batch': { kind: 'command', proxyKind: 'write' },
  'GET /watch': { kind: 'read', proxyKind: 'watch' },
  'POST /erase/{path}': write,

  'POST /lease': { kind: 'lease', proxyKind: 'lease' },
  'POST /lease/{id}/keepalive': { kind: 'keepAlive', proxyKind: 'keepAlive' },
  'DELETE /lease/{id}': { kind: 'release', proxyKind: 'release' },
  'GET /lease': read,
  // No refusal is final here, because an earlier attempt may have acquired or released the lock.
  'POST /lock/{path}': { kind: 'write', proxyKind: 'lock' },
  'DELETE /lock/{path}': { kind: 'release', proxyKind: 'release' },
  'GET /lock': dataRead,
  // The proxy's callers confirm their renewals with these two. `RaftdbHealth` looks a lease up.
  'GET /lease/{id}': { kind: 'healthCheck', proxyKind: 'keepAlive' },
  'GET /lock/{path}': { kind: 'read', proxyKind: 'keepAlive' },

  'GET /usage': dataRead,
  'GET /limit': dataRead,
  'PUT /limit': dataWrite,
  'DELETE /limit': dataWrite,

  'GET /schema': read,
  'GET /schema/concealed': read,
  'PUT /schema': schemaWrite,
  'DELETE /schema': schemaWrite,
  'GET /backup': read,
  // Only `RaftdbClient.restore` can send a backup.
  'POST /restore': { kind: 'command' },

  'GET /token': read,
  'GET /token/self': read,
  // The secret is derived from the idempotency key (ADR 23), so only the caller chooses one.
  'POST /token': { kind: 'command' },
  'PUT /token/{id}': write,
  'PATCH /token/{id}': write,
  'DELETE /token/{id}': write,
  'GET /rights': read,
  'PUT /rights': write,
  'GET /rights/visitors': read,
  // A session is only a cookie. A page of another origin may ask for one, but its preflight allows no expiry.
  'POST /session': read,
  'DELETE /session': read,

  'GET /cluster': read,
  'GET /cluster/founding': read,
  'GET /cluster/recovery': read,
  'GET /cluster/warnings': read,
  'POST /cluster/leader': clusterChange,
  'POST /cluster/level': clusterChange,
  'PUT /cluster/size': clusterChange,
  'DELETE /cluster/members/{id}': clusterChange,
  'POST /join': clusterChange,

  'GET /status': read,
  // The proxy responds to this one itself.
  'GET /livez': dataRead,
  'GET /readyz': read,
  'GET /probe': read,
  'GET /metrics': read,
  'GET /discovery/prometheus': read,
};

const matchers = Object.entries(routes).map(([name, route]) => {
  const [method = '', path = ''] = name.split(' ');
  const pattern = new RegExp(`^${path.replace('{path}', '[^?#]*').replace('{id}', '[^/?#]+')}(?:[?#]|$)`);
  return { method, pattern, route };
});

/** Undefined for a request that the API does not have. @param target - A path, with or without a query. */
export function findRoute(method: string, target: string): Route | undefined {
  return matchers.find((each) => each.method === method && each.pattern.test(target))?.route;
}

export function isProxied(route: Route | undefined): route is ProxiedRoute {
  return route?.proxyKind !== undefined;
}

/** Whether a call of this kind gets an idempotency key if its caller has none. */
export function needsIdempotencyKey(kind: Kind): boolean {
  return kind === 'write' || kind === 'lease' || kind === 'lock' || kind === 'release';
}

/** Whether a caller of the proxy renews, confirms or releases a lease or a lock by this route. */
export function maintainsLease({ proxyKind }: Route): boolean {
  return proxyKind === 'keepAlive' || proxyKind === 'release';
}
