import { RaftdbError } from 'raftdb-client';
import { asError } from './errors.js';

export interface PollerOptions<Data> {
  readonly load: (signal: AbortSignal) => Promise<Data>;
  /** Null: loads until it has succeeded once. */
  readonly intervalMs: number | null;
  /** A slow load gets a longer pause, so that an open tab keeps neither the node nor the network busy. */
  readonly isCostly?: boolean | undefined;
  readonly onData: (data: Data) => void;
  readonly onError: (error: Error) => void;
}

const retryMs = 2000;

/** The pause after a costly load, as a multiple of its duration. */
const restFactor = 10;

/** Repeats a read, one at a time: a browser has only six connections to a host, for all its tabs. */
export class Poller<Data> {
  private running: AbortController | null = null;
  private timer: ReturnType<typeof setTimeout> | undefined;

  constructor(private readonly options: PollerOptions<Data>) {}

  /** Loads now, in place of a load that is under way, and then at the interval. Never rejects. */
  async start(): Promise<void> {
    this.stop();
    const { load, intervalMs, onData, onError } = this.options;
    this.running = new AbortController();
    const { signal } = this.running;
    const startMs = performance.now();
    try {
      const data = await load(signal);
      signal.throwIfAborted();
      if (intervalMs !== null) {
        // On the beat of the clock, so that all pollers of the page share one repaint.
        const untilBeatMs = intervalMs - (Date.now() % intervalMs);
        this.startAfter(startMs, untilBeatMs < intervalMs / 10 ? untilBeatMs + intervalMs : untilBeatMs);
      }
      onData(data);
    } catch (error) {
      if (!signal.aborted) {
        this.startAfter(startMs, Math.max(intervalMs ?? retryMs, retryAfterMs(error)));
        onError(asError(error));
      }
    }
  }

  stop(): void {
    clearTimeout(this.timer);
    this.running?.abort();
  }

  private startAfter(lastStartMs: number, delayMs: number): void {
    const restMs = this.options.isCostly ? restFactor * (performance.now() - lastStartMs) : 0;
    this.timer = setTimeout(() => void this.start(), Math.max(delayMs, restMs));
  }
}

function retryAfterMs(error: unknown): number {
  return (error instanceof RaftdbError && Number(error.details.retryAfter) * 1000) || 0;
}
