import type { RaftdbError } from '../errors.js';
import type { Runtime } from '../runtime.js';
import { limitOf } from './verdict.js';
import type { Verdict } from './verdict.js';

type Random = Pick<Runtime, 'random'>;

const firstPauseMs = 25;
const pauseMsMax = 1000;

/** Refused calls spread their retries over this part of `Retry-After`. */
const jitterPart = 1 / 4;

/** How long to back off if a per-client limit caused the error, in milliseconds; otherwise null. */
export function limitPauseMs(error: unknown, runtime: Random): number | null {
  if (limitOf(error) === null) {
    return null;
  }
  // A proxy may have dropped the header.
  const seconds = Number((error as RaftdbError).details.retryAfter) || 1;
  return seconds * 1000 * (1 + jitterPart * runtime.random());
}

/**
 * The pause between two attempts of a call. At first all other nodes are tried without one, unless the client is over its rate: that
 * would multiply its load.
 */
export function retryPauseMs(
  { error, next }: Verdict,
  { attempt, endpoints }: { readonly attempt: number; readonly endpoints: number },
  runtime: Random,
): number {
  if (attempt < endpoints && next !== 'later') {
    return 0;
  }
  // A proxy may send a date.
  const retryAfterMs = endpoints === 1 ? (Number(error.details.retryAfter) || 0) * 1000 : 0;
  const grownMs = Math.min(pauseMsMax, firstPauseMs * 2 ** (attempt - endpoints));
  return limitPauseMs(error, runtime) ?? Math.max(retryAfterMs, jittered(grownMs, runtime));
}

/** Keeps clients that failed together from retrying together. */
export function jittered(ms: number, runtime: Random): number {
  return ms * (0.5 + runtime.random());
}
