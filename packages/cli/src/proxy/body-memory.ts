import { ByteBudget, ranks, SMALL_BODY_BYTES } from '../../../../src/shared/io/byte-budget.js';
import type { Transfer } from '../../../../src/shared/io/byte-budget.js';
import { onAbort } from '../../../client/src/lifetime/signals.js';
import type { Signal } from '../../../client/src/lifetime/signals.js';

/** The memory for the bodies of one direction. It is exceeded by at most the body that was admitted last, and that with the overdraft. */
export class BodyMemory {
  readonly budget: ByteBudget;
  /**
   * One body at a time may grow although the budget is full, and has that right until it is released. Bodies of unknown length could
   * otherwise fill the budget together, and wait for each other.
   */
  readonly overdraft = new ByteBudget(1);

  constructor(limitBytes: number) {
    this.budget = new ByteBudget(limitBytes);
  }
}

/** The part of the memory that one body uses, at most until the signal aborts. */
export class Share implements Transfer {
  blockedBytes = 0;
  movedBytes = 0;
  private hasOverdraft = false;
  private unsubscribe: (() => void) | null = null;
  private endWait: (() => void) | null = null;

  /** @param disconnect - Called if the body moves too slowly while others need its memory. Null if that is not up to the caller. */
  constructor(
    private readonly memory: BodyMemory,
    private readonly signal: Signal,
    private readonly disconnect: (() => void) | null,
  ) {}

  /**
   * Reads a body into one buffer, pausing while there is no room for it. The buffer counts until the release.
   *
   * @param capacityFor - The size of the buffer for a large body of which so many bytes have arrived.
   * @throws What the chunks or `capacityFor` throw; the reason of the signal.
   */
  async collect(chunks: AsyncIterable<Uint8Array>, capacityFor: (bytes: number) => number): Promise<Buffer> {
    let body = Buffer.alloc(0);
    let size = 0;
    for await (const chunk of chunks) {
      const needed = size + chunk.length;
      if (needed > body.length) {
        const capacity = needed > SMALL_BODY_BYTES ? await this.acquire(capacityFor(needed)) : needed;
        const larger = Buffer.allocUnsafe(capacity);
        larger.set(body.subarray(0, size));
        body = larger;
      }
      body.set(chunk, size);
      size = needed;
      this.advance(chunk.length);
    }
    // The caller is no longer to blame for the bytes.
    this.memory.budget.transfers.delete(this);
    return body.subarray(0, size);
  }

  /** Grows to this size even if the memory is full. @throws The reason of the signal. */
  take(bytes: number): void {
    const { budget } = this.memory;
    this.signal.throwIfAborted();
    this.unsubscribe ??= onAbort(this.signal, this.release);
    budget.add(bytes - this.blockedBytes);
    this.blockedBytes = bytes;
    if (this.disconnect !== null) {
      budget.transfers.add(this);
    }
  }

  advance(bytes: number): void {
    this.movedBytes += bytes;
  }

  cutOff(): void {
    this.release();
    this.disconnect?.();
  }

  readonly release = (): void => {
    const { budget, overdraft } = this.memory;
    this.unsubscribe?.();
    this.unsubscribe = null;
    this.endWait?.();
    budget.transfers.delete(this);
    budget.add(-this.blockedBytes);
    overdraft.add(-Number(this.hasOverdraft));
    this.blockedBytes = 0;
    this.hasOverdraft = false;
  };

  private async acquire(bytes: number): Promise<number> {
    if (this.memory.budget.isFull && !this.hasOverdraft) {
      await this.waitFor(bytes);
    }
    this.take(bytes);
    return bytes;
  }

  private waitFor(bytes: number): Promise<void> {
    const { budget, overdraft } = this.memory;
    this.take(this.blockedBytes);
    budget.transfers.delete(this);
    return new Promise((resolve) => {
      const waiters = (this.blockedBytes === 0 ? [budget] : [budget, overdraft]).map((queue) => ({
        queue,
        rank: ranks.request,
        admit: (): void => {
          this.endWait?.();
          this.take(bytes);
          this.hasOverdraft = queue === overdraft;
          overdraft.add(Number(this.hasOverdraft));
        },
      }));
      this.endWait = (): void => {
        this.endWait = null;
        waiters.forEach((waiter) => {
          waiter.queue.dequeue(waiter);
        });
        resolve();
      };
      waiters.forEach((waiter) => {
        waiter.queue.enqueue(waiter);
      });
    });
  }
}
