import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** A release blocks the thread for about 2.5 ms per MiB of heap, and discards optimized code. */
const heapBytesMax = 96 * 2 ** 20;
const releaseIntervalMs = 60_000;

interface Heap {
  readonly bytes: () => number;
  readonly release: () => void;
}

const mainHeap: Heap = {
  bytes: () => getHeapStatistics().total_heap_size,
  release: () => {
    setFlagsFromString('--expose-gc');
    const collect = runInNewContext('gc') as (options: object) => void;
    setFlagsFromString('--no-expose-gc');
    collect({ type: 'major', execution: 'sync', flavor: 'last-resort' });
  },
};

/**
 * The pages of a heap that has shrunk stay resident, where records cannot use them. Only V8's memory reducer, which
 * nodes run without, or a collection of last resort releases them.
 */
export class PooledPages {
  private highestBytes = 0;
  private releasedMs = -Infinity;

  constructor(
    private readonly toleratedBytes: number,
    private readonly heap: Heap = mainHeap,
  ) {}

  /** To be called often: V8 does not report the pool, so it is estimated from the largest heap that was seen. */
  maybeRelease(nowMs: number): void {
    const bytes = this.heap.bytes();
    this.highestBytes = Math.max(this.highestBytes, bytes);
    const isAffordable = bytes <= heapBytesMax && nowMs - this.releasedMs >= releaseIntervalMs;
    if (isAffordable && this.highestBytes - bytes > this.toleratedBytes) {
      this.heap.release();
      this.highestBytes = 0;
      this.releasedMs = nowMs;
    }
  }
}
