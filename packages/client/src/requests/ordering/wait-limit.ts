import type { RaftdbError } from '../../errors.js';
import { Scope } from '../../lifetime/scope.js';
import { warn } from '../../warnings.js';
import type { Call } from '../call.js';
import { queueMarginMs } from '../deadline.js';
import { queueTimeout } from '../obstacle.js';

export interface WaitingClient {
  /** Ends when the client is closed. */
  readonly scope: Scope;
  /** Why its latest attempt has reached no node; null if it has. */
  readonly obstacle: () => RaftdbError | null;
}

/** What the writes of a client that have waited share. */
export interface Pace {
  /** So much time was too little for the latest of them that ran out of it, and no write has been quicker since. */
  tooShortMs: number;
}

const warnedClients = new WeakSet<Scope>();

/**
 * The timeout of a write that waits for earlier ones. It acts through a signal, so that writes which have waited for different times can
 * share a batch.
 */
export class WaitLimit {
  /** Ends at the timeout, with the signal of the call, or with the client. */
  readonly scope: Scope;
  private endMs: number;
  private sentMs: number | null = null;

  /**
   * @param mayWaitLonger - Whether the wait so far is left out of the timeout.
   * @param pace - Null unless a queue that keeps moving can use up the timeout.
   */
  constructor(
    private readonly client: WaitingClient,
    { signal, startedMs = client.scope.runtime.nowMs() }: Call,
    private readonly timeoutMs: number,
    private readonly mayWaitLonger: () => boolean,
    private readonly pace: Pace | null,
  ) {
    this.endMs = startedMs + timeoutMs;
    this.scope = new Scope(client.scope.runtime, [signal, client.scope], this.checkClock.bind(this));
    this.scope.onEnd(this.recordEnded.bind(this));
    this.arm();
  }

  /** If the wait does not count, the write is left to the timeout of its request. */
  recordSent(): void {
    this.sentMs = this.scope.runtime.nowMs();
    this.endMs = this.mayWaitLonger() ? Infinity : this.endMs;
  }

  private get leftMs(): number {
    return this.endMs - (this.sentMs === null ? this.marginMs : 0) - this.scope.runtime.nowMs();
  }

  /** Otherwise each write of a long queue would be sent with the same time, and none of them would finish. */
  private get marginMs(): number {
    const { timeoutMs, pace } = this;
    return Math.max(queueMarginMs(timeoutMs), Math.min(timeoutMs / 2, 2 * (pace?.tooShortMs ?? 0)));
  }

  private recordEnded(): void {
    const { pace, sentMs } = this;
    if (pace !== null && sentMs !== null) {
      const tookMs = this.scope.runtime.nowMs() - sentMs;
      pace.tooShortMs = this.leftMs > 0 ? Math.min(pace.tooShortMs, tookMs) : tookMs;
    }
  }

  private arm(): void {
    if (!this.scope.isEnded) {
      this.scope.setTimer(this.arm.bind(this), Math.max(0, this.leftMs));
    }
  }

  private checkClock(): void {
    if (this.leftMs > 0) {
      return;
    }
    if (this.sentMs === null && this.mayWaitLonger()) {
      this.endMs = this.scope.runtime.nowMs() + this.timeoutMs;
      warnOfBacklog(this.client.scope);
      return;
    }
    const message =
      'The call timed out behind earlier writes to the same key. If the nodes are up, raise timeoutMs or set the option ordering to false.';
    this.scope.end(queueTimeout(message, this.client.obstacle()));
  }
}

/** No call fails, so the program would not notice that the stored value falls behind. */
function warnOfBacklog(client: Scope): void {
  if (!warnedClients.has(client)) {
    warnedClients.add(client);
    warn(
      'Writes to one key are made faster than they can be sent in order. Await them, or set the option ordering to false.',
    );
  }
}
