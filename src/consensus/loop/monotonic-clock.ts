import { uptime } from 'node:os';
import { performance } from 'node:perf_hooks';
import { Injectable } from '@nestjs/common';
import { Clock } from '../ports/clock.port.js';

/**
 * The clock of a node: it goes forward whatever happens to the calendar, and while the machine is suspended. A leader that wakes up must
 * know that others may have elected another one meanwhile.
 */
@Injectable()
export class MonotonicClock extends Clock {
  private readonly time = new WakingTime({
    processMs: () => performance.now(),
    calendarMs: () => Date.now(),
    // Elsewhere than on Linux it follows the calendar, or has a resolution of seconds.
    machineMs: process.platform === 'linux' ? () => 1000 * uptime() : () => performance.now(),
  });

  override nowMs(): number {
    return this.time.nowMs();
  }
}

/** Clocks of one machine, in milliseconds. */
export interface Readings {
  /** Stands still while the machine is suspended, and is never set. */
  processMs(): number;
  /** Continues meanwhile, and is set by operators and by NTP. Cheap to read. */
  calendarMs(): number;
  /** Continues meanwhile, and is never set. It takes a system call or more, and has a resolution of 10 ms. */
  machineMs(): number;
}

/** Jump of the calendar clock, in milliseconds, from which on a suspension is looked for: shorter ones are not noticed. */
const calendarJumpMs = 20;

/** More than two readings of a clock with a resolution of 10 ms can differ by. */
const machineErrorMs = 20;

/**
 * Process time and the time for which the machine was suspended.
 *
 * A jump of the calendar clock shows that something happened. The clock of the machine then shows what it was: it is too slow to be
 * read each time.
 */
export class WakingTime extends Clock {
  private suspendedMs = 0;
  private calendarLeadMs: number;
  private readonly machineLeadMs: number;

  constructor(private readonly readings: Readings) {
    super();
    const processMs = readings.processMs();
    this.calendarLeadMs = readings.calendarMs() - processMs;
    this.machineLeadMs = readings.machineMs() - processMs;
  }

  override nowMs(): number {
    const processMs = this.readings.processMs();
    const calendarLeadMs = this.readings.calendarMs() - processMs;
    if (Math.abs(calendarLeadMs - this.calendarLeadMs) >= calendarJumpMs) {
      this.calendarLeadMs = calendarLeadMs;
      this.recordSuspension(processMs);
    }
    return processMs + this.suspendedMs;
  }

  private recordSuspension(processMs: number): void {
    const suspendedMs = this.readings.machineMs() - processMs - this.machineLeadMs;
    if (suspendedMs - this.suspendedMs >= machineErrorMs) {
      this.suspendedMs = suspendedMs;
    }
  }
}
