import type { Lock } from '../../../../src/api/answers.js';
import { limitOf, limitPauseMs } from '../back-off.js';
import { hasCode } from '../errors.js';
import type { RaftdbError } from '../errors.js';
import { jsonOf } from '../json-format.js';
import type { JsonFormat } from '../json-format.js';
import { pause } from '../pause.js';
import { isOutage } from '../requester.js';
import type { Answered, Requester } from '../requester.js';
import { LockRequest } from './lock-request.js';

export interface ElectionOptions {
  /** How long nobody can take over after this program has died: `30s`. A pause of the program must be shorter. Default: 30s. */
  readonly ttl?: string | undefined;
  /** Shown to whoever asks who holds the lock. */
  readonly value?: unknown;
  readonly signal?: AbortSignal | undefined;
  /** Called with each refusal after which the client keeps waiting: another holder, or in an election a full store. */
  readonly onWait?: ((reason: RaftdbError) => void) | undefined;
}

export interface LockOptions extends ElectionOptions {
  /** How long to wait for the lock, in milliseconds. Default: without end. 0: not at all. */
  readonly waitMs?: number | undefined;
}

/** Longest wait of one request: proxies cut longer ones. */
const waitPieceMs = 20_000;

/** Pause after an outage, in milliseconds. A call fails without any pause if `Retry-After` exceeds its timeout. */
const outagePauseMs = 500;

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
  options.signal?.throwIfAborted();
  const request = new LockRequest(requester, name, bodyOf(options, requester.format));
  try {
    return await untilGranted(request, options, (reason) => options.onWait?.(reason));
  } catch (error) {
    requester.cleanUp(request.withdraw());
    throw error;
  }
}

async function untilGranted(
  request: LockRequest,
  options: Waiting,
  onWait: (reason: RaftdbError) => void,
): Promise<Answered<Lock>> {
  const { waitMs = Infinity, signal } = options;
  const endMs = performance.now() + waitMs;
  const initialOutage = new InitialOutage();
  let hasAnswered = options.isKnown === true;
  for (;;) {
    try {
      return await request.ask(hasAnswered ? pieceUntil(endMs) : 0, signal);
    } catch (error) {
      // The reason of a signal can look like an outage.
      signal?.throwIfAborted();
      if (performance.now() >= endMs) {
        throw error;
      }
      if (hasCode(error, 'LOCKED', 'LOCK_LOST')) {
        hasAnswered = true;
        onWait(error);
        continue;
      }
      if (!isOutage(error)) {
        throw error;
      }
      if (!hasAnswered) {
        initialOutage.tolerate(error);
      }
      await pause(pauseAfter(error, endMs), signal);
    }
  }
}

/** A call that starts during an outage allows a store that has responded the time of one wait to recover. */
class InitialOutage {
  private untilMs = performance.now() + waitPieceMs;
  private response: RaftdbError | null = null;

  /** @throws The latest response of a node, if there was one: it tells an election that the address is right. */
  tolerate(error: RaftdbError): void {
    if (limitOf(error) !== null) {
      // The store is up, so the caller waits as it does for another holder.
      this.untilMs = Infinity;
    }
    if (isFromNode(error)) {
      this.response = error;
    }
    if (this.response === null || performance.now() >= this.untilMs) {
      throw this.response ?? error;
    }
  }
}

/** Whether a node sent the error, rather than the network or a proxy. */
export function isFromNode({ status, code }: RaftdbError): boolean {
  return status !== null && code !== 'UNEXPECTED_ANSWER';
}

function pauseAfter(error: RaftdbError, endMs: number): number {
  return Math.min(limitPauseMs(error) ?? outagePauseMs, endMs - performance.now());
}

function pieceUntil(endMs: number): number {
  return Math.max(0, Math.round(Math.min(waitPieceMs, endMs - performance.now())));
}

function bodyOf({ ttl = '30s', value = null }: ElectionOptions, format: JsonFormat): string {
  return jsonOf({ ttl, value }, format);
}
