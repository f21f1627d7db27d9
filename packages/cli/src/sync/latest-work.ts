/** The pause before a retry doubles from the first to the longest, in milliseconds. */
const retryPauseMs = { first: 1000, longest: 30_000 } as const;

export interface Retry {
  /** Whether the very first attempt has failed. */
  readonly isFirst: boolean;
  /** Zero if a newer input takes the place of the retry. */
  readonly pauseMs: number;
}

/** Works on one input at a time, skips those that a newer one has replaced, and retries the newest until it succeeds. */
export class LatestWork<Input> {
  /** Resolves when no work is in progress. */
  idle: Promise<void> = Promise.resolve();
  private pending: Input | undefined;
  private isRunning = false;
  private isFirst = true;
  private retryTimer: NodeJS.Timeout | undefined;
  private pauseMs: number = retryPauseMs.first;

  /** @param signal - No work begins once it has aborted. */
  constructor(
    private readonly work: (input: Input) => Promise<void>,
    private readonly signal: AbortSignal,
    private readonly onFailure: (error: unknown, retry: Retry) => void,
  ) {
    signal.addEventListener('abort', () => {
      clearTimeout(this.retryTimer);
    });
  }

  /** A new input does not wait for the retry of an old one, since it may be the correction. */
  submit(input: Input): void {
    this.pauseMs = retryPauseMs.first;
    this.start(input);
  }

  private start(input: Input): void {
    clearTimeout(this.retryTimer);
    this.pending = input;
    if (!this.isRunning) {
      this.idle = this.run();
    }
  }

  private async run(): Promise<void> {
    this.isRunning = true;
    while (this.pending !== undefined && !this.signal.aborted) {
      const input = this.pending;
      this.pending = undefined;
      await this.work(input).catch((error: unknown) => {
        this.retry(input, error);
      });
      this.isFirst = false;
    }
    this.isRunning = false;
  }

  private retry(input: Input, error: unknown): void {
    if (this.signal.aborted) {
      return;
    }
    const pauseMs = this.pending === undefined ? this.pauseMs : 0;
    if (pauseMs > 0) {
      this.retryTimer = setTimeout(this.start.bind(this, input), pauseMs);
      this.pauseMs = Math.min(2 * pauseMs, retryPauseMs.longest);
    }
    this.onFailure(error, { isFirst: this.isFirst, pauseMs });
  }
}
