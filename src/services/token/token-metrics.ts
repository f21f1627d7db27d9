import { Injectable } from '@nestjs/common';
import { Metrics, tokenSeriesMax } from '../../platform/metrics/metrics.js';
import { isRevoked } from '../../shared/rules/revoked-token.js';
import { KeyValueStore } from '../../state-machine/index.js';
import type { Token } from '../../state-machine/index.js';

/** Publishes when tokens expire. */
@Injectable()
export class TokenMetrics {
  constructor(metrics: Metrics, store: KeyValueStore) {
    metrics.onScrape(() => {
      metrics.tokenExpiry.reset();
      for (const [token, endsMs] of nextExpiries(
        [...store.peek().auth.tokens.all()].filter((each) => !isRevoked(each)),
        Date.now(),
      )) {
        metrics.tokenExpiry.set({ token }, endsMs / 1000);
      }
    });
  }
}

/**
 * The next expiry of each token name, soonest first, then the last expiry of names that have no valid token left.
 *
 * A successor does not hide a token that is still valid: only revoking that one shows that its clients have switched.
 */
export function nextExpiries(
  tokens: readonly Pick<Token, 'name' | 'endsMs'>[],
  nowMs: number,
): [name: string, endsMs: number][] {
  const next = new Map<string, number>();
  const last = new Map<string, number>();
  for (const { name, endsMs } of tokens) {
    if (endsMs === null || endsMs > nowMs) {
      next.set(name, Math.min(endsMs ?? Infinity, next.get(name) ?? Infinity));
    } else {
      last.set(name, Math.max(endsMs, last.get(name) ?? 0));
    }
  }
  return [
    ...[...next].filter(([, endsMs]) => endsMs < Infinity).sort(([, left], [, right]) => left - right),
    ...[...last].filter(([name]) => !next.has(name)).sort(([, left], [, right]) => right - left),
  ].slice(0, tokenSeriesMax);
}
