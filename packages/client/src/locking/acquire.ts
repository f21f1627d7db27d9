import { hasCode } from '../errors.js';
import type { RaftdbError } from '../errors.js';
import { jsonOf } from '../json-format.js';
import type { BackgroundLoop } from '../lifetime/background-loop.js';
import type { Scope } from '../lifetime/scope.js';
import type { Requester } from '../requests/requester.js';
import { isFromNode, isInterruption, limitOf } from '../requests/verdict.js';
import type { Runtime } from '../runtime.js';
import { LockRequest } from './lock-request.js';
import type { Grant } from './lock-request.js';

export interface HolderOptions {
  /** How long nobody can take over after this program has died: `30s`. A pause of the program must be shorter. Default: 30s. */
  readonly ttl?: string | undefined;
  /** Shown to whoever asks who holds the lock. */
  readonly value?: unknown;
  readonly signal?: AbortSignal | undefined;
  /** Called with each refusal after which the client keeps waiting: another holder, or in an election a full store. */
  readonly onWait?: ((reason: RaftdbError) => void) | undefined;
}

export interface LockOptions extends HolderOptions {
  /** How long to wait for the lock, in milliseconds. Default: without end. 0: not at all. */
  readonly waitMs?: number | undefined;
}

/** One caller that wants a lock. */
export interface Candidate extends Omit<LockOptions, 'signal'> {
  readonly name: string;
  /** Ends the wait, and tells the work to stop. */
  readonly scope: Scope;
  readonly loop: BackgroundLoop;
  /** Whether the store has responded before, so that an outage is waited out like another holder. */
  readonly isKnown?: boolean;
}

/** Longest wait of one request: proxies cut longer ones. */
const waitPieceMs = 20_000;

/** Asks until the lock is there. The request keeps its turn by its idempotency key. */
export async function acquire(requester: Requester, candidate: Candidate): Promise<Grant> {
  const { name, ttl = '30s', value = null } = candidate;
  candidate.scope.throwIfEnded();
  const request = new LockRequest(requester, name, jsonOf({ ttl, value }, requester.format));
  try {
    return await untilGranted(request, candidate);
  } catch (error) {
    request.withdraw();
    throw error;
  }
}

/** The first request does not wait, nor does the first after an outage: its response shows at once that the store is there. */
async function untilGranted(request: LockRequest, candidate: Candidate): Promise<Grant> {
  const { scope, loop, waitMs = Infinity } = candidate;
  const endMs = scope.runtime.nowMs() + waitMs;
  const leftMs = (): number => Math.max(0, endMs - scope.runtime.nowMs());
  let initialOutage = candidate.isKnown === true ? null : new InitialOutage(scope.runtime);
  let isQueued = false;
  for (;;) {
    try {
      return await request.ask(isQueued ? Math.round(Math.min(waitPieceMs, leftMs())) : 0, scope.signal);
    } catch (error) {
      scope.throwIfEnded();
      if (leftMs() === 0 || !canWaitAfter(error)) {
        throw error;
      }
      if (!isInterruption(error)) {
        [initialOutage, isQueued] = [null, true];
        loop.succeed();
        candidate.onWait?.(error);
      } else {
        initialOutage?.tolerate(error);
        isQueued &&= limitOf(error) !== null;
        await loop.recover(error, scope, { pauseMsMax: leftMs() });
      }
    }
  }
}

function canWaitAfter(error: unknown): error is RaftdbError {
  return hasCode(error, 'LOCKED', 'LOCK_LOST') || isInterruption(error);
}

/** A call that starts during an outage allows a store that has responded the time of one wait to recover. */
class InitialOutage {
  private untilMs: number;
  private response: RaftdbError | null = null;

  constructor(private readonly runtime: Runtime) {
    this.untilMs = runtime.nowMs() + waitPieceMs;
  }

  /** @throws The latest response of a node, if there was one: it tells an election that the address is right. */
  tolerate(error: RaftdbError): void {
    if (limitOf(error) !== null) {
      // The store is up, so the caller waits as it does for another holder.
      this.untilMs = Infinity;
    }
    if (isFromNode(error)) {
      this.response = error;
    }
    if (this.response === null || this.runtime.nowMs() >= this.untilMs) {
      throw this.response ?? error;
    }
  }
}
