import type { Holder, Lock } from '../../../../src/api/answers.js';
import { hasCode } from '../errors.js';
import { FollowingController } from '../following-controller.js';
import { queryOf } from '../keys.js';
import { pause } from '../pause.js';
import type { CallOptions, Requester } from '../requester.js';
import { Writer } from '../writer.js';
import { acquire, lockPath } from './acquire.js';
import type { ElectionOptions, Waiting } from './acquire.js';
import { giveBack, HeldLease } from './held-lease.js';

/** A lock that this client holds. What is written through it counts only while it does. */
export class HeldLock extends Writer {
  readonly name: string;
  /** A number that is larger than that of each earlier holder. Give it to other systems that compare it. */
  readonly fence: number;
  /** Aborts before the lock may be lost, and when the work should end. */
  readonly signal: AbortSignal;

  /** @param lease - Writes go on until it may be lost, so that the work can end in order. */
  constructor(
    requester: Requester,
    { name, fence }: Pick<Lock, 'name' | 'fence'>,
    private readonly lease: HeldLease,
    signal: AbortSignal,
  ) {
    super(requester, { lock: name, fence }, lease.signal);
    this.name = name;
    this.fence = fence;
    this.signal = signal;
  }

  /** How long the lock is still safely held without another renewal, in milliseconds. 0 once it is lost or released. */
  get remainingMs(): number {
    return this.lease.remainingMs;
  }
}

export type LockWork<Result> = (held: HeldLock) => Promise<Result> | Result;

/** Pause after the loss of an election's lock, before this client asks again. */
const electionPauseMs = 100;

/** See `RaftdbClient.lock`. */
export async function runWithLock<Result>(
  requester: Requester,
  name: string,
  options: Waiting,
  work: LockWork<Result>,
): Promise<Result> {
  const { body: lock, sentMs } = await acquire(requester, name, options);
  // Whoever deletes the key of the holder takes the lock away, and the lease stays.
  const isKept = async (limits: CallOptions): Promise<boolean> => {
    const holder = await requester
      .json<Holder>({ method: 'GET', path: lockPath(name), ...limits })
      .catch((error: unknown) => (hasCode(error, 'NOT_LOCKED') ? null : undefined));
    return holder === undefined || holder?.fence === lock.fence;
  };
  const lease = new HeldLease(requester, lock, sentMs + lock.waitedMs, isKept);
  const ending = new FollowingController(lease.signal, options.signal);
  try {
    // Work that waits for a signal would not hear of one that came before.
    ending.signal.throwIfAborted();
    const result = await work(new HeldLock(requester, lock, lease, ending.signal));
    lease.signal.throwIfAborted();
    return result;
  } finally {
    ending.unfollow();
    lease.stop();
    await giveBack(requester, lock.ttlMs, lockPath(name) + queryOf({ fence: lock.fence }));
  }
}

/** See `RaftdbClient.elect`. */
export async function elect(
  requester: Requester,
  name: string,
  options: ElectionOptions & { readonly signal: AbortSignal },
  work: LockWork<unknown>,
): Promise<void> {
  const { signal } = options;
  const isOver = (): boolean => signal.aborted;
  let isKnown = false;
  while (!isOver()) {
    try {
      await runWithLock(requester, name, { ...options, isKnown }, (held) => {
        isKnown = true;
        return work(held);
      });
    } catch (error) {
      if (!isOver() && !hasCode(error, 'LOCK_LOST')) {
        throw error;
      }
    }
    await pause(electionPauseMs, signal).catch(() => undefined);
  }
}
