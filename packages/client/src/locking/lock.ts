import type { Holder, Lock } from '../../../../src/api/answers.js';
import { hasCode } from '../errors.js';
import { FollowingController } from '../following-controller.js';
import type { Call, CallOptions, Requester } from '../requester.js';
import { Writer } from '../writer.js';
import { acquire } from './acquire.js';
import type { Waiting } from './acquire.js';
import { HeldLease, isStale, keepAlive, lostError } from './held-lease.js';
import { lockPath, release } from './lock-request.js';

/** A lock that this client holds. What is written through it counts only while it does. */
export class HeldLock extends Writer {
  readonly name: string;
  /** A number that is larger than that of each earlier holder. Give it to other systems that compare it. */
  readonly fence: number;

  /** @param lease - Writes go on until it may be lost, so that the work can end in order. */
  constructor(
    requester: Requester,
    { name, fence }: Pick<Lock, 'name' | 'fence'>,
    private readonly lease: HeldLease,
    private readonly ending: AbortSignal,
  ) {
    super(requester, { lock: name, fence });
    this.name = name;
    this.fence = fence;
  }

  /** Aborts before the lock may be lost, and when the work should end. Reading it checks the clock, so work that blocks can poll it. */
  get signal(): AbortSignal {
    this.lease.checkClock();
    return this.ending;
  }

  /** How long the lock is still safely held without another renewal, in milliseconds. 0 once it is lost or released. */
  get remainingMs(): number {
    return this.lease.remainingMs;
  }

  /** Unlike `signal`, this aborts only if the lock may be lost. @internal */
  get lost(): AbortSignal {
    return this.lease.signal;
  }

  /** @throws RaftdbError `LOCK_LOST` if the lock may be lost. @internal */
  throwIfLost(): void {
    this.lease.signal.throwIfAborted();
  }

  protected override async sendWrite<Body>(call: Call): Promise<Body> {
    this.throwIfLost();
    const ending = new FollowingController(call.signal, this.lease.signal);
    try {
      return await super.sendWrite<Body>({ ...call, signal: ending.signal });
    } catch (error) {
      if (hasCode(error, 'LOCK_LOST')) {
        this.lease.lose('The store refused a write under the lock.');
      }
      throw error;
    } finally {
      ending.unfollow();
    }
  }
}

export type LockWork<Result> = (held: HeldLock) => Promise<Result> | Result;

/** After so many grants in a row that came too late to be used, the `ttl` is too short for the network. */
const staleGrantsMax = 3;

/** See `RaftdbClient.lock`. */
export async function runWithLock<Result>(
  requester: Requester,
  name: string,
  options: Waiting,
  work: LockWork<Result>,
): Promise<Result> {
  const { lock, sinceMs } = await acquireFresh(requester, name, options);
  const lease = new HeldLease(requester, lock, sinceMs, (limits) => isKept(requester, lock, limits));
  const ending = new FollowingController(lease.signal, options.signal);
  const held = new HeldLock(requester, lock, lease, ending.signal);
  try {
    // Work that waits for a signal would not hear of one that came before.
    held.signal.throwIfAborted();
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
    ending.unfollow();
    lease.stop();
    await release(requester, lock);
  }
}

/** Acquires the lock with enough of its time left to start work. `sinceMs` is from when that time counts. */
async function acquireFresh(
  requester: Requester,
  name: string,
  options: Waiting,
): Promise<{ readonly lock: Lock; readonly sinceMs: number }> {
  const endMs = performance.now() + (options.waitMs ?? Infinity);
  let waiting = options;
  for (let grants = 0; grants < staleGrantsMax; grants += 1) {
    const { body: lock, sentMs } = await acquire(requester, name, waiting);
    const grantedMs = sentMs + lock.waitedMs;
    const sinceMs = isStale(lock, grantedMs) ? await confirm(requester, lock, options.signal) : grantedMs;
    if (sinceMs !== null) {
      return { lock, sinceMs };
    }
    await release(requester, lock);
    options.signal?.throwIfAborted();
    waiting = { ...options, isKnown: true, waitMs: Math.max(0, endMs - performance.now()) };
  }
  throw lostError('Each grant of the lock arrived too late to start the work. Use a longer ttl.');
}

/** Renews a grant that arrived late. @returns From when its time counts now; null if it cannot be relied on. */
async function confirm(requester: Requester, lock: Lock, signal: AbortSignal | undefined): Promise<number | null> {
  const limits = { signal, timeoutMs: Math.min(lock.ttlMs, requester.timeoutMs) };
  const sinceMs = await keepAlive(requester, lock.lease, limits).catch(() => null);
  return sinceMs !== null && (await isKept(requester, lock, limits)) && !isStale(lock, sinceMs) ? sinceMs : null;
}

/** Whoever deletes the key of the holder takes the lock away, and the lease stays. True if no node responds. */
async function isKept(requester: Requester, { name, fence }: Lock, limits: CallOptions): Promise<boolean> {
  const holder = await requester
    .json<Holder>({ method: 'GET', path: lockPath(name), ...limits })
    .catch((error: unknown) => (hasCode(error, 'NOT_LOCKED') ? null : undefined));
  return holder === undefined || holder?.fence === fence;
}
