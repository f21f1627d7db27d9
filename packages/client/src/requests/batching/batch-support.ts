import type { Call } from '../call.js';
import { resultsIn } from './channel.js';
import type { Channel } from './channel.js';

/** The pause before the next probe doubles after each failure, so that a client notices an upgrade at little cost. */
const firstPauseMs = 5000;
const pauseMsMax = 5 * 60_000;

/** An empty batch. It is not repeated after a failure without a cause, which is all that a page of another origin sees. */
const probe: Call = {
  method: 'POST',
  path: '/batch',
  body: '{"operations":[]}',
  lane: 'probes',
  isOptional: true,
  isUnreported: true,
};

/**
 * Finds out whether batches reach a cluster that takes them. No write is the first to try: after a lost response it could neither be
 * repeated as a batch nor be sent alone.
 */
export class BatchSupport {
  isConfirmed = false;
  private probing: Promise<void> | null = null;
  private failures = 0;
  private nextProbeMs = -Infinity;

  constructor(private readonly channel: Channel) {}

  /** Whether a call should join a batch. Starts a probe if one is due; calls wait only for the first. */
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

  /** The route is refused, or the client is at its rate limit or the quota, where batches gain nothing. Concurrent refusals count once. */
  noteRefusal(): void {
    if (this.isConfirmed) {
      this.pause();
    }
  }

  private pause(): void {
    this.isConfirmed = false;
    this.nextProbeMs = this.channel.scope.runtime.nowMs() + Math.min(pauseMsMax, firstPauseMs * 2 ** this.failures);
    this.failures += 1;
  }

  private async runProbe(): Promise<void> {
    const success = await this.channel.perform(probe, (text): unknown => JSON.parse(text)).catch(() => null);
    this.probing = null;
    if (resultsIn(success?.body) === undefined) {
      this.pause();
    } else {
      this.isConfirmed = true;
      this.failures = 0;
    }
  }
}
