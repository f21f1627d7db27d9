import type { Scope } from '../lifetime/scope.js';
import type { Call } from '../requests/call.js';
import type { RenewalLimits, Requester } from '../requests/requester.js';

/** During a shutdown a release tries the next node after this long, in milliseconds, so that one silent node does not use up its time. */
const shutdownAttemptMs = 1500;

/** Begins the time of a lease anew. @returns From when it counts, by `Runtime.nowMs()`. */
export async function keepAlive(requester: Requester, id: string, limits: RenewalLimits): Promise<number> {
  const call = { method: 'POST', path: `/lease/${id}/keepalive`, isRepeatable: true, lane: 'renewals' } as const;
  return (await requester.timed({ ...call, ...limits })).sentMs;
}

/**
 * Deletes a lease or lock, which otherwise expires after `ttlMs`.
 *
 * @param owner - Once it has ended, the release gets only a few seconds.
 */
export async function release(
  requester: Requester,
  owner: Scope,
  { path, headers, ttlMs }: Pick<Call, 'path' | 'headers'> & { readonly ttlMs: number },
): Promise<void> {
  await requester.lifecycle.cleanUp(owner, (signal) =>
    requester.timed({
      method: 'DELETE',
      path,
      headers,
      lane: 'releases',
      idempotencyKey: requester.newIdempotencyKey(),
      timeoutMs: Math.min(ttlMs, requester.timeoutMs),
      attemptMs: owner.isEnded ? shutdownAttemptMs : undefined,
      signal,
    }),
  );
}
