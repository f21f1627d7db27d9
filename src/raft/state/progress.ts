import { assert } from '../../shared/lib/assert.js';
import type { SnapshotMetadata } from './snapshot-metadata.js';
import type { InstanceId, LogIndex } from './types.js';
import { Inflights } from './inflights.js';

/**
 * How the leader sends to one follower.
 *
 * ```text
 *            accepted                  window of batches, nextIndex runs ahead
 *   probe --------------> replicate
 *     ^  <--------------     |
 *     |   refused, silent    | next entry was compacted
 *     |                      v
 *     +------------------ snapshot
 *          installed        one chunk at a time
 * ```
 *
 * `probe` sends one batch and waits: the leader does not know yet where the logs agree.
 */
export type ProgressState = 'probe' | 'replicate' | 'snapshot';

/** A snapshot on its way to a follower. */
export interface SnapshotTransfer {
  metadata: SnapshotMetadata;
  nextChunk: number;
  /** Tick at which the chunk was last requested for sending. It is requested again if no acknowledgement arrives. */
  sentTick: number;
  /** Size of the chunk that was sent last. */
  sentBytes: number;
  /** How long to wait for its acknowledgement, within the limits of `isOverdue`. */
  waitTicks: number;
  /** Tick at which the transfer began, or the follower last acknowledged a chunk. */
  advancedTick: number;
}

/** Initial values of a `Progress`, before the leader knows what the member stores. */
interface ProgressStart {
  readonly instanceId: InstanceId;
  /** Last index of the leader's log. */
  readonly lastIndex: LogIndex;
  readonly tick: number;
  readonly inflightBatchesMax: number;
}

/** What the leader knows of one member (Figure 2, volatile state on leaders). */
export class Progress {
  /** The instance that this progress describes. A different instance with the same node id gets its own progress. */
  readonly instanceId: InstanceId;
  state: ProgressState = 'probe';
  /** Highest index known to be durable on the member. */
  matchIndex: LogIndex = 0;
  /** Index of the next entry to send. Always above `matchIndex`. */
  nextIndex: LogIndex;
  /** In `probe`: a batch was sent and has no response yet. */
  probeSent = false;
  readonly inflights: Inflights;
  snapshot: SnapshotTransfer | null = null;
  /** Commit index that the leader last sent to the member. */
  announcedCommit: LogIndex = 0;
  /** Callers on the member wait until it has applied this index. */
  awaitedIndex: LogIndex;
  /**
   * Until this tick, each commit is announced to the member immediately, because clients are watching changes on it.
   */
  watchedUntilTick = 0;
  /** A message arrived from the member since the last check of the quorum. */
  isActiveSinceCheck = false;
  /** Tick of the last message from it; null: none in this term. */
  lastHeardTick: number | null = null;
  /** Highest heartbeat round that it acknowledged in this term. */
  ackedRound = 0;
  /** How many members had acknowledged that round before it. */
  ackRank = 0;
  /** Tick at which the latest heartbeat that it acknowledged was sent. */
  contactTick: number | null = null;
  /** Heartbeat round that was current when `matchIndex` last moved. */
  matchRound = 0;
  /**
   * The member lost entries that it had acknowledged: its disk was wiped or rolled back. It counts in no quorum until
   * it is replaced.
   */
  isWiped = false;
  /** Its latest heartbeat response reported free storage below the reserve. */
  isStorageFull = false;
  /** Tick since which every heartbeat response has requested a pause in bulk writes; null if the latest did not. */
  busySinceTick: number | null = null;
  /** It has asked for a pause since its last response to a round. */
  hasAskedForPause = false;
  /** Target index and start tick of the current catch-up round (Ongaro 2014 §4.2.1). */
  catchUp: { readonly target: LogIndex; readonly sinceTick: number };
  /** The last completed catch-up round took less than an election timeout. */
  hasCaughtUp = false;

  constructor(start: ProgressStart) {
    this.instanceId = start.instanceId;
    this.nextIndex = start.lastIndex + 1;
    // The commit of the next entry tells the member the outcome of its callers' earlier proposals.
    this.awaitedIndex = start.lastIndex + 1;
    this.inflights = new Inflights(start.inflightBatchesMax);
    this.catchUp = { target: start.lastIndex, sinceTick: start.tick };
  }

  get isPaused(): boolean {
    switch (this.state) {
      case 'probe':
        return this.probeSent;
      case 'replicate':
        return this.inflights.isFull;
      case 'snapshot':
        return true;
    }
  }

  /** Records that the member stores all entries up to `index`. @returns Whether `matchIndex` advanced. */
  maybeAdvance(index: LogIndex, round: number): boolean {
    this.nextIndex = Math.max(this.nextIndex, index + 1);
    if (index <= this.matchIndex) {
      return false;
    }
    this.matchIndex = index;
    this.matchRound = round;
    this.inflights.free(index);
    return true;
  }

  /** Records that a batch ending at `lastIndex` was sent. */
  recordSent(lastIndex: LogIndex): void {
    if (this.state === 'probe') {
      this.probeSent = true;
      return;
    }
    assert(this.state === 'replicate', 'entries go out while probing or replicating');
    if (lastIndex >= this.nextIndex) {
      this.nextIndex = lastIndex + 1;
      this.inflights.add(lastIndex);
    }
  }

  /**
   * Handles the rejection of the batch whose `prevLogIndex` is `refused`. The logs match at most up to `possibleMatch`.
   *
   * @returns False if the response is stale and was ignored.
   */
  maybeStepBack(refused: LogIndex, possibleMatch: LogIndex): boolean {
    const isStale = this.state === 'replicate' ? refused <= this.matchIndex : refused !== this.nextIndex - 1;
    if (isStale || this.state === 'snapshot') {
      return false;
    }
    this.becomeProbe();
    this.nextIndex = Math.max(this.matchIndex + 1, Math.min(refused, possibleMatch + 1));
    return true;
  }

  becomeProbe(): void {
    this.state = 'probe';
    this.probeSent = false;
    this.snapshot = null;
    this.inflights.clear();
    this.nextIndex = this.matchIndex + 1;
  }

  becomeReplicate(): void {
    this.becomeProbe();
    this.state = 'replicate';
  }

  becomeSnapshot(metadata: SnapshotMetadata, tick: number): void {
    this.becomeProbe();
    this.state = 'snapshot';
    this.snapshot = { metadata, nextChunk: 0, sentTick: tick, sentBytes: 0, waitTicks: 0, advancedTick: tick };
  }
}
