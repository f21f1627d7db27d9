import type { Program } from '../program/program.js';
import type { Exchange } from '../traffic/exchange.js';

/** Work can begin with half of the TTL left. A renewal that lags by this part still fits, with latency, drift and the client's margin. */
const lagPartMax = 0.35;

interface Held {
  readonly kind: 'lock' | 'lease';
  readonly signal: AbortSignal;
  readonly ttlMs: number;
}

/** Requires that a holder's time runs out only after a freeze, or after a renewal that failed or was too slow to help. */
export function requireRenewals({ world, process, transport, name }: Program, { kind, signal, ttlMs }: Held): void {
  signal.addEventListener('abort', () => {
    const sinceMs = world.clock.nowMs - ttlMs;
    const exchanges = transport.exchangesSince(sinceMs);
    const keepalives = exchanges.filter(({ request }) => request.path.endsWith('/keepalive'));
    // The renewal of a lock also reads its holder.
    const reads = exchanges.filter(({ request }) => request.method === 'GET' && request.path.startsWith('/lock/'));
    const lagMs = longestLagMs(keepalives) + (kind === 'lock' ? longestLagMs(reads) : 0);
    const hasFailed = [...keepalives, ...reads].some(({ isDisturbed, status }) => isDisturbed || (status ?? 0) >= 400);
    if (hasFailed || process.resumedMs >= sinceMs || lagMs > lagPartMax * ttlMs) {
      return;
    }
    if (lagMs > 0) {
      world.report.count('slowRenewal');
    }
    if (String(signal.reason).includes('not renewed in time')) {
      world.report.violate('renewal', `${name} lost a ${kind} of ${ttlMs} ms to renewals that lagged by ${lagMs} ms`);
    }
  });
}

function longestLagMs(exchanges: readonly Exchange[]): number {
  return Math.max(0, ...exchanges.map(({ lagMs }) => lagMs));
}
