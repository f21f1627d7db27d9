import type { Scope } from '../../lifetime/scope.js';
import type { Signal } from '../../lifetime/signals.js';
import type { Cancel } from '../../runtime.js';
import { Pool } from './pool.js';

/** So many callers of one client wait for a lock at the store, each on a connection. Further ones wait for their turn in the client. */
export const waitersPerLockMax = 128;

/** Hundreds of tickets that are taken at once are also renewed at once, each on a new connection, and expire during the handshakes. */
export const ticketRequestsMax = 8;

/** A pool for each name, which exists only while it is in use. */
export class NamedPools {
  private readonly pools = new Map<string, Pool>();

  constructor(
    private readonly scope: Scope,
    private readonly size: number,
  ) {}

  /**
   * Waits for a slot. At the deadline or on an abort, it resolves without one, so that the caller's next request reports the real cause.
   *
   * @returns A function that releases the slot. Further calls of it do nothing.
   */
  enter(name: string, leaveQueueByMs: number, signal: Signal): Promise<Cancel> {
    const pool = this.pools.get(name) ?? new Pool(this.scope, this.size);
    this.pools.set(name, pool);
    return new Promise((resolve) => {
      const holdUntilReleased = (): Promise<void> =>
        new Promise((release) => {
          resolve(release);
        });
      void pool
        .run(holdUntilReleased, { leaveQueueByMs }, signal)
        .catch(() => {
          resolve(() => undefined);
        })
        .finally(() => {
          if (pool.isIdle && this.pools.get(name) === pool) {
            this.pools.delete(name);
          }
        });
    });
  }
}
