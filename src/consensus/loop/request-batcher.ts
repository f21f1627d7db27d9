/** Maximum time that a batch stays open for more callers, in milliseconds. */
const waitMsMax = 8;

export interface RequestBatcherOptions {
  readonly nowMs: () => number;
  /** Number of callers that wait for a response, those of earlier flushes included. */
  readonly waiting: () => number;
  /** Starts the work of all callers that wait for it. */
  readonly flush: () => void;
  /** Calls `work` in the next turn of the event loop. */
  readonly nextTurn: (work: () => void) => void;
}

/**
 * Flushes the requests of concurrent callers together. They share one write, one sync and one message to each peer,
 * which take as long for one caller as for fifty.
 *
 * The batch stays open for another turn of the event loop whenever the last turn added a caller or completed requests,
 * since the callers of those often send their next request immediately. So a single caller waits only for the end of
 * the current turn, and no caller waits for a timer.
 */
export class RequestBatcher {
  private isOpen = false;
  private isGrowing = false;
  private sinceMs = 0;
  private waitingBefore = 0;

  constructor(private readonly parts: RequestBatcherOptions) {}

  /** Adds a caller to the open batch, or opens a batch. */
  add(): void {
    if (this.isOpen) {
      this.isGrowing = true;
      return;
    }
    this.isOpen = true;
    this.sinceMs = this.parts.nowMs();
    this.waitForTurn();
  }

  private waitForTurn(): void {
    this.isGrowing = false;
    this.waitingBefore = this.parts.waiting();
    this.parts.nextTurn(() => {
      this.check();
    });
  }

  private check(): void {
    const { nowMs, waiting, flush } = this.parts;
    const isBusy = this.isGrowing || waiting() < this.waitingBefore;
    if (isBusy && nowMs() - this.sinceMs < waitMsMax) {
      this.waitForTurn();
      return;
    }
    this.isOpen = false;
    flush();
  }
}
