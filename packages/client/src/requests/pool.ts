import type { Cancel } from '../runtime.js';

/**
 * How many calls of each kind use a connection at a time. A lane has its own queue, so nothing waits behind calls of another kind.
 *
 * A call keeps its place during its retries, so an outage or a rate limit is met by few calls, however many the program has made.
 */
export const laneSizes = {
  /** Reads and writes. */
  calls: 96,
  /** Keepalives, releases and health checks. Nodes answer keepalives in batches, 20 a second. */
  upkeep: 256,
  /** Lock requests that do not wait. */
  locks: 64,
  /** Lock requests that wait, for up to 20 seconds each. */
  waits: 1024,
  /** Watches and backups, which last until the program ends them. */
  streams: Infinity,
} as const;

export type Lane = keyof typeof laneSizes;

interface Waiter {
  readonly admit: () => void;
  previous: Waiter | null;
  next: Waiter | null;
}

/** Bounds the connections of a client. */
export class Pool {
  private readonly queues = new Map<Lane, LaneQueue>();

  lane(lane: Lane): LaneQueue {
    let queue = this.queues.get(lane);
    if (queue === undefined) {
      queue = new LaneQueue(laneSizes[lane]);
      this.queues.set(lane, queue);
    }
    return queue;
  }
}

/** A semaphore that admits in order of arrival. The queue is a linked list: taking the first element of a large Set is not constant time. */
export class LaneQueue {
  private first: Waiter | null = null;
  private last: Waiter | null = null;
  private used = 0;

  constructor(readonly size: number) {}

  /** Takes a place if one is free. */
  tryAcquire(): boolean {
    if (this.used >= this.size) {
      return false;
    }
    this.used += 1;
    return true;
  }

  /** Calls `admit` when the caller has been given a place. All places must be in use. */
  enqueue(admit: () => void): Cancel {
    const waiter: Waiter = { admit, previous: this.last, next: null };
    if (this.last === null) {
      this.first = waiter;
    } else {
      this.last.next = waiter;
    }
    this.last = waiter;
    return () => {
      this.remove(waiter);
    };
  }

  release(): void {
    const { first } = this;
    if (first === null) {
      this.used -= 1;
    } else {
      this.remove(first);
      first.admit();
    }
  }

  private remove(waiter: Waiter): void {
    const { previous, next } = waiter;
    if (previous === null && this.first !== waiter) {
      return;
    }
    if (previous === null) {
      this.first = next;
    } else {
      previous.next = next;
    }
    if (next === null) {
      this.last = previous;
    } else {
      next.previous = previous;
    }
    waiter.previous = null;
    waiter.next = null;
  }
}
