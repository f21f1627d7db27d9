/** Longest time for which a caller waits for others, in milliseconds. */
const waitMsMax = 8;

export interface RequestBatcherOptions {
  readonly nowMs: () => number;
  /** Number of callers that wait for an answer, those of earlier flushes included. */
  readonly waiting: () => number;
  /** Starts the work of all callers that wait for it. */
  readonly flush: () => void;
  /** Calls `work` in the next turn of the event loop. */
  readonly nextTurn: (work: () => void) => void;
}

/**
 * Flushes the requests of concurrent callers together: they share one write, one sync and one message to each peer, which take as
 * long for one caller as for fifty.
 *
 * Waits for a further turn of the event loop as long as a turn brought another caller, or answered some, since those often send the
 * next request at once. So a single caller waits for the end of the turn only, and no caller for a timer.
 */
export class RequestBatcher {
  private isOpen = false;
  private isGrowing = false;
  private sinceMs = 0;
  private waitingBefore = 0;

  constructor(private readonly parts: RequestBatcherOptions) {}

  /** A caller waits for a flush. */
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
