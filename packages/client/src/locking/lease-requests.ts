import type { Scope } from '../lifetime/scope.js';
import type { Call } from '../requests/call.js';
import type { RenewalLimits, Requester } from '../requests/requester.js';

/** Begins the time of a lease anew. @returns From when it counts, by `Runtime.nowMs()`. */
export async function keepAlive(requester: Requester, id: string, limits: RenewalLimits): Promise<number> {
  const call = { kind: 'keepAlive', method: 'POST', path: `/lease/${id}/keepalive` } as const;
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
      kind: owner.isEnded ? 'shutdownRelease' : 'release',
      method: 'DELETE',
      path,
      headers,
      idempotencyKey: requester.newIdempotencyKey(),
      timeoutMs: Math.min(ttlMs, requester.timeoutMs),
      signal,
    }),
  );
}
