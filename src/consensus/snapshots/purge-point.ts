import type { LogIndex, RaftCore } from '../../raft/index.js';

/**
 * Follows the latest erase until the storage may be purged for it. By then a durable snapshot covers the erase, and the log
 * in memory begins after it, so that no follower gets the erased entries.
 */
export class PurgePoint {
  /** The argument for `LogStore.purge`; 0 if no erase is ready. */
  index: LogIndex = 0;
  /**
   * An erase that waits for the writes which were outstanding when it became ready. After a received snapshot, the stored log
   * may still be the one that conflicts with it. If that were cut at the snapshot, its rest would pass for the continuation.
   */
  private next: { readonly index: LogIndex; readonly writeSequence: number } | null = null;

  constructor(private readonly core: RaftCore) {}

  /** @param isTaking - Whether a snapshot of the own state is in progress, which may be from before the erase. */
  update(erasedIndex: LogIndex, isTaking: boolean): void {
    const { log } = this.core.state;
    if (this.next === null && erasedIndex > this.index && log.snapshotIndex >= erasedIndex && !isTaking) {
      this.core.compact(erasedIndex);
      this.next = log.firstIndex > erasedIndex ? { index: erasedIndex, writeSequence: log.writes.sequence } : null;
    }
    if (this.next !== null && log.writes.sequence - log.writes.outstandingCount >= this.next.writeSequence) {
      this.index = this.next.index;
      this.next = null;
    }
  }
}
