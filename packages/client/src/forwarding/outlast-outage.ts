import { hasCode } from '../errors.js';
import type { RaftdbError } from '../errors.js';
import type { Scope } from '../lifetime/scope.js';
import { jittered } from '../requests/back-off.js';
import { isInterruption } from '../requests/verdict.js';
import type { Exchange } from './exchange.js';

const pauseMs = 500;

/**
 * Repeats a call that waits at a node, for as long as an outage and the caller's wait both last.
 *
 * @throws The error of the last call, unless an earlier one may have taken effect.
 */
export async function outlastOutage<T>(
  exchange: Exchange,
  { scope, endMs }: { readonly scope: Scope; readonly endMs: number },
  call: () => Promise<T>,
): Promise<T> {
  const { runtime } = scope;
  let uncertain: RaftdbError | null = null;
  for (;;) {
    try {
      return await call();
    } catch (error) {
      uncertain ??= isOutage(error) && error.mayHaveHappened ? error : null;
      const mayRepeat = isOutage(error) && isPatient(exchange) && runtime.nowMs() + pauseMs < endMs;
      if (!mayRepeat || !(await scope.pause(jittered(pauseMs, runtime)))) {
        throw hasCode(error, 'LOCKED', 'LOCK_LOST') ? error : (uncertain ?? error);
      }
    }
  }
}

function isOutage(error: unknown): error is RaftdbError {
  return isInterruption(error) && error.status !== 429;
}

/** Until a node has responded, the addresses may be wrong. A repetition could outlast the caller's own expiry. */
function isPatient({ requester, hasOwnExpiry }: Exchange): boolean {
  return requester.hasReachedNode && !hasOwnExpiry;
}
