import { textHash } from '../../shared/lib/text-hash.js';
import type { CoreConfig } from './core-config.js';
import type { ReadConfirmation } from './messages.js';

/** Maximum number of outstanding requests. With default settings it takes at least 25 seconds to reach. */
const sentBatchesMax = 256;

interface ForwardedBatch {
  readonly batch: number;
  /** The reads that arrived since the previous batch. */
  readonly ids: readonly number[];
  readonly sentTick: number;
}

/**
 * Reads that a follower forwards to the leader. A response serves all reads with the same `ReadConfirmation` that
 * arrived before its request was sent.
 */
export class ForwardedReads {
  private unsent: Record<ReadConfirmation, number[]> = { quorum: [], contact: [] };
  /** Oldest first. */
  private sent: Record<ReadConfirmation, ForwardedBatch[]> = { quorum: [], contact: [] };
  private lastBatch: number;

  constructor({ bootNumber, instanceId }: Pick<CoreConfig, 'bootNumber' | 'instanceId'>) {
    // A late response must not match if it was meant for an earlier start, or for an instance that this node has replaced.
    this.lastBatch = bootNumber * 0x1_0000_0000 + (textHash(instanceId) >>> 0);
  }

  get isEmpty(): boolean {
    const { sent, unsent } = this;
    return sent.quorum.length + sent.contact.length + unsent.quorum.length + unsent.contact.length === 0;
  }

  get isFull(): boolean {
    return this.sent.quorum.length + this.sent.contact.length >= sentBatchesMax;
  }

  add(ids: readonly number[], confirmation: ReadConfirmation): void {
    for (const id of ids) {
      this.unsent[confirmation].push(id);
    }
  }

  /**
   * Returns the number of the batch to send, or null if no read is waiting or the latest batch is not overdue yet.
   *
   * @param now - A batch sent at or before `overdueTick` may have been lost, so another is sent. The earlier batch
   *   remains outstanding, because the link may only be slow.
   */
  takeBatch(
    confirmation: ReadConfirmation,
    now: { readonly tick: number; readonly overdueTick: number },
  ): number | null {
    const latest = this.sent[confirmation].at(-1);
    const ids = this.unsent[confirmation];
    if (latest === undefined ? ids.length === 0 : latest.sentTick > now.overdueTick) {
      return null;
    }
    this.lastBatch += 1;
    this.unsent[confirmation] = [];
    this.sent[confirmation].push({ batch: this.lastBatch, ids, sentTick: now.tick });
    return this.lastBatch;
  }

  /** The leader has responded to `batch`: takes its reads and those of earlier batches. */
  takeAnswered(batch: number): readonly number[] {
    for (const confirmation of ['quorum', 'contact'] as const) {
      const sent = this.sent[confirmation];
      const count = sent.findIndex((each) => each.batch === batch) + 1;
      if (count > 0) {
        const served = sent.splice(0, count);
        this.sent[confirmation] = sent.filter(({ ids }) => ids.length > 0);
        return served.flatMap(({ ids }) => ids);
      }
    }
    return [];
  }

  /** Removes and returns all pending reads. Called when the leader is lost. */
  takeAll(): number[] {
    const forwarded = [...this.sent.quorum, ...this.sent.contact].flatMap(({ ids }) => ids);
    const all = [...forwarded, ...this.unsent.quorum, ...this.unsent.contact];
    this.unsent = { quorum: [], contact: [] };
    this.sent = { quorum: [], contact: [] };
    return all;
  }
}
