import type { Call } from '../call/call.js';
import type { Problem } from '../call/problem.js';

export type WaitingCall = Pick<Call, 'deadline' | 'timeline' | 'isGone'>;

export interface TurnLimits {
  /** A write starts while those in progress cost less than this, and are fewer than `countMax`. */
  readonly costMax: number;
  readonly countMax: number;
  readonly waitersMax: number;
  readonly waitMsMax: number;
  /** Counts a write that got no turn. @returns Its error. */
  readonly refuse: (cost: number) => Problem;
}

interface Waiter {
  readonly cost: number;
  readonly start: () => void;
}

/** Bounds the cost of the writes in progress. The others wait, the cheapest first. */
export class WriteTurns {
  private cost = 0;
  private count = 0;
  /** Oldest first. */
  private readonly waiters = new Set<Waiter>();
  /** The cost of the writes that have overtaken the oldest waiter. */
  private overtakingCost = 0;
  private isAdmissionDue = false;

  constructor(private readonly limits: TurnLimits) {}

  /** Calls `write` when it is its turn. @throws Problem if that is not within half of the call's timeout, or within `waitMsMax`. */
  take<T>(call: WaitingCall, cost: number, write: () => Promise<T>): Promise<T> {
    return this.hasRoom && this.waiters.size === 0 ? this.run(cost, write) : this.wait(call, cost, write);
  }

  /** How long a call that arrives now may wait. */
  waitMsOf({ deadline }: WaitingCall): number {
    return Math.min(deadline.timeoutMs / 2, this.limits.waitMsMax);
  }

  private get hasRoom(): boolean {
    return this.cost < this.limits.costMax && this.count < this.limits.countMax;
  }

  private async run<T>(cost: number, write: () => Promise<T>): Promise<T> {
    this.cost += cost;
    this.count += 1;
    try {
      return await write();
    } finally {
      this.cost -= cost;
      this.count -= 1;
      this.scheduleAdmission();
    }
  }

  private wait<T>(call: WaitingCall, cost: number, write: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const refuse = (): void => {
        this.waiters.delete(waiter);
        reject(this.limits.refuse(cost));
      };
      const mayWait = this.waiters.size < this.limits.waitersMax;
      const timer = setTimeout(refuse, mayWait ? this.waitMsOf(call) : 0);
      const start = (): void => {
        clearTimeout(timer);
        if (call.isGone()) {
          refuse();
        } else {
          resolve(this.run(cost, write));
        }
      };
      const waiter = { cost, start };
      if (mayWait) {
        call.timeline?.enter('wait');
        this.waiters.add(waiter);
      }
    });
  }

  /** In a later turn of the event loop, so that finished writes are answered before the next body is parsed. */
  private scheduleAdmission(): void {
    if (this.isAdmissionDue || this.waiters.size === 0) {
      return;
    }
    this.isAdmissionDue = true;
    setImmediate(() => {
      this.isAdmissionDue = false;
      while (this.hasRoom && this.waiters.size > 0) {
        this.takeNext().start();
      }
    });
  }

  /** The cheapest waiter, unless the oldest has been overtaken by as much as it costs itself. */
  private takeNext(): Waiter {
    const [oldest, ...others] = [...this.waiters] as [Waiter, ...Waiter[]];
    const cheapest = others.reduce((best, other) => (other.cost < best.cost ? other : best), oldest);
    const next = this.overtakingCost + cheapest.cost <= oldest.cost ? cheapest : oldest;
    this.overtakingCost = next === oldest ? 0 : this.overtakingCost + next.cost;
    this.waiters.delete(next);
    return next;
  }
}
