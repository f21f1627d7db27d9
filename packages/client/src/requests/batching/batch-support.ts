import { utf8Length } from '../../values/bytes.js';
import type { Call } from '../call.js';
import { resultsIn } from './channel.js';
import type { Channel } from './channel.js';

/** The pause before the next probe doubles after each failure, so that a client notices the end of a refusal at little cost. */
const firstPauseMs = 5000;
const pauseMsMax = 5 * 60_000;

const emptyBatch = '{"operations":[]}';

/** It is not repeated after a failure without a cause, which is all that a page of another origin sees. */
const probe: Call = { kind: 'batchProbe', method: 'POST', path: '/batch' };

/**
 * Finds out whether batches reach a cluster that takes them. No write is the first to try: after a lost response it could neither be
 * repeated as a batch nor be sent alone.
 */
export class BatchSupport {
  isConfirmed = false;
  private probing: Promise<void> | null = null;
  private failures = 0;
  private nextProbeMs = -Infinity;
  /** The size to which the next probe is padded. */
  private probeBytes = 0;

  constructor(private readonly channel: Channel) {}

  /** Whether a call should join a batch. Starts a probe if one is due; calls do not wait for one that follows a refusal. */
  isLikely(): boolean {
    if (!this.isConfirmed && this.probing === null && this.channel.scope.runtime.nowMs() >= this.nextProbeMs) {
      this.probing = this.runProbe();
    }
    return this.isConfirmed || this.failures === 0;
  }

  /** Resolves when the probe has ended, or after `ms`, or when the client is closed. */
  async untilKnown(ms: number): Promise<void> {
    if (this.probing !== null) {
      await this.channel.scope.settlesWithin(this.probing, ms).catch(() => undefined);
    }
  }

  /** The route is refused, or the client is at its rate limit or a full store, where batches gain nothing. Concurrent refusals count once. */
  recordRefusal(): void {
    if (this.isConfirmed) {
      this.pause();
    }
  }

  /** No node has responded to a batch. A proxy may drop only long bodies, so a probe of its size must pass before the next one. */
  recordDropped(body: string): void {
    this.probeBytes = Math.max(this.probeBytes, utf8Length(body));
    this.isConfirmed = false;
  }

  private pause(): void {
    this.isConfirmed = false;
    this.nextProbeMs = this.channel.scope.runtime.nowMs() + Math.min(pauseMsMax, firstPauseMs * 2 ** this.failures);
    this.failures += 1;
  }

  private async runProbe(): Promise<void> {
    const call = { ...probe, body: emptyBatch.padEnd(this.probeBytes) };
    const success = await this.channel.perform(call, (text): unknown => JSON.parse(text)).catch(() => null);
    this.probing = null;
    if (resultsIn(success?.body) === undefined) {
      this.pause();
    } else {
      this.isConfirmed = true;
      this.failures = 0;
      this.probeBytes = 0;
    }
  }
}
