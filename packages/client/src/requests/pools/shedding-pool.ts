import { RaftdbError } from '../../errors.js';
import { Pool } from './pool.js';
import type { Waiter } from './pool.js';

/**
 * One turn of the event loop shortens the queue by at most this multiple of the pool's size. Failing a whole backlog at once would stall
 * the program, and with it its renewals.
 */
const shrinkFactor = 4;

/**
 * A pool whose completed calls level off when a program keeps making more than the cluster serves (ADR 29).
 *
 * Its queue is unlimited until a call has timed out in it although the nodes were responding. A burst that fits into its timeout, or an
 * outage, therefore fails no call early. From then on until the queue is empty, new calls push the oldest ones out.
 */
export class SheddingPool extends Pool {
  /** How many calls got a connection during the wait of the latest one that timed out. Null while the queue is unlimited. */
  private overload: { readonly startedCount: number; readonly waitedMs: number } | null = null;
  /** Since the queue was last shortened. */
  private arrivals = 0;

  override neededMs(): number {
    return this.history.recentAttemptMs;
  }

  protected override enqueue(waiter: Waiter): void {
    const { waiters, overload } = this;
    if (overload !== null && (waiters.size === 0 || this.history.failedMs > waiter.queuedMs - overload.waitedMs)) {
      this.overload = null;
    }
    super.enqueue(waiter);
    if (this.overload !== null) {
      this.arrivals += 1;
      if (this.arrivals === 1) {
        this.scope.runtime.afterTurn(this.shed.bind(this));
      }
    }
  }

  /** A call that is sent with too little time wastes its place, and ends with an unknown outcome. The newest then goes first. */
  protected override next(): Waiter | null {
    const [oldest, newest] = [super.next(), this.waiters.last];
    if (oldest === null || newest === null) {
      return null;
    }
    const { leaveQueueByMs } = oldest.deadline;
    const isLate = this.scope.runtime.nowMs() + this.neededMs() > leaveQueueByMs;
    return isLate && newest.deadline.leaveQueueByMs > leaveQueueByMs ? newest : oldest;
  }

  protected override timeOut(waiter: Waiter): void {
    const { queuedMs, startedBefore, deadline } = waiter;
    const { respondedMs, failedMs } = this.history;
    if (respondedMs > queuedMs) {
      this.overload = { startedCount: this.startedCount - startedBefore, waitedMs: deadline.leaveQueueByMs - queuedMs };
    }
    super.timeOut(waiter, respondedMs > queuedMs && failedMs < queuedMs ? surplusError() : undefined);
  }

  private shed(): void {
    const { waiters } = this;
    const keptCount = waiters.size - this.arrivals - shrinkFactor * this.size;
    const error = surplusError();
    this.arrivals = 0;
    while (waiters.first !== null && waiters.size > keptCount && this.isSurplus(waiters.first)) {
      this.dismiss(waiters.first, error);
    }
  }

  /** The queue keeps as many calls as are served in half of their time. That says nothing about calls that can wait much longer. */
  private isSurplus({ queuedMs, deadline }: Waiter): boolean {
    const { overload } = this;
    return (
      overload !== null &&
      this.waiters.size > Math.max(this.size, overload.startedCount / 2) &&
      deadline.leaveQueueByMs - queuedMs < 2 * overload.waitedMs
    );
  }
}

function surplusError(): RaftdbError {
  const message =
    'The call was not sent: this client makes calls faster than the cluster serves them. Make fewer calls at once, or raise timeoutMs.';
  return new RaftdbError(message, { code: 'OVERLOADED', status: null });
}
