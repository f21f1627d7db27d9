import { durableIndexOf } from '../../raft/index.js';
import type { LogIndex, RaftCore } from '../../raft/index.js';

/** A leader keeps the entries for at most this many election timeouts for a follower, which would otherwise need a snapshot. */
const followerTimeoutsMax = 60;

/**
 * Follows one erase until the storage may be purged for it, and so for all earlier ones. By then a durable snapshot covers the
 * erase, and the log in memory begins after it, so that no follower gets the erased entries.
 */
export class PurgePoint {
  /** The argument for `LogStore.purge`; 0 if no erase is ready. */
  index: LogIndex = 0;
  /** The erase that it follows. */
  wanted: LogIndex = 0;
  private wantedTick = 0;
  /**
   * An erase that waits for the writes which were outstanding when it became ready. After a received snapshot, the stored log
   * may still be the one that conflicts with it. If that were cut at the snapshot, its rest would pass for the continuation.
   */
  private next: { readonly index: LogIndex; readonly writeSequence: number } | null = null;

  constructor(private readonly core: RaftCore) {}

  /** Does nothing while it follows an earlier erase, or steady erases would let none become ready. */
  request(erasedIndex: LogIndex): void {
    if (this.index >= this.wanted) {
      this.wanted = erasedIndex;
      this.wantedTick = this.core.state.now;
    }
  }

  /** @param isTaking - Whether a snapshot of the own state is in progress, which may be from before the erase. */
  update(isTaking: boolean): void {
    const { log } = this.core.state;
    const { wanted } = this;
    if (this.next === null && wanted > this.index && log.snapshotIndex >= wanted && !isTaking && !this.isAwaited) {
      this.core.compact(wanted);
      this.next = log.firstIndex > wanted ? { index: wanted, writeSequence: log.writes.sequence } : null;
    }
    if (this.next !== null && log.writes.sequence - log.writes.outstandingCount >= this.next.writeSequence) {
      this.index = this.next.index;
      this.next = null;
    }
  }

  /** Whether a follower still needs these entries from this node, as one does that is scrubbing. */
  private get isAwaited(): boolean {
    const { state } = this.core;
    return (
      state.isLeader &&
      state.now - this.wantedTick < followerTimeoutsMax * state.config.electionTimeoutTicks &&
      state.otherMembers.some((id) => state.isHealthy(id) && durableIndexOf(state, id) < this.wanted)
    );
  }
}
