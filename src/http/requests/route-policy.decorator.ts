import { RouteConfig } from '@nestjs/platform-fastify';
import type { FastifyRequest } from 'fastify';
import type { RouteAccess } from '../../services/auth/authenticator.js';

/**
 * How the per-client limits apply to a route.
 *
 * - `rate`: it counts towards the requests per second.
 * - `watch`: it also counts as an open watch.
 * - `reserve`: beyond the rate it may use the reserve, because health checks of applications send it.
 * - `service`: its service applies the limits, because that needs the body.
 * - `none`: it always passes, as everything must that keeps, verifies or releases a lock.
 */
export type RouteLimit = 'rate' | 'watch' | 'reserve' | 'service' | 'none';

/** Properties of a route besides its method and path. */
export interface RoutePolicyOptions {
  /**
   * `value`: one value, with the limit of values. `stream`: a stream of any length, which the route checks. Default: bytes, with the
   * general limits on length and time.
   */
  readonly body?: 'value' | 'stream';
  /** Whether it writes keys: it is refused while too many writes wait. */
  readonly isWrite?: boolean;
  /** Whether it is answered even while there are too many connections. */
  readonly isForProbes?: boolean;
  /** Default: `admin`. */
  readonly access?: RouteAccess;
  /** Whether no guard may refuse its requests, see {@link isPublic}. */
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

/** Sets the properties of a route. The framework provides them with each request. */
export function RoutePolicy(policy: RoutePolicyOptions): MethodDecorator {
  return RouteConfig(policy);
}

/** Whether a guard must accept the request without authentication. */
export function isPublic(request: FastifyRequest): boolean {
  return request.routeOptions.config.isPublic === true;
}

/** By default only the routes of applications are limited: members and operators may share an address or a token with a busy client. */
export function clientLimitOf(request: FastifyRequest): RouteLimit {
  const { clientLimit, access } = request.routeOptions.config;
  return clientLimit ?? (access === 'token' || access === 'self' ? 'rate' : 'none');
}
