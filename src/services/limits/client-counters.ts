import { limitNames } from '../../platform/config/values/client-overrides.js';
import type { LimitName } from '../../platform/config/values/client-overrides.js';
import type { Metrics } from '../../platform/metrics/metrics.js';

/** Most token names with series of their own, besides those with overrides. */
export const labeledNamesMax = 100;

/** Token names have no spaces, so these labels collide with none. */
const noToken = '(no token)';
const otherTokens = '(other tokens)';

/** Counts requests and refusals by token name; null stands for clients without a valid token. Addresses are never labels. */
export class ClientCounters {
  private readonly labels = new Set<string>();
  private readonly alwaysLabeled: ReadonlySet<string>;
  private namesLeft = labeledNamesMax;

  constructor(
    private readonly metrics: Pick<Metrics, 'clientRequests' | 'clientRefusals'>,
    overriddenNames: readonly string[],
  ) {
    this.alwaysLabeled = new Set([...overriddenNames, noToken, otherTokens]);
  }

  countRequest(tokenName: string | null, count: number): void {
    this.metrics.clientRequests.inc({ token: this.labelOf(tokenName ?? noToken) }, count);
  }

  countRefusal(tokenName: string | null, limit: LimitName, count: number): void {
    this.metrics.clientRefusals.inc({ token: this.labelOf(tokenName ?? noToken), limit }, count);
  }

  private labelOf(token: string): string {
    if (this.labels.has(token)) {
      return token;
    }
    if (!this.alwaysLabeled.has(token)) {
      if (this.namesLeft === 0) {
        return this.labelOf(otherTokens);
      }
      this.namesLeft -= 1;
    }
    this.labels.add(token);
    // Prometheus sees no increase in the first sample of a series.
    for (const limit of limitNames) {
      this.metrics.clientRefusals.inc({ token, limit }, 0);
    }
    return token;
  }
}
