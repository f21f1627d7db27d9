import { assert } from '../../shared/lib/assert.js';
import type { LogIndex } from './types.js';

interface OutstandingWrite {
  readonly sequence: number;
  /** Tick at which the write was issued. */
  readonly tick: number;
  /** The highest index that is durable once this write and all before it are; lowered by truncation. */
  lastIndex: LogIndex;
}

/**
 * Tracks which entries have been handed to the driver for writing, and which are durable.
 *
 * Truncation lowers the `lastIndex` of outstanding writes: an index that is truncated and appended again is durable
 * only once the later write completes, even though the earlier write covered the same index.
 */
export class WriteTracker {
  private readonly outstanding: OutstandingWrite[] = [];
  private lastSequence = 0;
  private handed: LogIndex;
  private durable: LogIndex;

  /** @param lastIndex - Last index of the log loaded from storage: all of it is durable. */
  constructor(lastIndex: LogIndex) {
    this.handed = lastIndex;
    this.durable = lastIndex;
  }

  /** Highest index that was handed to the driver for writing. */
  get handedIndex(): LogIndex {
    return this.handed;
  }

  /** Every entry up to here would survive a crash now. */
  get durableIndex(): LogIndex {
    return this.durable;
  }

  /** Number of the latest write. */
  get sequence(): number {
    return this.lastSequence;
  }

  /** Writes that are not durable yet. */
  get outstandingCount(): number {
    return this.outstanding.length;
  }

  /** Tick at which the oldest outstanding write was issued; null if all writes are durable. */
  get oldestTick(): number | null {
    return this.outstanding[0]?.tick ?? null;
  }

  /** Records a write, issued at `tick`, that makes all entries up to `lastIndex` durable. @returns Its sequence. */
  begin(lastIndex: LogIndex, tick: number): number {
    this.lastSequence += 1;
    this.handed = lastIndex;
    this.outstanding.push({ sequence: this.lastSequence, tick, lastIndex });
    return this.lastSequence;
  }

  /** The write `sequence` is durable, and so are all before it. */
  complete(sequence: number): void {
    const { outstanding } = this;
    assert((outstanding[0]?.sequence ?? Infinity) <= sequence, 'a write completes once, in order');
    for (let write = outstanding[0]; write !== undefined && write.sequence <= sequence; write = outstanding[0]) {
      this.durable = Math.max(this.durable, write.lastIndex);
      outstanding.shift();
    }
  }

  /** Entries at `from` and above were removed in memory. */
  truncate(from: LogIndex): void {
    this.handed = Math.min(this.handed, from - 1);
    this.durable = Math.min(this.durable, from - 1);
    for (const write of this.outstanding) {
      write.lastIndex = Math.min(write.lastIndex, from - 1);
    }
  }

  /** The log was replaced by the position of a durable snapshot. */
  reset(index: LogIndex): void {
    this.truncate(1);
    this.handed = index;
    this.durable = index;
  }
}
