import type { RaftdbError } from '../errors.js';
import type { Scope } from '../lifetime/scope.js';
import { onAbort } from '../lifetime/signals.js';
import type { Signal } from '../lifetime/signals.js';
import type { Cancel } from '../runtime.js';
import type { Deadline } from './deadline.js';
import { LinkedList } from './linked-list.js';
import type { Linked } from './linked-list.js';
import { queueTimeout } from './obstacle.js';

/**
 * How many calls of each kind use a connection at a time. A lane has its own queue, so nothing waits behind calls of another kind.
 *
 * A call keeps its place during its retries, so an outage or a rate limit is met by few calls, however many the program has made.
 */
export const laneSizes = {
  /** Reads and writes. */
  calls: 96,
  /** Batches of such calls. While all are in use, further calls join the batch that waits. */
  writeBatches: 16,
  readBatches: 16,
  /** Reads with `minRevision`, which may be waiting for one of those writes. */
  waitingReads: 96,
  /** Renewals of leases and locks, the most urgent first. Nodes apply keepalives in batches, 20 a second. */
  renewals: 256,
  releases: 128,
  /** Health checks. */
  probes: 16,
  /** Lock requests that do not wait. */
  locks: 64,
  /** Watches, lock waits and transfers, which last until the program ends them, and the calls of `Requester.runRenewal`. */
  streams: Infinity,
} as const;

export type Lane = keyof typeof laneSizes;

/** A search for overdue calls visits the whole queue, so searches are one millisecond apart for every so many calls. */
const callsPerSweepMs = 1000;

type QueueLimit = Pick<Deadline, 'leaveQueueByMs'> & Partial<Pick<Deadline, 'recordQueued'>>;

/** Small, and without a timer of its own: a program may queue 100,000 calls while the event loop waits, and with it the renewal of locks. */
interface Waiter extends Linked<Waiter> {
  readonly send: () => Promise<unknown>;
  readonly deadline: QueueLimit;
  readonly resolve: (result: Promise<unknown>) => void;
  readonly reject: (reason: unknown) => void;
  unsubscribe: Cancel | null;
}

/** Bounds the connections of one kind of call, and queues the calls beyond them. */
export class Pool {
  /** When a per-client limit last refused a call of this lane. */
  limitedMs = -Infinity;
  /** When the latest attempt was sent that a node has served. */
  servedMs = -Infinity;
  private readonly waiters = new LinkedList<Waiter>();
  private used = 0;
  /** Leaves the scope, which the pool follows only while calls are queued. */
  private unsubscribe: Cancel | null = null;
  private sweep: { readonly atMs: number; readonly cancel: Cancel } | null = null;

  /** @param scope - The calls that are queued when it ends reject with its reason. */
  constructor(
    private readonly scope: Scope,
    private readonly size: number,
    private readonly order: 'arrival' | 'deadline' = 'arrival',
    private readonly obstacle: () => RaftdbError | null = () => null,
  ) {}

  get isIdle(): boolean {
    return this.used === 0;
  }

  /** Calls `send` once a connection is free. Rejects without calling it if the signal aborts or the deadline comes first. */
  run<Result>(send: () => Promise<Result>, deadline: QueueLimit, signal: Signal | undefined): Promise<Result> {
    if (this.used < this.size) {
      return this.occupy(send);
    }
    return new Promise<unknown>((resolve, reject) => {
      this.scope.throwIfAborted();
      const waiter: Waiter = { send, deadline, resolve, reject, unsubscribe: null, previous: null, next: null };
      this.enqueue(waiter);
      if (signal !== undefined) {
        waiter.unsubscribe = onAbort(signal, () => {
          this.dismiss(waiter, signal.reason);
        });
      }
    }) as Promise<Result>;
  }

  private enqueue(waiter: Waiter): void {
    const { waiters, scope, order } = this;
    const { leaveQueueByMs } = waiter.deadline;
    let previous = waiters.last;
    while (order === 'deadline' && previous !== null && previous.deadline.leaveQueueByMs > leaveQueueByMs) {
      ({ previous } = previous);
    }
    waiters.insertAfter(previous, waiter);
    this.sweepBy(leaveQueueByMs);
    this.unsubscribe ??= scope.onEnd(() => {
      for (const each of waiters) {
        this.dismiss(each, scope.reason);
      }
    });
  }

  private async occupy<Result>(send: () => Promise<Result>): Promise<Result> {
    this.used += 1;
    try {
      return await send();
    } finally {
      this.used -= 1;
      this.admitNext();
    }
  }

  private admitNext(): void {
    for (let waiter = this.waiters.first; waiter !== null; waiter = this.waiters.first) {
      if (this.keepIfInTime(waiter, this.scope.runtime.nowMs())) {
        this.remove(waiter);
        waiter.resolve(this.occupy(waiter.send));
        return;
      }
    }
  }

  /** @returns False if the call was dismissed. */
  private keepIfInTime(waiter: Waiter, nowMs: number): boolean {
    waiter.deadline.recordQueued?.(nowMs, this);
    if (nowMs < waiter.deadline.leaveQueueByMs) {
      return true;
    }
    const message = `The call timed out before it was sent: all ${this.size} connections were busy. If the nodes are up, raise timeoutMs or make fewer calls at once.`;
    this.dismiss(waiter, queueTimeout(message, this.obstacle()));
    return false;
  }

  private dismiss(waiter: Waiter, reason: unknown): void {
    this.remove(waiter);
    waiter.reject(reason);
  }

  private remove(waiter: Waiter): void {
    this.waiters.remove(waiter);
    waiter.unsubscribe?.();
    if (this.waiters.size === 0) {
      this.sweep?.cancel();
      this.sweep = null;
      this.unsubscribe?.();
      this.unsubscribe = null;
    }
  }

  private sweepBy(atMs: number): void {
    if (atMs < (this.sweep?.atMs ?? Infinity)) {
      this.sweep?.cancel();
      const cancel = this.scope.setTimer(this.dismissOverdue.bind(this), atMs - this.scope.runtime.nowMs());
      this.sweep = { atMs, cancel };
    }
  }

  private dismissOverdue(): void {
    const nowMs = this.scope.runtime.nowMs();
    let nextMs = Infinity;
    this.sweep = null;
    for (const waiter of this.waiters) {
      if (this.keepIfInTime(waiter, nowMs)) {
        nextMs = Math.min(nextMs, waiter.deadline.leaveQueueByMs);
      }
    }
    this.sweepBy(Math.max(nextMs, nowMs + this.waiters.size / callsPerSweepMs));
  }
}
