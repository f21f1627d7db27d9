import { Inject, Injectable } from '@nestjs/common';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { RaftService } from '../../consensus/raft.service.js';
import { bulkCostMax, smallWriteBytesMax, writeCost } from '../../shared/rules/write-cost.js';
import { Scheduler } from '../../consensus/ports/scheduler.port.js';
import type { RequestContext } from '../context/request-context.js';
import { Problem } from '../context/problem.js';
import { WriteBudget } from './write-budget.js';
import type { WaitingWrite } from './write-budget.js';

/** The largest body of each kind that never waits. That of a batch is larger, because a batch may consist only of reads. */
const smallBytesMax = { value: smallWriteBytesMax, keys: smallWriteBytesMax, batch: 64 * 1024 } as const;

const colon = 0x3a;

const overloaded = new Problem(
  'OVERLOADED',
  'Large or batched writes arrive faster than the cluster stores them; nothing was changed. Retry, or use a longer timeout.',
);

type WaitingContext = Pick<RequestContext, 'deadline' | 'timeline' | 'isGone'>;

/**
 * Decides when a write may begin on this node (ADR 29). Bulk writes share one {@link WriteBudget}, and batched writes another. Small
 * and urgent writes never wait, and can use the capacity for pending writes that those budgets leave.
 *
 * A write waits for at most half of `Deadline.queueMs`, and only while it would still have the time to finish. Then it gets Problem
 * OVERLOADED, or at once if the writes ahead of it will take longer than that.
 */
@Injectable()
export class Admission {
  private readonly bulk: WriteBudget;
  private readonly batched: WriteBudget;

  constructor(
    private readonly raft: RaftService,
    private readonly scheduler: Scheduler,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {
    const { proposalsPendingMax: count, proposalsPendingBytesMax: bytes } = settings;
    this.bulk = new WriteBudget({ cost: Math.min(bulkCostMax, bytes / 2), count: count / 2 });
    // The cost of a batch is the number of its writes.
    this.batched = new WriteBudget({ cost: count, count: Infinity });
  }

  /**
   * Admits a request before `write` parses it, because parsed keys take many times the memory of their text.
   *
   * @param write - Has its share until it settles, or until it calls `release`.
   */
  admitBody<T>(
    context: WaitingContext & { readonly body: Uint8Array },
    content: keyof typeof smallBytesMax,
    write: (release?: () => void) => Promise<T>,
  ): Promise<T> {
    const { body } = context;
    if (body.length <= smallBytesMax[content]) {
      return write();
    }
    const cost = writeCost({ bytes: body.length, keys: content === 'value' ? 1 : estimateKeys(body) });
    return this.admit(context, this.bulk, cost, write);
  }

  /** Admits the writes of a batch, so that a few batches do not crowd out the writes and locks of other clients. */
  admitBatch<T>(context: WaitingContext, writeCount: number, write: () => Promise<T>): Promise<T> {
    return this.admit(context, this.batched, writeCount, write);
  }

  /**
   * Refuses a batch that {@link admitBatch} would refuse at once, before `run` parses it. Parsing the surplus of an overload would take
   * the time that the admitted batches need.
   *
   * @param countWrites - Called only while batches wait. It may count too few.
   */
  screenBatch<T>(context: WaitingContext, countWrites: () => number, run: () => Promise<T>): Promise<T> {
    const { batched } = this;
    const count = batched.waiting.size > 0 ? countWrites() : 0;
    return count > 0 && !this.canWait(context, batched, count) ? this.refuseNextTurn(batched, count) : run();
  }

  private async admit<T>(
    context: WaitingContext,
    budget: WriteBudget,
    cost: number,
    write: (release: () => void) => Promise<T>,
  ): Promise<T> {
    if (!budget.tryTake(cost)) {
      await (this.canWait(context, budget, cost)
        ? this.waitForShare(context, budget, cost)
        : this.refuseNextTurn(budget, cost));
    }
    const admittedMs = performance.now();
    let hasShare = true;
    const release = (): void => {
      if (hasShare) {
        hasShare = false;
        budget.writeMs = performance.now() - admittedMs;
        budget.release(cost);
      }
    };
    try {
      return await write(release);
    } finally {
      release();
    }
  }

  private canWait(context: WaitingContext, budget: WriteBudget, cost: number): boolean {
    return (
      budget.waiting.size < this.settings.proposalsPendingMax &&
      budget.expectedWaitMs(cost) <= waitMsMax(context, budget)
    );
  }

  /** Clients that retry at once could otherwise keep this turn of the event loop from ending. */
  private refuseNextTurn(budget: WriteBudget, cost: number): Promise<never> {
    return new Promise((_, reject) => {
      setImmediate(() => {
        reject(this.refusal(budget, cost));
      });
    });
  }

  /** Counts a refusal. @returns The problem to respond with. */
  private refusal(budget: WriteBudget, cost: number): Problem {
    this.raft.recordRefusal(budget === this.batched ? cost : 1);
    return overloaded;
  }

  /**
   * Waits first for the budget, and then for a step of the scheduler, in which the body may be parsed. One timer limits both waits.
   * If it resolves, the share is taken.
   */
  private waitForShare(context: WaitingContext, budget: WriteBudget, cost: number): Promise<void> {
    return new Promise((resolve, reject) => {
      const giveUp = (): void => {
        const hasShare = !budget.waiting.delete(waiting);
        if (hasShare) {
          this.scheduler.cancel('parse', start);
          budget.release(cost);
        }
        reject(this.refusal(budget, cost));
      };
      const timer = setTimeout(giveUp, waitMsMax(context, budget));
      const start = (): void => {
        clearTimeout(timer);
        if (context.isGone()) {
          giveUp();
        } else {
          resolve();
        }
      };
      const admit = (): void => {
        this.scheduler.enqueue('parse', start);
      };
      const waiting: WaitingWrite = { cost, overtakenCost: 0, admit };
      context.timeline?.enter('wait');
      budget.waiting.add(waiting);
    });
  }
}

/** A write can take twice as long as the one before, because it may have to wait for a sync that has just begun. */
function waitMsMax({ deadline }: WaitingContext, { writeMs }: WriteBudget): number {
  return Math.max(0, Math.min(deadline.queueMs / 2, deadline.timeoutMs - 2 * writeMs));
}

/** Estimates the keys of a JSON text by its colons. Once those alone would use up the bulk budget, it extrapolates. */
function estimateKeys(text: Uint8Array): number {
  const countMax = bulkCostMax / writeCost({ bytes: 0, keys: 1 });
  let count = 0;
  for (let place = text.indexOf(colon); place >= 0; place = text.indexOf(colon, place + 1)) {
    count += 1;
    if (count >= countMax) {
      return Math.ceil((count * text.length) / (place + 1));
    }
  }
  return count;
}
