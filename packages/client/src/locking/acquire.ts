import type { Lock } from '../../../../src/api/answers.js';
import { hasCode, RaftdbError } from '../errors.js';
import { jsonOf } from '../json-format.js';
import type { JsonFormat } from '../json-format.js';
import { pathOf, queryOf } from '../keys.js';
import { isPassing } from '../requester.js';
import type { Answered, Requester } from '../requester.js';
import { newIdempotencyKey } from '../writer.js';

export interface ElectionOptions {
  /** How long nobody can take over after this program has died: `30s`. A pause of the program must be shorter. Default: 30s. */
  readonly ttl?: string | undefined;
  /** Shown to whoever asks who holds the lock. */
  readonly value?: unknown;
  readonly signal?: AbortSignal | undefined;
}

export interface LockOptions extends ElectionOptions {
  /** How long to wait for the lock, in milliseconds. Default: without end. 0: not at all. */
  readonly waitMs?: number | undefined;
}

/** Longest wait of one request: proxies cut longer ones. */
const waitPieceMs = 20_000;

export interface Waiting extends LockOptions {
  /** Whether the store has answered before, so that an outage is waited for like another holder. */
  readonly isKnown?: boolean;
}

/**
 * Asks until the lock is there. The request keeps its turn by its idempotency key.
 *
 * The first request does not wait. Its response tells a store that is reachable from a wrong address, so every waiter outlasts an outage.
 */
export async function acquire(requester: Requester, name: string, options: Waiting): Promise<Answered<Lock>> {
  const { waitMs = Infinity, signal } = options;
  const endMs = performance.now() + waitMs;
  const body = bodyOf(options, requester.format);
  let idempotencyKey = newIdempotencyKey();
  let hasAnswered = options.isKnown === true;
  for (;;) {
    const pieceMs = hasAnswered ? pieceUntil(endMs) : 0;
    const path = lockPath(name) + queryOf(waitFor(pieceMs));
    try {
      return await requester.timed<Lock>({ method: 'POST', path, body, idempotencyKey, signal, waitMs: pieceMs });
    } catch (error) {
      // The reason of a signal can look like an outage.
      signal?.throwIfAborted();
      const why = whyNotYet(error);
      if (why === null || (why === 'outage' && !hasAnswered) || performance.now() >= endMs) {
        throw error;
      }
      // A request that was lost, or did not wait, has no place to keep: the next one comes behind the others.
      idempotencyKey = why === 'lost' || !hasAnswered ? newIdempotencyKey() : idempotencyKey;
      hasAnswered = true;
    }
  }
}

/** The path of a lock. */
export function lockPath(name: string): string {
  return `/lock${pathOf(name).slice('/key'.length)}`;
}

function pieceUntil(endMs: number): number {
  return Math.max(0, Math.round(Math.min(waitPieceMs, endMs - performance.now())));
}

function waitFor(ms: number): { readonly wait?: string } {
  return ms === 0 ? {} : { wait: `${ms}ms` };
}

function bodyOf({ ttl = '30s', value = null }: ElectionOptions, format: JsonFormat): string {
  return jsonOf({ ttl, value }, format);
}

/** Why a lock is not there yet; null: it never will be. */
function whyNotYet(error: unknown): 'taken' | 'lost' | 'outage' | null {
  if (hasCode(error, 'LOCKED')) {
    return 'taken';
  }
  if (hasCode(error, 'LOCK_LOST')) {
    return 'lost';
  }
  return error instanceof RaftdbError && isPassing(error) ? 'outage' : null;
}
