import type { RaftdbError } from '../../errors.js';
import type { Scope } from '../../lifetime/scope.js';
import { onAbort } from '../../lifetime/signals.js';
import type { Signal } from '../../lifetime/signals.js';
import type { Cancel } from '../../runtime.js';
import type { Deadline } from '../deadline.js';
import { queueTimeout } from '../obstacle.js';
import { AttemptHistory } from './attempt-history.js';
import { LinkedList } from './linked-list.js';
import type { Linked } from './linked-list.js';

/** A search for overdue calls visits the whole queue, so searches are one millisecond apart for every so many calls. */
const callsPerSweepMs = 1000;

type QueueLimit = Pick<Deadline, 'leaveQueueByMs'> & Partial<Pick<Deadline, 'recordQueued'>>;

/** Small, and without a timer of its own: a program may queue 100,000 calls while the event loop waits, and with it the renewal of locks. */
export interface Waiter extends Linked<Waiter> {
  readonly send: () => Promise<unknown>;
  readonly deadline: QueueLimit;
  /** The revision that the call waits for at the node; 0 if none. */
  readonly revision: number;
  readonly queuedMs: number;
  /** The pool's `startedCount` at that time. */
  readonly startedBefore: number;
  readonly resolve: (result: Promise<unknown>) => void;
  readonly reject: (reason: unknown) => void;
  unsubscribe: Cancel | null;
}

/** Bounds the connections of one kind of call, and queues the calls beyond them in the order of their arrival. */
export class Pool {
  readonly history = new AttemptHistory();
  protected readonly waiters = new LinkedList<Waiter>();
  protected used = 0;
  /** The calls that have left the queue for a connection. */
  protected startedCount = 0;
  /** Leaves the scope, which the pool follows only while calls are queued. */
  private unsubscribe: Cancel | null = null;
  private sweep: { readonly atMs: number; readonly cancel: Cancel } | null = null;

  /** @param scope - The calls that are queued when it ends reject with its reason. */
  constructor(
    protected readonly scope: Scope,
    protected readonly size: number,
    private readonly obstacle: () => RaftdbError | null = () => null,
  ) {}

  get isIdle(): boolean {
    return this.used === 0;
  }

  /** The time that an attempt needs to finish; 0 if earlier attempts say nothing about that. */
  neededMs(): number {
    return 0;
  }

  /** Calls `send` once a connection is free. Rejects without calling it if the signal aborts or the deadline comes first. */
  run<Result>(
    send: () => Promise<Result>,
    deadline: QueueLimit,
    signal: Signal | undefined,
    revision = 0,
  ): Promise<Result> {
    if (this.used < this.size) {
      return this.occupy(send, revision);
    }
    return new Promise<unknown>((resolve, reject) => {
      this.scope.throwIfAborted();
      const waiter: Waiter = {
        send,
        deadline,
        revision,
        queuedMs: this.scope.runtime.nowMs(),
        startedBefore: this.startedCount,
        resolve,
        reject,
        unsubscribe: null,
        previous: null,
        next: null,
      };
      this.enqueue(waiter);
      if (signal !== undefined) {
        waiter.unsubscribe = onAbort(signal, () => {
          this.dismiss(waiter, signal.reason);
        });
      }
    }) as Promise<Result>;
  }

  /** @param previous - The waiter that it follows; null: it becomes the first. */
  protected enqueue(waiter: Waiter, previous = this.waiters.last): void {
    const { waiters, scope } = this;
    waiters.insertAfter(previous, waiter);
    this.sweepBy(waiter.deadline.leaveQueueByMs);
    this.unsubscribe ??= scope.onEnd(() => {
      for (const each of waiters) {
        this.dismiss(each, scope.reason);
      }
    });
  }

  protected async occupy<Result>(send: () => Promise<Result>, _revision: number): Promise<Result> {
    this.used += 1;
    try {
      return await send();
    } finally {
      this.used -= 1;
      this.admit();
    }
  }

  /** The waiter that may have a connection now. */
  protected next(): Waiter | null {
    return this.used < this.size ? this.waiters.first : null;
  }

  protected admit(): void {
    for (let waiter = this.next(); waiter !== null; waiter = this.next()) {
      if (this.keepIfInTime(waiter, this.scope.runtime.nowMs())) {
        this.remove(waiter);
        this.startedCount += 1;
        waiter.resolve(this.occupy(waiter.send, waiter.revision));
      }
    }
  }

  protected timeOut(waiter: Waiter, cause?: RaftdbError): void {
    const message = `The call timed out before it was sent: all ${this.size} connections were busy. If the nodes are up, raise timeoutMs or make fewer calls at once.`;
    this.dismiss(waiter, queueTimeout(message, this.obstacle(), cause));
  }

  protected dismiss(waiter: Waiter, reason: unknown): void {
    this.remove(waiter);
    waiter.reject(reason);
  }

  /** @returns False if the call was dismissed. */
  private keepIfInTime(waiter: Waiter, nowMs: number): boolean {
    waiter.deadline.recordQueued?.(nowMs, this.history);
    if (nowMs < waiter.deadline.leaveQueueByMs) {
      return true;
    }
    this.timeOut(waiter);
    return false;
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
