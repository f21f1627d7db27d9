import { Inject, Injectable } from '@nestjs/common';
import { SETTINGS } from '../../config/config.module.js';
import type { Settings } from '../../config/table/settings.js';
import { RaftService } from '../../consensus/raft.service.js';
import { bulkCostMax, smallWriteBytesMax, writeCost } from '../../lib/write-cost.js';
import { Scheduler } from '../../ports/scheduler.port.js';
import type { RequestContext } from '../context/request-context.js';
import { Problem } from '../context/problem.js';

/** By what a body holds, the size up to which it is parsed at once. A batch may hold only reads, which should not wait for writes. */
const smallBytesMax = { value: smallWriteBytesMax, keys: smallWriteBytesMax, batch: 64 * 1024 } as const;

const colon = 0x3a;

const overloaded = new Problem(
  'OVERLOADED',
  'Large or batched writes arrive faster than the cluster stores them; nothing was changed. Retry, or use a longer timeout.',
);

type WaitingContext = Pick<RequestContext, 'deadline' | 'timeline' | 'isGone'>;

/** Writes that share a limit. One starts while both `cost` and `count` are left, and may overdraw the cost. */
interface WriteClass {
  readonly left: { cost: number; count: number };
  /** Oldest first. */
  readonly waiters: Set<Waiter>;
}

interface Waiter {
  readonly cost: number;
  /** The cost of the writes that have started since this one is the oldest. */
  overtakenCost: number;
  readonly admit: () => void;
}

/**
 * Decides when a write may begin on this node (ADR 29). Bulk and batched writes wait for room in their class, the cheapest first. Small
 * and urgent writes never wait: they have the rest of the room for pending writes.
 *
 * Both methods throw Problem OVERLOADED if there is no room within half of `Deadline.queueMs`.
 */
@Injectable()
export class Admission {
  private readonly bulk: WriteClass;
  private readonly batched: WriteClass;

  constructor(
    private readonly raft: RaftService,
    private readonly scheduler: Scheduler,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {
    const { proposalsPendingMax: count, proposalsPendingBytesMax: bytes } = settings;
    this.bulk = { left: { cost: Math.min(bulkCostMax, bytes / 2), count: count / 2 }, waiters: new Set() };
    this.batched = { left: { cost: count, count: Infinity }, waiters: new Set() };
  }

  /** Admits a request before `write` parses it, because parsed keys take many times the memory of their text. */
  admitBody<T>(
    context: WaitingContext & { readonly body: Uint8Array },
    content: keyof typeof smallBytesMax,
    write: () => Promise<T>,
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

  private async admit<T>(
    context: WaitingContext,
    writes: WriteClass,
    cost: number,
    write: () => Promise<T>,
  ): Promise<T> {
    if (hasCapacity(writes)) {
      occupy(writes, cost);
    } else {
      await this.waitForCapacity(context, writes, cost);
    }
    try {
      return await write();
    } finally {
      release(writes, cost);
    }
  }

  /** Resolves in a step of the scheduler, with the room occupied. */
  private waitForCapacity(context: WaitingContext, writes: WriteClass, cost: number): Promise<void> {
    return new Promise((resolve, reject) => {
      const refuse = (): void => {
        this.raft.recordRefusal(writes === this.batched ? cost : 1);
        reject(overloaded);
      };
      if (writes.waiters.size >= this.settings.proposalsPendingMax) {
        // Not in this turn, which clients that retry at once could keep from ending.
        setImmediate(refuse);
        return;
      }
      const giveUp = (): void => {
        if (!writes.waiters.delete(waiter)) {
          this.scheduler.cancel('parse', start);
          release(writes, cost);
        }
        refuse();
      };
      const timer = setTimeout(giveUp, context.deadline.queueMs / 2);
      const start = (): void => {
        clearTimeout(timer);
        (context.isGone() ? giveUp : resolve)();
      };
      const waiter = { cost, overtakenCost: 0, admit: this.scheduler.enqueue.bind(this.scheduler, 'parse', start) };
      context.timeline?.enter('wait');
      writes.waiters.add(waiter);
    });
  }
}

/** A class with room has no waiters. */
function hasCapacity({ left }: WriteClass): boolean {
  return left.cost > 0 && left.count > 0;
}

function occupy({ left }: WriteClass, cost: number): void {
  left.cost -= cost;
  left.count -= 1;
}

/** Passes the room to the cheapest waiters, unless the oldest has been overtaken by as much as it costs itself. */
function release(writes: WriteClass, cost: number): void {
  writes.left.cost += cost;
  writes.left.count += 1;
  while (hasCapacity(writes) && writes.waiters.size > 0) {
    const [oldest, ...others] = [...writes.waiters] as [Waiter, ...Waiter[]];
    const cheapest = others.reduce((best, other) => (other.cost < best.cost ? other : best), oldest);
    oldest.overtakenCost += cheapest.cost;
    const next = oldest.overtakenCost <= oldest.cost ? cheapest : oldest;
    writes.waiters.delete(next);
    occupy(writes, next.cost);
    next.admit();
  }
}

/** Counts the colons in a JSON text. Once they alone would take all the room for bulk writes, it extrapolates. */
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
