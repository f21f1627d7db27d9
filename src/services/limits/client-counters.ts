import { limitNames } from '../../platform/config/values/client-overrides.js';
import type { Metrics } from '../../platform/metrics/metrics.js';

/** Most token names with series of their own, besides those with overrides. */
export const labeledNamesMax = 100;

/** Token names have no spaces, so these labels collide with none. */
const noToken = '(no token)';
const otherTokens = '(other tokens)';

/** The per-client limits, and those of prefixes. */
const refusalCauses = [...limitNames, 'prefix'] as const;

/** Counts requests and refusals by token name; null stands for clients without a valid token. Addresses are never labels. */
export class ClientCounters {
  /** By label, the requests since the last scrape. A counter of prom-client would build a key for each request. */
  private readonly requests = new Map<string, number>();
  private readonly alwaysLabeled: ReadonlySet<string>;
  private namesLeft = labeledNamesMax;

  constructor(
    private readonly metrics: Pick<Metrics, 'clientRequests' | 'clientRefusals' | 'onScrape'>,
    overriddenNames: readonly string[],
  ) {
    this.alwaysLabeled = new Set([...overriddenNames, noToken, otherTokens]);
    metrics.onScrape(() => {
      for (const [token, count] of this.requests) {
        metrics.clientRequests.inc({ token }, count);
        this.requests.set(token, 0);
      }
    });
  }

  countRequest(tokenName: string | null, count: number): void {
    const label = this.labelOf(tokenName ?? noToken);
    this.requests.set(label, (this.requests.get(label) ?? 0) + count);
  }

  countRefusal(tokenName: string | null, limit: (typeof refusalCauses)[number], count: number): void {
    this.metrics.clientRefusals.inc({ token: this.labelOf(tokenName ?? noToken), limit }, count);
  }

  private labelOf(token: string): string {
    if (this.requests.has(token)) {
      return token;
    }
    if (!this.alwaysLabeled.has(token)) {
      if (this.namesLeft === 0) {
        return this.labelOf(otherTokens);
      }
      this.namesLeft -= 1;
    }
    this.requests.set(token, 0);
    // Prometheus sees no increase in the first sample of a series.
    for (const limit of refusalCauses) {
      this.metrics.clientRefusals.inc({ token, limit }, 0);
    }
    return token;
  }
}
