import type { Clock } from '../ports/clock.port.js';
import { Scheduler } from '../ports/scheduler.port.js';
import type { StepKind } from '../ports/scheduler.port.js';

/** No further step begins in a turn of the event loop once its steps have taken this long, or are this many. */
const slice = { ms: 10, steps: 64 } as const;

/** A small write needs several turns, so steps rest after a full slice: for half a slice, plus the time by which they overran it. */
const stepRestMsMax = 300;

/** While there are other events, background work takes a quarter of the time. */
const backgroundRest = { part: 3, msMax: 10 } as const;

/** A shorter turn has handled no event. */
const idleTurnMs = 0.1;

const otherKind = { parse: 'scan', scan: 'parse' } as const;

/**
 * Gives costly steps one slice of each turn of the event loop. Steps that are due together would otherwise add up to an election timeout.
 *
 * The two kinds share the slices by time, because one step can take as long as hundreds of the other kind.
 */
export class SliceScheduler extends Scheduler {
  private readonly queues: Record<StepKind, Set<() => void>> = { parse: new Set(), scan: new Set() };
  /** The time charged to each kind. They differ by at most the length of one step. */
  private readonly usedMs: Record<StepKind, number> = { parse: 0, scan: 0 };
  private lastKind: StepKind = 'scan';
  /** Whether a slice, or the rest after it, is in progress. */
  private isActive = false;
  private spentMs = 0;
  /** When the step began that {@link spentMs} does not include yet. */
  private stepSinceMs: number | null = null;

  constructor(private readonly clock: Pick<Clock, 'nowMs'>) {
    super();
  }

  override enqueue(kind: StepKind, step: () => void): void {
    this.queues[kind].add(step);
    this.beginSlice();
  }

  override tryRun(step: () => void): boolean {
    if (this.size > 0 || this.stepSinceMs !== null || this.spentMs >= slice.ms) {
      return false;
    }
    this.beginSlice();
    this.beginStep('scan');
    step();
    this.endStep();
    return true;
  }

  override cancel(kind: StepKind, step: () => void): void {
    this.queues[kind].delete(step);
  }

  override queuedCount(kind: StepKind): number {
    return this.queues[kind].size;
  }

  override pause(workedMs: number, resume: () => void): void {
    const sinceMs = this.clock.nowMs();
    setImmediate(() => {
      const othersMs = this.clock.nowMs() - sinceMs;
      const leftMs = Math.min(workedMs * backgroundRest.part, backgroundRest.msMax) - othersMs;
      if (othersMs < idleTurnMs || leftMs < 1) {
        resume();
      } else {
        setTimeout(resume, leftMs);
      }
    });
  }

  private get size(): number {
    return this.queues.parse.size + this.queues.scan.size;
  }

  /** Node.js runs the promises of one callback before the next callback, which can therefore time them. */
  private beginSlice(): void {
    if (!this.isActive) {
      this.isActive = true;
      for (let left = Math.min(this.size, slice.steps); left > 0; left -= 1) {
        setImmediate(this.runNext);
      }
      setImmediate(this.endSlice);
    }
  }

  private readonly runNext = (): void => {
    this.endStep();
    const kind = this.nextKind();
    const [step] = this.queues[kind];
    if (step !== undefined && this.spentMs < slice.ms) {
      this.cancel(kind, step);
      this.beginStep(kind);
      step();
    }
  };

  /** Of the kinds that have a step queued, the one that has used less time. */
  private nextKind(): StepKind {
    const other = otherKind[this.lastKind];
    const due = this.usedMs[other] <= this.usedMs[this.lastKind] ? other : this.lastKind;
    return this.queuedCount(due) > 0 ? due : otherKind[due];
  }

  private beginStep(kind: StepKind): void {
    // An idle kind saves no credit, with which it could later block the busy one.
    this.usedMs[otherKind[kind]] = Math.max(this.usedMs.parse, this.usedMs.scan);
    this.lastKind = kind;
    this.stepSinceMs = this.clock.nowMs();
  }

  private endStep(): void {
    const stepMs = this.stepSinceMs === null ? 0 : this.clock.nowMs() - this.stepSinceMs;
    this.spentMs += stepMs;
    this.usedMs[this.lastKind] += stepMs;
    this.stepSinceMs = null;
  }

  private readonly endSlice = (): void => {
    this.endStep();
    if (this.spentMs < slice.ms) {
      this.endRest();
    } else {
      setTimeout(this.endRest, Math.min(this.spentMs - slice.ms / 2, stepRestMsMax));
    }
  };

  private readonly endRest = (): void => {
    this.isActive = false;
    this.spentMs = 0;
    if (this.size > 0) {
      this.beginSlice();
    }
  };
}
