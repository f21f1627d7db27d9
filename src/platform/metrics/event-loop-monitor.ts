import { createHistogram, performance } from 'node:perf_hooks';
import { clearImmediate, clearTimeout, setImmediate, setTimeout } from 'node:timers';
import { Injectable } from '@nestjs/common';
import type { OnApplicationShutdown } from '@nestjs/common';
import { Metrics } from './metrics.js';

const resolutionMs = 10;

/** The event loop is busy if it has worked for this part of the recent time. */
const busyPart = 1 / 16;

/** An idle event loop is woken after this long, so that a suspension of the process shows. */
const restMs = 250;

/**
 * Measures the intervals of a 10 ms timer like Node's `monitorEventLoopDelay`, but runs that timer only while the event loop is busy.
 *
 * An idle loop is sampled after the turns that it makes anyway: an unreferenced immediate does not wake it. The timer would have been
 * delayed by the work since the last sample, and punctual for the remaining time.
 */
@Injectable()
export class EventLoopMonitor implements OnApplicationShutdown {
  /** Called after each sample. */
  onSample: (nowMs: number, isBusy: boolean) => void = () => undefined;
  private readonly delays = createHistogram();
  private readonly busyTimer = setTimeout(this.sample.bind(this), resolutionMs).unref();
  private readonly restTimer = setTimeout(this.sample.bind(this), restMs).unref();
  private turnEnd: NodeJS.Immediate | undefined;
  private sampledMs = performance.now();
  private idleMs = performance.nodeTiming.idleTime;
  /** The active time of about the last `restMs`. */
  private workMs = 0;
  private isBusy = true;

  constructor(metrics: Metrics) {
    metrics.onScrape(() => {
      this.record();
    });
    metrics.reportEventLoopDelays(this.delays);
  }

  onApplicationShutdown(): void {
    clearTimeout(this.busyTimer);
    clearTimeout(this.restTimer);
    clearImmediate(this.turnEnd);
  }

  private sample(): void {
    this.record();
    this.isBusy = this.workMs >= restMs * busyPart;
    clearImmediate(this.turnEnd);
    if (this.isBusy) {
      this.busyTimer.refresh();
    } else {
      this.restTimer.refresh();
      this.turnEnd = setImmediate(this.endTurn).unref();
    }
    this.onSample(this.sampledMs, this.isBusy);
  }

  /** Records the time since the last call. */
  private record(): void {
    const nowMs = performance.now();
    const { idleTime: idleMs } = performance.nodeTiming;
    const elapsedMs = nowMs - this.sampledMs;
    const activeMs = elapsedMs - (idleMs - this.idleMs);
    const delayMs = Math.max(resolutionMs, this.isBusy ? elapsedMs : activeMs, elapsedMs - restMs);
    this.delays.record(Math.round(delayMs * 1e6));
    for (let leftMs = elapsedMs - delayMs; leftMs >= resolutionMs; leftMs -= resolutionMs) {
      this.delays.record(resolutionMs * 1e6);
    }
    this.sampledMs = nowMs;
    this.idleMs = idleMs;
    this.workMs = this.workMs * Math.exp(-elapsedMs / restMs) + activeMs;
  }

  private readonly endTurn = (): void => {
    if (performance.now() - this.sampledMs >= resolutionMs) {
      this.sample();
    } else {
      this.turnEnd = setImmediate(this.endTurn).unref();
    }
  };
}
