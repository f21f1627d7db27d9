import { RaftdbError } from '../../errors.js';
import { Pool } from './pool.js';
import type { Waiter } from './pool.js';

const surplusMessage =
  'The call was not sent: this client makes calls faster than the cluster serves them. Make fewer calls at once, or raise timeoutMs.';

/**
 * A pool whose completed calls level off when a program keeps making more than the cluster serves (ADR 29).
 *
 * Its queue is unlimited until a call has timed out in it although the nodes were responding. A burst that fits into its timeout, or an
 * outage, therefore fails no call early. From then on until the queue is empty, new calls push the oldest ones out.
 */
export class SheddingPool extends Pool {
  /** How many calls got a connection during the wait of the latest one that timed out. Null while the queue is unlimited. */
  private overload: { readonly startedCount: number; readonly waitedMs: number } | null = null;

  override get neededMs(): number {
    return this.history.recentAttemptMs;
  }

  protected override enqueue(waiter: Waiter): void {
    const { waiters, overload } = this;
    if (overload !== null && (waiters.size === 0 || this.history.failedMs > waiter.queuedMs - overload.waitedMs)) {
      this.overload = null;
    }
    super.enqueue(waiter);
    while (waiters.first !== null && this.isSurplus(waiters.first)) {
      this.dismiss(waiters.first, new RaftdbError(surplusMessage, { code: 'OVERLOADED', status: null }));
    }
  }

  /** A call that is sent with too little time wastes its place, and ends with an unknown outcome. The newest then goes first. */
  protected override next(): Waiter | null {
    const [oldest, newest] = [super.next(), this.waiters.last];
    if (oldest === null || newest === null) {
      return null;
    }
    const { leaveQueueByMs } = oldest.deadline;
    const isLate = this.scope.runtime.nowMs() + this.neededMs > leaveQueueByMs;
    return isLate && newest.deadline.leaveQueueByMs > leaveQueueByMs ? newest : oldest;
  }

  protected override timeOut(waiter: Waiter): void {
    const { queuedMs, startedBefore, deadline } = waiter;
    if (this.history.respondedMs > queuedMs) {
      this.overload = { startedCount: this.startedCount - startedBefore, waitedMs: deadline.leaveQueueByMs - queuedMs };
    }
    super.timeOut(waiter);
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
