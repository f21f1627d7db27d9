import { Inject, Injectable } from '@nestjs/common';
import { SETTINGS } from '../../config/config.module.js';
import type { Settings } from '../../config/table/settings.js';
import { RaftService } from '../../consensus/raft.service.js';
import { bulkCostMax, bulkWaitMsMax, smallWriteBytesMax, writeCost } from '../../lib/write-cost.js';
import type { Call } from '../call/call.js';
import { Problem } from '../call/problem.js';

const colon = 0x3a;

const busy = new Problem(
  'OVERLOADED',
  'Large writes arrive faster than the cluster stores them; nothing was changed. Retry, or use a longer timeout.',
);

/** A request that writes keys, with its unparsed body. */
type WriteCall = Pick<Call, 'deadline' | 'timeline' | 'isGone'> & { readonly body: Uint8Array };

interface Waiter {
  readonly cost: number;
  readonly start: () => void;
}

/**
 * Makes large writes take turns before their bodies are parsed, because parsed keys take many times the memory of their text. They
 * use at most half of the room for pending writes. Small writes never wait here (ADR 29).
 */
@Injectable()
export class BulkWrites {
  private readonly costMax: number;
  private cost = 0;
  private count = 0;
  /** Oldest first. */
  private readonly waiters = new Set<Waiter>();
  /** The cost of the writes that have overtaken the oldest waiter. */
  private overtakingCost = 0;
  private isAdmissionDue = false;

  constructor(
    private readonly raft: RaftService,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {
    this.costMax = Math.min(bulkCostMax, settings.proposalsPendingBytesMax / 2);
  }

  /**
   * Calls `write` when it is the turn of this request.
   *
   * @param shape - `members`: the body is an object that is parsed member by member.
   * @throws Problem OVERLOADED if that is not within half of its timeout, or within `bulkWaitMsMax`.
   */
  inTurn<T>(call: WriteCall, shape: 'value' | 'members', write: () => Promise<T>): Promise<T> {
    const { body } = call;
    if (body.length <= smallWriteBytesMax) {
      return write();
    }
    const cost = writeCost({ bytes: body.length, keys: shape === 'value' ? 1 : countColons(body) });
    return this.hasRoom && this.waiters.size === 0 ? this.run(cost, write) : this.wait(call, cost, write);
  }

  private get hasRoom(): boolean {
    return this.cost < this.costMax && this.count < this.settings.proposalsPendingMax / 2;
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

  private wait<T>(call: WriteCall, cost: number, write: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const refuse = (): void => {
        this.waiters.delete(waiter);
        this.raft.noteRefusal();
        reject(busy);
      };
      const mayWait = this.waiters.size < this.settings.proposalsPendingMax;
      const timer = setTimeout(refuse, mayWait ? Math.min(call.deadline.timeoutMs / 2, bulkWaitMsMax) : 0);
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

/** An upper bound of the number of members in a JSON text. */
function countColons(text: Uint8Array): number {
  let count = 0;
  for (let place = text.indexOf(colon); place !== -1; place = text.indexOf(colon, place + 1)) {
    count += 1;
  }
  return count;
}
