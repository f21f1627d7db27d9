import { hasCode } from '../errors.js';
import type { Scope } from '../lifetime/scope.js';
import { waitPieceMs } from '../locking/acquire.js';
import { LockRequest } from '../locking/lock-request.js';
import type { Grant } from '../locking/lock-request.js';
import { objectIn } from '../requests/verdict.js';
import type { Exchange, ForwardedResponse } from './exchange.js';
import { outlastOutage } from './outlast-outage.js';
import { withMember } from './with-member.js';

/**
 * Acquires a lock for the caller, who renews and releases it. A request that fails or is abandoned is cancelled, with two exceptions:
 *
 * - It has the caller's own idempotency key. That caller may repeat it.
 * - It names a lease. A grant belongs to the lease, so another request may have delivered the one that a cancellation would release.
 */
export async function forwardLock(exchange: Exchange, scope: Scope): Promise<ForwardedResponse> {
  const { requester, target, call } = exchange;
  const { runtime } = requester.lifecycle;
  const startMs = runtime.nowMs();
  const { path, query } = target.waitMs === null ? target : target.without('wait');
  const request = new LockRequest(requester, { ...call, path, query });
  let grant: Grant;
  try {
    grant = await wait(request, exchange, scope);
  } catch (error) {
    if (call.idempotencyKey === undefined && !namesLease(exchange.request.body)) {
      request.withdraw();
    }
    throw error;
  }
  // The caller counts the time to live from its own request, and the node has measured only the last attempt.
  const waitedMs = Math.floor(exchange.sentMs - startMs) + grant.waitedMs;
  const response = exchange.lastSuccess();
  return { ...response, body: withMember(response.body, 'waitedMs', waitedMs) };
}

function namesLease(body: Uint8Array): boolean {
  return objectIn(new TextDecoder().decode(body))?.lease !== undefined;
}

/** Waits in pieces, because a retry has the expiry of its first attempt. They keep the position in the queue by their idempotency key. */
async function wait(request: LockRequest, exchange: Exchange, scope: Scope): Promise<Grant> {
  const { target, call, hasOwnExpiry } = exchange;
  const pieceMs = hasOwnExpiry ? Infinity : waitPieceMs;
  const endMs = scope.runtime.nowMs() + (target.waitMs ?? 0);
  const leftMs = (): number => Math.max(0, Math.ceil(endMs - scope.runtime.nowMs()));
  for (;;) {
    try {
      return await outlastOutage(exchange, { scope, endMs }, () => request.ask(Math.min(pieceMs, leftMs()), scope));
    } catch (error) {
      // After `LOCK_LOST`, the request continues under a new key.
      const isTaken = hasCode(error, 'LOCKED') || (hasCode(error, 'LOCK_LOST') && call.idempotencyKey === undefined);
      if (!isTaken || leftMs() <= 1) {
        throw error;
      }
    }
  }
}
