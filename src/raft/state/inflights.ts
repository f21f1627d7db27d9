import type { LogIndex } from './types.js';

/** The window of unacknowledged AppendEntries to one follower. */
export class Inflights {
  private lastIndexes: LogIndex[] = [];

  /** @param max - Maximum number of unacknowledged batches. */
  constructor(private readonly max: number) {}

  get isFull(): boolean {
    return this.lastIndexes.length >= this.max;
  }

  get size(): number {
    return this.lastIndexes.length;
  }

  get isEmpty(): boolean {
    return this.lastIndexes.length === 0;
  }

  /** A batch that ends at `lastIndex` was sent. */
  add(lastIndex: LogIndex): void {
    this.lastIndexes.push(lastIndex);
  }

  /** Releases the batches that an acknowledgement of `index` covers. */
  free(index: LogIndex): void {
    this.lastIndexes = this.lastIndexes.filter((lastIndex) => lastIndex > index);
  }

  /** Treats the oldest batch as lost, so that the window cannot stay full forever. */
  freeFirst(): void {
    this.lastIndexes.shift();
  }

  clear(): void {
    this.lastIndexes = [];
  }
}
