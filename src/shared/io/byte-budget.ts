/** A body of up to this many bytes never waits for capacity. The limit on connections bounds their sum. */
export const SMALL_BODY_BYTES = 16 * 1024;

/**
 * Slow clients are cut off once the budget has been full for a second. The time is counted in ticks, so that a pause of
 * this process is not blamed on them.
 */
const TICK_MS = 100;
const PATIENCE_TICKS = 10;

/** A body on its way from or to a client. */
export interface Transfer {
  /** Bytes of the budget that only the client's progress can free. */
  readonly blockedBytes: number;
  /** Grows as the client sends or reads. */
  readonly movedBytes: number;
  /** Ends the transfer and frees its bytes at once. */
  cutOff(): void;
}

/** A connection that has transferred this many bytes is known to work: a stalled client's buffers hold less. */
export const PROVEN_BYTES = 512 * 1024;

/** The priorities of waiters. A request ranks above a stream because it has a deadline. */
export const ranks = { lagging: 0, stream: 1, request: 2, proven: 3 } as const;

export interface Waiter {
  /** One of {@link ranks}. */
  readonly rank: number;
  /** Called when there is capacity. The waiter must add its bytes to the budget before it returns. */
  admit(): void;
}

/**
 * A limit on bytes in flight that all clients share. Any body is admitted while less than the limit is used, so the
 * limit is exceeded by at most one body, and small bodies cannot keep a large one waiting (ADR 26).
 */
export class ByteBudget {
  /** The transfers that may be cut off. */
  readonly transfers = new Set<Transfer>();
  /** Reports a client that was too slow. */
  onCutOff: () => void = () => undefined;
  private used = 0;
  private readonly waiters: Waiter[] = [];
  private isNewestNext = true;
  private isAdmissionDue = false;
  /** Runs while the budget is used up. */
  private timer: NodeJS.Timeout | null = null;

  constructor(readonly limitBytes: number) {}

  get usedBytes(): number {
    return this.used;
  }

  /** Whether a further body has to wait. */
  get isFull(): boolean {
    return this.used >= this.limitBytes || this.waiters.length > 0;
  }

  /** @param bytes - Negative to free them. */
  add(bytes: number): void {
    this.used += bytes;
    if (this.used >= this.limitBytes) {
      this.timer ??= this.watchTransfers();
    } else {
      this.scheduleAdmission();
    }
  }

  /** The waiter is admitted in a later turn of the event loop. */
  enqueue(waiter: Waiter): void {
    this.waiters.push(waiter);
    this.add(0);
  }

  dequeue(waiter: Waiter): void {
    const index = this.waiters.indexOf(waiter);
    if (index !== -1) {
      this.waiters.splice(index, 1);
    }
  }

  private scheduleAdmission(): void {
    if (this.isAdmissionDue || (this.waiters.length === 0 && this.timer === null)) {
      return;
    }
    this.isAdmissionDue = true;
    setImmediate(() => {
      this.isAdmissionDue = false;
      if (this.used < this.limitBytes) {
        clearInterval(this.timer ?? undefined);
        this.timer = null;
      }
      while (this.used < this.limitBytes && this.waiters.length > 0) {
        this.takeNext()?.admit();
      }
    });
  }

  /**
   * Alternates between the oldest waiter, so that none starves, and the newest of the highest rank, so that a healthy
   * client need not wait until hundreds of stalled ones are cut off.
   */
  private takeNext(): Waiter | undefined {
    let [index, highest] = [0, -1];
    for (let at = this.waiters.length - 1; this.isNewestNext && at >= 0 && highest < ranks.proven; at -= 1) {
      const rank = this.waiters[at]?.rank ?? -1;
      if (rank > highest) {
        [index, highest] = [at, rank];
      }
    }
    this.isNewestNext = !this.isNewestNext;
    return this.waiters.splice(index, 1)[0];
  }

  private watchTransfers(): NodeJS.Timeout {
    let ticks = 0;
    let movedBefore = new Map<Transfer, number>();
    return setInterval(() => {
      ticks = (ticks + 1) % PATIENCE_TICKS;
      if (ticks === 1) {
        const blocking = [...this.transfers].filter(({ blockedBytes }) => blockedBytes > 0);
        movedBefore = new Map(blocking.map((transfer) => [transfer, transfer.movedBytes]));
      } else if (ticks === 0) {
        this.cutOffSlowest(movedBefore);
      }
    }, TICK_MS).unref();
  }

  /**
   * Cuts off transfers, slowest first, until half of the budget is free. Large ones that have stalled are all cut off.
   * A single transfer may fill the budget while nobody waits.
   */
  private cutOffSlowest(movedBefore: ReadonlyMap<Transfer, number>): void {
    const slowestFirst = [...movedBefore]
      .map(([transfer, before]) => ({ transfer, blocked: transfer.blockedBytes, moved: transfer.movedBytes - before }))
      .filter(({ transfer, blocked, moved }) => this.transfers.has(transfer) && blocked > moved)
      .sort((left, right) => right.blocked / (right.moved + 1) - left.blocked / (left.moved + 1));
    const largest = slowestFirst.reduce((most, { blocked }) => Math.max(most, blocked), 0);
    if (this.waiters.length === 0 && this.used - largest < this.limitBytes) {
      return;
    }
    for (const { transfer, blocked, moved } of slowestFirst) {
      if (this.used > this.limitBytes / 2 || (moved === 0 && blocked > SMALL_BODY_BYTES)) {
        transfer.cutOff();
        this.onCutOff();
      }
    }
    this.isNewestNext = true;
  }
}
