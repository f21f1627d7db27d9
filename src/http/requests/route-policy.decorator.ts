import { RouteConfig } from '@nestjs/platform-fastify';
import type { FastifyRequest } from 'fastify';
import type { RouteAccess } from '../../services/auth/authenticator.js';

/**
 * How the per-client limits apply to a route.
 *
 * - `rate`: it counts towards the requests per second.
 * - `watch`: it also counts as an open watch.
 * - `reserve`: beyond the rate, it may use the client's reserve, because the health checks of applications call it.
 * - `service`: its service applies the limits, because that needs the body.
 * - `none`: it is never limited. Every route that renews, verifies or releases a lock needs this.
 */
export type RouteLimit = 'rate' | 'watch' | 'reserve' | 'service' | 'none';

/** Properties of a route besides its method and path. */
export interface RoutePolicyOptions {
  /**
   * `value`: one value, limited by `value-bytes-max`. `stream`: a stream of any length, which the route checks.
   * Default: bytes, with the general limits on length and time.
   */
  readonly body?: 'value' | 'stream';
  /** Whether it writes keys, and is therefore subject to load shedding. */
  readonly isWrite?: boolean;
  /** Whether it is served even beyond the connection limit. */
  readonly isForProbes?: boolean;
  /** Default: `admin`. */
  readonly access?: RouteAccess;
  /** Whether it needs no authentication; see {@link needsNoToken}. */
  readonly isPublic?: boolean;
  /** Default: see {@link clientLimitOf}. */
  readonly clientLimit?: RouteLimit;
}

declare module 'fastify' {
  interface FastifyContextConfig extends RoutePolicyOptions {
    /** The limit of a body that is one value. `limitBodies` sets it. */
    readonly valueBytesMax?: number;
  }
}

/** Declares the policy of a route. Hooks and guards read it from `request.routeOptions.config`. */
export function RoutePolicy(policy: RoutePolicyOptions): MethodDecorator {
  return RouteConfig(policy);
}

/** Whether a route is served without authentication even if tokens are required. */
export function needsNoToken({ isPublic, access }: RoutePolicyOptions, metricsOpen: boolean): boolean {
  return isPublic === true || (access === 'metrics' && metricsOpen);
}

/**
 * By default only the routes of applications are limited: members and operators may share an address or a token with a
 * busy client.
 */
export function clientLimitOf(request: FastifyRequest): RouteLimit {
  const { clientLimit, access } = request.routeOptions.config;
  return clientLimit ?? (access === 'token' || access === 'self' ? 'rate' : 'none');
}
