import type { ClientOverride } from '../../platform/config/values/client-overrides.js';
import { Allowance } from './allowance.js';
import type { Limits } from './allowance.js';

/** Most clients that are told apart at a time, besides those with overrides. Further ones share one allowance. */
export const clientsMax = 10_000;

/** Shortest time between two searches for idle clients, in milliseconds. */
const sweepIntervalMs = 1000;

/** The allowances of active clients. Only idle clients are forgotten, so no flood of others resets a limit. */
export class AllowanceTable {
  private readonly overridden = new Map<string, Allowance>();
  private readonly active = new Map<string, Allowance>();
  private readonly overflow: Allowance;
  private sweptMs = -Infinity;

  constructor(defaults: Limits, overrides: readonly ClientOverride[]) {
    this.overflow = new Allowance(defaults);
    for (const { client, limit, max } of overrides) {
      const limits = this.overridden.get(client)?.limits ?? defaults;
      this.overridden.set(client, new Allowance({ ...limits, [limit]: max }));
    }
  }

  /**
   * Use the result without waiting in between: an idle allowance can be replaced.
   *
   * @param overriddenAs - The name whose overrides apply to the client.
   */
  of(client: string, overriddenAs = client): Allowance {
    return this.active.get(client) ?? this.overridden.get(client) ?? this.add(client, overriddenAs);
  }

  private add(client: string, overriddenAs: string): Allowance {
    this.sweep();
    const shared = this.overridden.get(overriddenAs) ?? this.overflow;
    if (this.active.size >= clientsMax) {
      return shared;
    }
    const allowance = new Allowance(shared.limits);
    this.active.set(client, allowance);
    return allowance;
  }

  private sweep(): void {
    const nowMs = performance.now();
    if (nowMs - this.sweptMs < sweepIntervalMs) {
      return;
    }
    this.sweptMs = nowMs;
    for (const [client, allowance] of this.active) {
      if (allowance.isIdle) {
        this.active.delete(client);
      }
    }
  }
}
