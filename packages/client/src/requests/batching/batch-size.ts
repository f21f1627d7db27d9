/** Most bytes of a batch of unrelated calls. Nodes make larger bodies wait among the bulk writes. */
export const smallBatchBytesMax = 60_000;

/** Below the default body limits of the nodes and of nginx. */
const largeBatchBytesMax = 1_000_000;

/** How long a large batch should take: a third of the default `attemptMs`. */
export const largeBatchMs = 2000;

/**
 * Limits the size of a batch of queued writes to one key. Only one such batch can be in progress, so it must be large for the queue to
 * keep up, but not so large that it times out on a slow link.
 */
export class QueuedBatchSize {
  private deliverableBytes = 0;
  private acceptedBytes = largeBatchBytesMax;

  get bytesMax(): number {
    return Math.max(smallBatchBytesMax, Math.min(this.deliverableBytes, this.acceptedBytes));
  }

  /** The time of a short body is mostly latency, so only a slow batch lowers the limit. */
  noteEnded({ bytes, ms }: Record<'bytes' | 'ms', number>): void {
    const estimate = (bytes * largeBatchMs) / Math.max(1, ms);
    this.deliverableBytes = ms > largeBatchMs ? estimate : Math.max(estimate, this.deliverableBytes);
  }

  /** A node or a proxy has a lower body limit. */
  noteTooLarge(bytes: number): void {
    this.acceptedBytes = Math.min(this.acceptedBytes, bytes / 2);
  }
}
