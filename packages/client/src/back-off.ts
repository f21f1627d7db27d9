import { hasCode } from './errors.js';
import type { RaftdbError } from './errors.js';

const firstPauseMs = 25;
const pauseMsMax = 1000;

/** Refused calls spread their retries over this part of `Retry-After`. */
const jitterPart = 1 / 4;

/** The per-client limit that refused a request, such as `requests`; null for other errors, also the 429 after wrong tokens. */
export function limitOf(error: unknown): string | null {
  return hasCode(error, 'TOO_MANY_REQUESTS') && typeof error.details.limit === 'string' ? error.details.limit : null;
}

/** How long to back off if a per-client limit caused the error, in milliseconds; otherwise null. */
export function limitPauseMs(error: unknown): number | null {
  if (limitOf(error) === null) {
    return null;
  }
  // A proxy may have dropped the header.
  const seconds = Number((error as RaftdbError).details.retryAfter) || 1;
  return seconds * 1000 * (1 + jitterPart * Math.random());
}

/**
 * At first all other nodes are asked without a pause, unless the client is over its rate: that would multiply its load. Then the pauses
 * grow, and differ from client to client.
 */
export function retryPauseMs(error: RaftdbError, attempt: number, endpoints: number): number {
  if (attempt < endpoints && limitOf(error) !== 'requests') {
    return 0;
  }
  const retryAfterMs = Number(error.details.retryAfter ?? 0) * 1000;
  const grown = Math.min(pauseMsMax, firstPauseMs * 2 ** (attempt - endpoints));
  return limitPauseMs(error) ?? Math.max(endpoints === 1 ? retryAfterMs : 0, grown * (0.5 + Math.random()));
}
