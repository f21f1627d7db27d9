import type { Scope } from '../../lifetime/scope.js';
import { TimeoutError } from '../../transport/transport.js';
import type { HttpRequest } from '../../transport/transport.js';
import type { Deadline } from '../deadline.js';
import type { Failure } from '../verdict.js';

/** After this long without progress the node is probed, in milliseconds. */
const probeIntervalMs = 1000;

/** A node holds a restore back for up to five minutes at a time. Behind a load balancer, the probes may reach another node. */
const stallMsMax = 10 * 60_000;

/** The longest delay that `setTimeout` accepts, for transports that pass their limits on to it. */
const unlimitedMs = 2 ** 31 - 1;

export interface UploadOptions {
  readonly open: () => AsyncIterable<Uint8Array>;
  /** Whether the node responds on another connection. */
  readonly probe: (signal: AbortSignal) => Promise<boolean>;
  readonly deadline: Deadline;
}

/**
 * One attempt to send a body of any length.
 *
 * A busy node stops reading for minutes, which on the connection looks the same as a frozen node. A probe tells them apart.
 */
export class Upload {
  /** When the end of the body was handed to the transport. Infinity: not yet, so the node cannot have applied it. */
  completedMs = Infinity;
  /** Set if the program could not supply the body. */
  sourceFailure: Failure | null = null;
  private readonly startedMs: number;
  private progressMs: number;
  private heardMs: number;

  constructor(
    private readonly scope: Scope,
    private readonly options: UploadOptions,
  ) {
    this.startedMs = scope.runtime.nowMs();
    this.progressMs = this.startedMs;
    this.heardMs = this.startedMs;
    void this.supervise();
  }

  /** Replaces these parts of the request. */
  get request(): Pick<HttpRequest, 'body' | 'signal' | 'patienceMs' | 'wholeMs'> {
    return { body: this.chunks(), signal: this.scope.signal, patienceMs: unlimitedMs, wholeMs: unlimitedMs };
  }

  /** The time from the start to the node's last sign of life. */
  get aliveMs(): number {
    return this.heardMs - this.startedMs;
  }

  end(): void {
    this.scope.end();
  }

  private async *chunks(): AsyncGenerator<Uint8Array, void> {
    // A failed request throws its own error in at `yield`.
    let isReading = true;
    try {
      for await (const chunk of this.options.open()) {
        isReading = false;
        this.recordProgress();
        yield chunk;
        isReading = true;
      }
    } catch (thrown) {
      this.sourceFailure = isReading ? { kind: 'source', thrown } : null;
      throw thrown;
    }
    this.recordProgress();
    this.completedMs = this.progressMs;
  }

  /** @throws If this attempt could repeat the effect of an earlier one. Its body is then incomplete. */
  private recordProgress(): void {
    if (this.options.deadline.isRecordStale) {
      this.scope.end(new TimeoutError('the upload outlasted the idempotency record of an earlier attempt'));
    }
    this.scope.throwIfAborted();
    this.progressMs = this.scope.runtime.nowMs();
    this.heardMs = this.progressMs;
  }

  private async supervise(): Promise<void> {
    const { scope, options } = this;
    while (await scope.pause(probeIntervalMs)) {
      const { progressMs } = this;
      const stalledMs = scope.runtime.nowMs() - progressMs;
      if (stalledMs < probeIntervalMs) {
        continue;
      }
      if (stalledMs < stallMsMax && (await options.probe(scope.signal).catch(() => false))) {
        this.heardMs = scope.runtime.nowMs();
      } else if (this.progressMs === progressMs) {
        const silentMs = Math.round(scope.runtime.nowMs() - progressMs);
        scope.end(new TimeoutError(`the upload has made no progress for ${silentMs} ms`));
      }
    }
  }
}
