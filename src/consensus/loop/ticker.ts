import type { Clock } from '../ports/clock.port.js';

/** Turns elapsed monotonic time into ticks, so that a process that was suspended learns it before it acts. */
export class Ticker {
  private readonly startMs: number;
  private counted = 0;

  /** @param tickMs - Length of a tick in milliseconds. */
  constructor(
    private readonly clock: Clock,
    private readonly tickMs: number,
  ) {
    this.startMs = clock.nowMs();
  }

  /** Takes the whole ticks that have elapsed. Those above `ticksMax` are left for the next call. */
  takeElapsed(ticksMax = Infinity): number {
    const elapsed = Math.min(ticksMax, Math.floor((this.clock.nowMs() - this.startMs) / this.tickMs) - this.counted);
    this.counted += elapsed;
    return elapsed;
  }

  /** Milliseconds until `ticks` ticks can be taken. */
  msUntil(ticks: number): number {
    return Math.max(0, this.startMs + (this.counted + ticks) * this.tickMs - this.clock.nowMs());
  }
}
