const { setImmediate: realSetImmediate, clearImmediate: realClearImmediate } = globalThis;

/** More events than this at one instant are a loop that never waits. */
const eventsPerInstantMax = 200_000;

interface ClockEvent {
  readonly atMs: number;
  callback: (() => void) | null;
}

/** Runs events in the order of their times, and those of one time in the order of their scheduling. */
export class VirtualClock {
  nowMs = 0;
  /** The next event is the last one. */
  private events: ClockEvent[] = [];
  private holds = 0;
  private eventsAtInstant = 0;

  /** Identifies the running event within its run. */
  get eventId(): number {
    return this.nowMs * 1024 + this.eventsAtInstant;
  }

  /** @returns A function that cancels the event. */
  after(ms: number, callback: () => void): () => void {
    const event: ClockEvent = { atMs: this.nowMs + Math.max(0, Math.ceil(ms)), callback };
    this.events.splice(this.events.findLastIndex(({ atMs }) => atMs > event.atMs) + 1, 0, event);
    return () => {
      event.callback = null;
    };
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.after(ms, resolve));
  }

  /** Stops time during `work`, which may wait for real I/O. */
  async hold<Result>(work: () => Promise<Result>): Promise<Result> {
    this.holds += 1;
    try {
      return await work();
    } finally {
      this.holds -= 1;
    }
  }

  /** Runs `main` from time 0. Each event gets a turn of the real event loop, so all promises settle before the next one. */
  async run(main: () => Promise<void>): Promise<void> {
    [this.nowMs, this.events, this.eventsAtInstant] = [0, [], 0];
    let next: NodeJS.Immediate | undefined;
    try {
      await new Promise<void>((resolve, reject) => {
        const turn = (): void => {
          next = realSetImmediate(turn);
          if (this.eventsAtInstant > eventsPerInstantMax) {
            reject(new Error(`Time stands still at ${this.nowMs} ms.`));
          }
          this.step();
        };
        next = realSetImmediate(turn);
        main().then(resolve, reject);
      });
    } finally {
      realClearImmediate(next);
    }
  }

  private step(): void {
    while (this.events.at(-1)?.callback === null) {
      this.events.pop();
    }
    const event = this.events.at(-1);
    if (event === undefined || (this.holds > 0 && event.atMs > this.nowMs)) {
      return;
    }
    this.events.pop();
    this.eventsAtInstant = event.atMs === this.nowMs ? this.eventsAtInstant + 1 : 0;
    this.nowMs = event.atMs;
    event.callback?.();
  }
}
