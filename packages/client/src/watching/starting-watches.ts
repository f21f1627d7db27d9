import { settlesWithin } from '../settles-within.js';

/** Watches that have no starting revision yet. A write that overtook one of them would be missing from its events. */
export class StartingWatches {
  private readonly starts = new Set<Promise<unknown>>();

  get isEmpty(): boolean {
    return this.starts.size === 0;
  }

  /** A watch that cannot connect within `timeoutMs` delays no further writes. */
  add(firstEvent: Promise<unknown>, timeoutMs: number): void {
    const start: Promise<unknown> = settlesWithin(firstEvent, timeoutMs).then(() => this.starts.delete(start));
    this.starts.add(start);
  }

  /** Waits for them, for at most half of a write's timeout. @returns What is left of the timeout. @throws The reason of the signal. */
  async wait(timeoutMs: number, signal: AbortSignal | undefined): Promise<number> {
    const sinceMs = performance.now();
    await settlesWithin(Promise.all(this.starts), timeoutMs / 2, signal);
    return Math.max(timeoutMs / 2, timeoutMs - (performance.now() - sinceMs));
  }
}
