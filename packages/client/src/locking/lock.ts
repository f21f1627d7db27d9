import { hasCode, RaftdbError } from '../errors.js';
import { survivesInPath } from '../keys.js';
import type { JsonFormat } from '../json-format.js';
import type { Scope } from '../lifetime/scope.js';
import type { Namespace } from '../namespace.js';
import type { Call } from '../requests/call.js';
import type { Requester } from '../requests/requester.js';
import { Writer } from '../writer.js';
import { acquire } from './acquire.js';
import type { Candidate } from './acquire.js';
import { HeldLease, isStale, lossError, lostError } from './held-lease.js';
import { releaseLock, renewLock } from './lock-request.js';
import type { Grant } from './lock-request.js';

/**
 * A lock that this client holds. It has the client's methods {@link put}, {@link putRaw}, {@link putMany},
 * {@link increment}, {@link delete}, {@link deletePrefix} and {@link txn}. These writes succeed only while the lock is
 * held.
 */
export class HeldLock extends Writer {
  /** The name of the lock. */
  readonly name: string;
  /** The fencing token, which is larger than that of every earlier holder. Pass it to other systems that compare it. */
  readonly fence: number;
  private readonly work: Scope;

  /** @param lease - Writes go on until it may be lost, so that the work can end in order. */
  constructor(
    requester: Requester,
    private readonly grant: Grant,
    private readonly lease: HeldLease,
    { work, keyNames }: { readonly work: Scope; readonly keyNames: Namespace },
  ) {
    super(requester, { lock: grant.name, fence: grant.fence }, keyNames);
    this.work = work;
    this.name = keyNames.relative(grant.name);
    this.fence = grant.fence;
  }

  /**
   * Aborts before the lock is released or can expire, and when the work should end. Reading it checks the clock, so a
   * long synchronous loop can call `held.signal.throwIfAborted()` before each step.
   */
  get signal(): AbortSignal {
    this.work.checkExpiry();
    return this.work.signal;
  }

  /** How long the lock is still safely held without another renewal. It is 0 once the lock is lost or released. */
  get remainingMs(): number {
    return this.lease.remainingMs;
  }

  /** @internal */
  get ttlMs(): number {
    return this.lease.ttlMs;
  }

  /** What the holder is told if its time runs out. @internal */
  get expiryReason(): string {
    return this.lease.expiryReason;
  }

  /** They make a rebuilt cluster, which issues the same fences and revisions again, refuse a write. @internal */
  get fenceHeaders(): Call['headers'] {
    return this.grant.headers;
  }

  /** Unlike `signal`, this aborts only if the lock may be lost. @internal */
  get lost(): AbortSignal {
    return this.lease.signal;
  }

  /** @throws RaftdbError `LOCK_LOST` if the lock may be lost. @internal */
  throwIfLost(): void {
    this.lease.safe.throwIfAborted();
  }

  protected override async sendWrite<Body>(call: Call, format?: JsonFormat): Promise<Body> {
    const { safe } = this.lease;
    const scope = call.signal === undefined ? null : safe.child(call.signal);
    const headers = { ...this.grant.headers, ...call.headers };
    try {
      return await super.sendWrite<Body>({ ...call, headers, signal: scope ?? safe }, format);
    } catch (error) {
      // The reason of the caller's signal can be the loss of another lock.
      if (hasCode(error, 'LOCK_LOST') && error.status !== null) {
        this.lease.lose(lossError('The store refused a write under the lock.'));
      }
      throw error;
    } finally {
      scope?.end();
    }
  }
}

export type LockWork<Result> = (held: HeldLock) => Promise<Result> | Result;

/** After so many grants in a row that came too late to be used, the `ttl` is too short for the network. */
const staleGrantsMax = 3;

/** See `RaftdbClient.lock`. */
export async function runWithLock<Result>(
  requester: Requester,
  candidate: Candidate,
  work: LockWork<Result>,
): Promise<Result> {
  const grant = await acquireFresh(requester, candidate);
  const lease = new HeldLease(requester, grant, grant.sinceMs, (limits) => renewLock(requester, grant, limits));
  const working = candidate.scope.child(lease.safe);
  const held = new HeldLock(requester, grant, lease, { work: working, keyNames: candidate.keyNames });
  try {
    // Work that waits for a signal would not hear of one that came before.
    working.throwIfAborted();
    const result = await work(held);
    held.throwIfLost();
    return result;
  } catch (error) {
    // Node's functions reject with an AbortError in place of the signal's reason.
    if ((error as Partial<Error> | null | undefined)?.name === 'AbortError') {
      held.throwIfLost();
    }
    throw error;
  } finally {
    lease.stop();
    // Whatever the work has left running learns of it before the next holder can start.
    working.endWith(() => lostError('The lock was released, because its work has ended.'));
    await releaseLock(requester, candidate.scope, grant);
  }
}

/** Acquires the lock with enough of its time left to start work. */
async function acquireFresh(requester: Requester, first: Candidate): Promise<Grant> {
  const { scope, name, waitMs = Infinity } = first;
  const endMs = scope.runtime.nowMs() + waitMs;
  let candidate = first;
  for (let grants = 0; grants < staleGrantsMax; grants += 1) {
    const grant = await acquire(requester, candidate);
    if (!survivesInPath(name) && grant.name !== name) {
      await releaseLock(requester, scope, grant);
      throw renamedError(name, grant.name);
    }
    const fresh = isStale(scope, grant, grant.sinceMs) ? await refresh(requester, scope, grant) : grant;
    if (fresh !== null) {
      return fresh;
    }
    await releaseLock(requester, scope, grant);
    scope.throwIfAborted();
    candidate = { ...first, isKnown: true, waitMs: Math.max(0, endMs - scope.runtime.nowMs()) };
  }
  throw lostError('Each grant of the lock arrived too late to start the work. Use a longer ttl.');
}

/** Renews a grant that arrived late. @returns Null if it cannot be relied on. */
async function refresh(requester: Requester, scope: Scope, grant: Grant): Promise<Grant | null> {
  const limits = { signal: scope.signal, timeoutMs: Math.min(grant.ttlMs, requester.timeoutMs) };
  const sinceMs = await renewLock(requester, grant, limits).catch(() => null);
  return sinceMs === null || isStale(scope, grant, sinceMs) ? null : { ...grant, sinceMs };
}

/** A client that connects directly would hold the lock that was meant, at the same time. */
function renamedError(name: string, granted: string): RaftdbError {
  const message = `A proxy changed the lock name ${JSON.stringify(name)} to ${JSON.stringify(granted)}. Use a name without empty or dot segments, or let the proxy forward paths unchanged.`;
  return new RaftdbError(message, { code: 'INVALID_KEY', status: null });
}
