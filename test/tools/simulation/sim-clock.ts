import { Clock } from '../../../src/consensus/ports/clock.port.js';
import type { Timeline } from './timeline.js';

/** The monotonic clock of one node: it runs faster or slower than virtual time, but never back. */
export class SimClock extends Clock {
  private anchor = { virtualMs: 0, localMs: 0 };
  /** It shows this for as long as it stands still. */
  private shownMs = 0;

  /** @param currentRate - Milliseconds of this clock in one of virtual time. */
  constructor(
    private readonly timeline: Timeline,
    private currentRate: number,
  ) {
    super();
  }

  get rate(): number {
    return this.currentRate;
  }

  set rate(rate: number) {
    this.anchor = { virtualMs: this.timeline.nowMs, localMs: this.nowMs() };
    this.currentRate = rate;
  }

  /** Jumps ahead by so many of its milliseconds, or stands still for so many if there are less than none. */
  shift(byMs: number): void {
    this.shownMs = this.nowMs();
    this.anchor = { virtualMs: this.timeline.nowMs, localMs: this.shownMs + byMs };
  }

  override nowMs(): number {
    const { virtualMs, localMs } = this.anchor;
    return Math.max(this.shownMs, localMs + (this.timeline.nowMs - virtualMs) * this.currentRate);
  }
}
