import type { Program } from '../program/program.js';
import { responseMsMax } from '../traffic/exchange.js';
import type { Exchange } from '../traffic/exchange.js';

/** The part of the TTL that a renewal may take. After a slow grant, work can begin with only half of the TTL left. */
const renewalPartsMax = { usual: 0.6, afterSlowGrant: 0.35 };

/** The client abandons a response after so many times its `attemptMs`. */
const attemptsMax = 4;

interface Held {
  readonly kind: 'lock' | 'lease';
  readonly signal: AbortSignal;
  readonly ttlMs: number;
}

/** Requires that a holder's time runs out only after a freeze, or after a renewal that failed or was too slow to help. */
export function requireRenewals(program: Program, held: Held): void {
  const { world, process, transport, name, attemptMs } = program;
  const { kind, signal, ttlMs } = held;
  signal.addEventListener('abort', () => {
    const sinceMs = world.clock.nowMs - ttlMs;
    const exchanges = transport.exchangesSince(sinceMs);
    const keepalives = matching(exchanges, /^POST .*\/keepalive$/);
    // The renewal of a lock also reads its holder.
    const steps = kind === 'lock' ? [keepalives, matching(exchanges, /^GET \/lock\//)] : [keepalives];
    const lagMs = steps.reduce((sumMs, step) => sumMs + Math.max(0, ...step.map((each) => each.lagMs)), 0);
    const hasFailed = (each: Exchange): boolean =>
      each.isDisturbed || (each.status ?? 0) >= 400 || each.lagMs + responseMsMax > attemptsMax * attemptMs;
    if (steps.flat().some(hasFailed) || process.resumedMs >= sinceMs || lagMs > lagMsMaxOf(held, exchanges)) {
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

function lagMsMaxOf({ ttlMs }: Held, exchanges: readonly Exchange[]): number {
  const isSlow = matching(exchanges, /^POST \/(lock\/|lease$)/).some(
    ({ lagMs, isDisturbed }) => lagMs > 0 || isDisturbed,
  );
  return isSlow ? renewalPartsMax.afterSlowGrant * ttlMs : renewalPartsMax.usual * ttlMs - 2 * responseMsMax;
}

function matching(exchanges: readonly Exchange[], pattern: RegExp): Exchange[] {
  return exchanges.filter(({ request }) => pattern.test(`${request.method} ${request.path}`));
}
