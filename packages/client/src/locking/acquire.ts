import { hasCode } from '../errors.js';
import type { RaftdbError } from '../errors.js';
import type { BackgroundLoop } from '../lifetime/background-loop.js';
import type { Scope } from '../lifetime/scope.js';
import type { Namespace } from '../namespace.js';
import type { Requester } from '../requests/requester.js';
import { isFromNode, isInterruption, limitOf } from '../requests/verdict.js';
import type { Runtime } from '../runtime.js';
import { jsonOf } from '../values/checked-json.js';
import { lockPath, LockRequest } from './lock-request.js';
import type { Grant } from './lock-request.js';

export interface HolderOptions {
  /**
   * The time to live of the lock, which is how long it stays held after its holder has crashed. Default: `30s`.
   *
   * Choose at least four times the slowest response that you expect, and more than any pause of your process. The
   * client can lose the lock if a renewal takes more than 30% of the `ttl`: 9 seconds by default. That margin shrinks
   * right after a slow acquisition, and if a client holds over 250 locks and leases, whose renewals then take turns. A
   * renewal that takes four times `attemptMs` is abandoned in favor of a new one.
   */
  readonly ttl?: string | undefined;
  /** Describes the holder to other clients, as in the result of `holder()`. */
  readonly value?: unknown;
  /** Ends the wait for the lock, or aborts `held.signal` if the work has started. */
  readonly signal?: AbortSignal | undefined;
  /** Called with the reason whenever the client keeps waiting: another holder, or in an election a full store. */
  readonly onWait?: ((reason: RaftdbError) => void) | undefined;
}

export interface LockOptions extends HolderOptions {
  /** How long to wait for the lock. With 0, the call does not wait. By default, it waits indefinitely. */
  readonly waitMs?: number | undefined;
}

/** One caller that wants a lock. */
export interface Candidate extends Omit<LockOptions, 'signal'> {
  /** In the store. */
  readonly name: string;
  readonly keyNames: Namespace;
  /** Ends the wait, and tells the work to stop. */
  readonly scope: Scope;
  readonly loop: BackgroundLoop;
  /** Whether the store has responded before, so that an outage is waited out like another holder. */
  readonly isKnown?: boolean;
}

/** Longest wait of one request: proxies cut longer ones. */
export const waitPieceMs = 20_000;

/** Asks until the lock is there. The request keeps its turn by its idempotency key. */
export async function acquire(requester: Requester, candidate: Candidate): Promise<Grant> {
  const { name, scope, ttl = '30s', value = null, waitMs = Infinity } = candidate;
  scope.throwIfAborted();
  const body = `{"ttl":${JSON.stringify(ttl)},"value":${jsonOf(value, requester.format)}}`;
  const request = new LockRequest(requester, { path: lockPath(name), body });
  const endMs = scope.runtime.nowMs() + waitMs;
  const initialOutage = candidate.isKnown === true ? null : new InitialOutage(scope.runtime);
  const wait = async (): Promise<Grant> => {
    const release = await requester.lockWaits.enter(name, endMs, scope.signal);
    try {
      for (;;) {
        const grant = await ask(request, candidate, { endMs, isTaken: true, initialOutage: null });
        if (grant !== null) {
          return grant;
        }
      }
    } finally {
      release();
    }
  };
  try {
    return (await ask(request, candidate, { endMs, isTaken: false, initialOutage })) ?? (await wait());
  } catch (error) {
    request.withdraw();
    throw error;
  }
}

interface Round {
  /** When the caller stops waiting. */
  readonly endMs: number;
  /** Whether the store has just named another holder. */
  readonly isTaken: boolean;
  readonly initialOutage: InitialOutage | null;
}

/**
 * Asks until the store responds. The first request does not wait, nor does the first after an outage: its response shows at once that
 * the store is there.
 *
 * @returns Null if another client holds the lock, and the caller has time left.
 */
async function ask(
  request: LockRequest,
  candidate: Candidate,
  { endMs, isTaken, initialOutage }: Round,
): Promise<Grant | null> {
  const { scope, loop } = candidate;
  const leftMs = (): number => Math.max(0, endMs - scope.runtime.nowMs());
  for (let waits = isTaken; ;) {
    try {
      return await request.ask(waits ? Math.round(Math.min(waitPieceMs, leftMs())) : 0, scope);
    } catch (error) {
      scope.throwIfAborted();
      if (leftMs() === 0 || !canWaitAfter(error, loop)) {
        throw error;
      }
      if (isTakenError(error)) {
        loop.succeed();
        candidate.onWait?.(error);
        return null;
      }
      initialOutage?.tolerate(error);
      waits &&= limitOf(error) !== null;
      await loop.recover(error, scope, { pauseMsMax: leftMs() });
    }
  }
}

function isTakenError(error: unknown): boolean {
  return hasCode(error, 'LOCKED', 'LOCK_LOST');
}

function canWaitAfter(error: unknown, loop: BackgroundLoop): error is RaftdbError {
  return isTakenError(error) || isInterruption(error) || loop.awaitsToken(error);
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
