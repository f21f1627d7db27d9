import type { Parser } from '../attempts/attempt.js';
import { largeBatchMs } from '../batching/batch-size.js';
import type { Call, WriteTargets } from '../call.js';
import { PendingWrites } from './pending-writes.js';
import { WaitLimit } from './wait-limit.js';
import type { Pace, WaitingClient } from './wait-limit.js';

/** The queues count as moving for this long after a write ahead of others has succeeded: twice the time of a large batch. */
const movingMs = 2 * largeBatchMs;

/** Where calls go when no earlier write is in their way. */
export interface Outlet {
  send(call: Call, parser: Parser): Promise<unknown>;
  /** Sends a call in one batch with the call that was just sent, whose result is `previous`. Null if it cannot. */
  sendBehind?(call: Call, parser: Parser, previous: Promise<unknown>): Promise<unknown> | null;
}

export interface ClientLimits {
  /** The default of a call. */
  readonly timeoutMs: number;
  /** Whether the program has chosen `timeoutMs`. */
  readonly hasOwnTimeout: boolean;
  readonly waitWhenLimited: boolean;
}

interface Write {
  readonly targets: WriteTargets;
  /** The earlier writes that have not finished. */
  blockerCount: number;
  readonly followers: Write[];
  isSettled: boolean;
  /** Null unless it waits to be sent. */
  waiting: Waiting | null;
}

interface Waiting {
  readonly call: Call;
  readonly limit: WaitLimit;
  readonly parser: Parser;
  readonly resolve: (result: Promise<unknown>) => void;
}

/**
 * Makes the writes to each key take effect in the order of their calls. Requests can overtake each other, so a write is sent only when the
 * earlier ones have finished, or behind them in the same batch.
 */
export class WriteOrder {
  private readonly pending = new PendingWrites<Write>();
  private readonly pace: Pace = { tooShortMs: 0 };
  private movedMs = -Infinity;

  constructor(
    private readonly client: ClientLimits & WaitingClient,
    private readonly outlet: Outlet,
  ) {}

  run(call: Call, parser: Parser): Promise<unknown> {
    const { targets } = call;
    if (targets === undefined) {
      return this.outlet.send(call, parser);
    }
    const write: Write = { targets, blockerCount: 0, followers: [], isSettled: false, waiting: null };
    this.pending.add(write, targets, follow);
    const result = write.blockerCount === 0 ? this.outlet.send(call, parser) : this.wait(write, call, parser);
    const settle = (): void => {
      this.settle(write);
    };
    result.then(() => {
      this.movedMs = write.followers.length > 0 ? this.client.scope.runtime.nowMs() : this.movedMs;
      settle();
    }, settle);
    return result;
  }

  private wait(write: Write, call: Call, parser: Parser): Promise<unknown> {
    const { scope, waitWhenLimited, hasOwnTimeout } = this.client;
    // The writes ahead may be backing off at a limit, which does not count with `waitWhenLimited`.
    const timeoutMs = call.timeoutMs ?? (waitWhenLimited ? Infinity : this.client.timeoutMs);
    // The order must not fail a burst that would succeed in parallel, unless the program has set a limit.
    const hasLimit = call.timeoutMs !== undefined || hasOwnTimeout;
    const mayWaitLonger = (): boolean => !hasLimit && scope.runtime.nowMs() - this.movedMs < movingMs;
    const limit = new WaitLimit(this.client, call, timeoutMs, mayWaitLonger, hasLimit ? this.pace : null);
    return limit.scope.run(() =>
      limit.scope.wait<unknown>((resolve) => {
        write.waiting = { call, limit, parser, resolve };
        return () => (write.waiting = null);
      }),
    );
  }

  /** A write that gave up waiting finishes only after its blockers, so that its followers do not overtake those. */
  private settle(settled: Write): void {
    settled.isSettled = true;
    const unblocked = settled.blockerCount === 0 ? [settled] : [];
    for (const write of unblocked) {
      if (!write.isSettled) {
        this.send(write);
        continue;
      }
      this.pending.delete(write, write.targets);
      for (const follower of write.followers) {
        follower.blockerCount -= 1;
        if (follower.blockerCount === 0) {
          unblocked.push(follower);
        }
      }
    }
  }

  /** Takes along the following writes that fit into the same batch, so that a burst for one key does not cost a request each. */
  private send(first: Write): void {
    const { outlet } = this;
    let write: Write | undefined = first;
    let result: Promise<unknown> | null = null;
    while (write?.waiting) {
      const { call, limit, parser, resolve }: Waiting = write.waiting;
      const released = { ...call, signal: limit.scope.signal, startedMs: undefined, hasWaited: true };
      result =
        result === null ? outlet.send(released, parser) : (outlet.sendBehind?.(released, parser, result) ?? null);
      if (result === null) {
        return;
      }
      limit.recordSent();
      resolve(result);
      // Sending reads the signal, which can abort by the clock and end the wait first.
      result.catch(() => undefined);
      write = nextInQueue(write);
    }
  }
}

/** A write that waits only for this one, or for writes behind it that have given up. */
function nextInQueue(write: Write): Write | undefined {
  let next: Write | undefined = write;
  do {
    next = next.followers.find(({ blockerCount }) => blockerCount === 1);
  } while (next?.isSettled === true);
  return next;
}

/** Makes the newest write wait for an earlier one, once. */
function follow(write: Write, earlier: Write | undefined): void {
  if (earlier !== undefined && earlier !== write && earlier.followers.at(-1) !== write) {
    earlier.followers.push(write);
    write.blockerCount += 1;
  }
}
