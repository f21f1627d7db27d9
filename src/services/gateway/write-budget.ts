/** A write that waits for a {@link WriteBudget}. */
export interface WaitingWrite {
  readonly cost: number;
  /** The cost of the writes that were admitted since this one became the oldest. */
  overtakenCost: number;
  /** Called once its share is taken from the budget. */
  readonly admit: () => void;
}

/**
 * Limits the total cost and the number of the writes that are in progress. A write is admitted while some of both is left, and may
 * overdraw the cost, so that none is too large to run. Writes wait only while the budget is used up.
 */
export class WriteBudget {
  /** Oldest first. */
  readonly waiting = new Set<WaitingWrite>();
  /** How long the latest write has kept its share. */
  writeMs = 0;
  private readonly left: { cost: number; count: number };

  constructor(private readonly total: Readonly<Record<'cost' | 'count', number>>) {
    this.left = { ...total };
  }

  /** How long it takes to admit the waiting writes that a write of this cost would not overtake. */
  expectedWaitMs(cost: number): number {
    const ahead = [...this.waiting].filter((write) => write.cost <= cost);
    const rounds = ahead.reduce((sum, write) => sum + Math.min(1, write.cost / this.total.cost), 0);
    return rounds * this.writeMs;
  }

  /** @returns False if the budget is used up. Otherwise the caller must call {@link release} with the same cost. */
  tryTake(cost: number): boolean {
    const { hasCapacity } = this;
    if (hasCapacity) {
      this.take(cost);
    }
    return hasCapacity;
  }

  /** Returns a share, and admits as many waiting writes as then fit. */
  release(cost: number): void {
    this.left.cost += cost;
    this.left.count += 1;
    while (this.hasCapacity && this.waiting.size > 0) {
      const next = this.chooseNext();
      this.waiting.delete(next);
      this.take(next.cost);
      next.admit();
    }
  }

  private get hasCapacity(): boolean {
    return this.left.cost > 0 && this.left.count > 0;
  }

  private take(cost: number): void {
    this.left.cost -= cost;
    this.left.count -= 1;
  }

  /** The cheapest write goes first. So that none starves, the oldest is overtaken by no more than its own cost. */
  private chooseNext(): WaitingWrite {
    const [oldest, ...others] = [...this.waiting] as [WaitingWrite, ...WaitingWrite[]];
    const cheapest = others.reduce((best, other) => (other.cost < best.cost ? other : best), oldest);
    oldest.overtakenCost += cheapest.cost;
    return oldest.overtakenCost <= oldest.cost ? cheapest : oldest;
  }
}
