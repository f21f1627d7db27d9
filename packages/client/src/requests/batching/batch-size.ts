import type { Scope } from '../../lifetime/scope.js';

/** Most bytes of a batch of unrelated calls. Nodes make larger bodies wait among the bulk writes. */
export const smallBatchBytesMax = 60_000;

/** A batch cannot be split once it is sent. This much arrives within the default `attemptMs` if the link slows to 400 kbit/s meanwhile. */
const largeBatchBytesMax = 256 * 1024;

/** How long a large batch should take at most, and for how long its speed predicts that of the next. */
export const largeBatchMs = 2000;

/**
 * Limits the size of a batch of queued writes to one key. Only one such batch can be in progress, so it must be large for the queue to
 * keep up, but not so large that it times out on a slow link.
 */
export class QueuedBatchSize {
  private acceptedBytes = largeBatchBytesMax;
  private measured = { bytes: 0, untilMs: -Infinity };

  constructor(private readonly client: { readonly scope: Scope; readonly attemptMs: number }) {}

  get bytesMax(): number {
    const { bytes, untilMs } = this.measured;
    const deliverableBytes = this.client.scope.runtime.nowMs() < untilMs ? bytes : 0;
    return Math.max(smallBatchBytesMax, Math.min(deliverableBytes, this.acceptedBytes));
  }

  /** The time of a short body is mostly latency, so only a slow batch lowers the limit. */
  recordEnded({ bytes, startedMs }: Record<'bytes' | 'startedMs', number>): void {
    const { scope, attemptMs } = this.client;
    const nowMs = scope.runtime.nowMs();
    const factor = Math.min(largeBatchMs, attemptMs / 3) / Math.max(1, nowMs - startedMs);
    this.measured = { bytes: Math.max(bytes * factor, factor < 1 ? 0 : this.bytesMax), untilMs: nowMs + largeBatchMs };
  }

  /** A node or a proxy has a lower body limit. */
  recordTooLarge(bytes: number): void {
    this.acceptedBytes = Math.min(this.acceptedBytes, bytes / 2);
  }
}
