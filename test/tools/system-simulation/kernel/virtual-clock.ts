import { EventHeap } from '../../simulation/event-heap.js';

const { setImmediate: realSetImmediate } = globalThis;

/** More events than this at one instant are a loop that never waits. */
const eventsPerInstantMax = 200_000;

/** Node settles all promises between two immediates, so one turn of the real event loop can run many events. */
const eventsPerTurn = 64;

/** Runs events in the order of their times, and those of one time in the order of their scheduling. */
export class VirtualClock {
  nowMs = 0;
  /** The number of events that have begun. */
  eventCount = 0;
  private readonly events = new EventHeap();
  private scheduledCount = 0;
  private eventsAtInstant = 0;
  private isRunning = false;

  /** @param onEvent - Called before each event. */
  constructor(private readonly onEvent: () => void) {}

  /** @returns A function that cancels the event. */
  after(ms: number, callback: () => void): () => void {
    this.scheduledCount += 1;
    const event = { atMs: this.nowMs + Math.max(0, Math.ceil(ms)), order: this.scheduledCount, run: callback };
    this.events.push(event);
    return () => {
      event.run = cancelled;
    };
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.after(ms, resolve));
  }

  /** Runs events until `main` has settled. Nothing may wait for real I/O meanwhile, because time would pass it by. */
  async run<Result>(main: () => Promise<Result>): Promise<Result> {
    this.isRunning = true;
    try {
      return await new Promise<Result>((resolve, reject) => {
        this.after(0, () => void main().then(resolve, reject));
        this.turn(reject);
      });
    } finally {
      this.isRunning = false;
    }
  }

  private turn(fail: (error: Error) => void): void {
    if (this.eventsAtInstant > eventsPerInstantMax || this.events.size === 0) {
      fail(new Error(`Time stands still at ${this.nowMs} ms.`));
    } else if (this.isRunning) {
      for (let count = 0; count < eventsPerTurn; count += 1) {
        realSetImmediate(this.step);
      }
      realSetImmediate(this.turn.bind(this, fail));
    }
  }

  private readonly step = (): void => {
    let event = this.events.pop();
    while (event?.run === cancelled) {
      event = this.events.pop();
    }
    if (event !== undefined && this.isRunning) {
      this.eventsAtInstant = event.atMs === this.nowMs ? this.eventsAtInstant + 1 : 0;
      this.eventCount += 1;
      this.nowMs = event.atMs;
      this.onEvent();
      event.run();
    }
  };
}

function cancelled(): void {
  throw new Error('A cancelled event has run.');
}
