/** Longest work in one turn of the event loop, in milliseconds. */
const turnMs = 5;

/**
 * The hub rests this many times as long as it worked, so it takes a quarter of the time. It rests at most {@link restMsMax}, and
 * not in the middle of something: the last of many readers would wait for several rests.
 */
const restFactor = 3;
const restMsMax = 10;

export interface TurnParts {
  readonly nowMs: () => number;
  /** Calls `work` in a later turn, after `delayMs`. */
  readonly later: (work: () => void, delayMs: number) => void;
}

/** Divides the work of the hub into turns of the event loop, so that other work has its own. */
export class Turns {
  /** Whether the work is to continue in a later turn. */
  isScheduled = false;
  private restUntilMs = 0;
  /** Work since the last rest. */
  private workedMs = 0;

  /**
   * @param doNext - Does the next piece of work until `isOver`.
   * @returns Whether there is more: `now` if it must not wait.
   */
  constructor(
    private readonly parts: TurnParts,
    private readonly doNext: (isOver: () => boolean) => 'now' | 'later' | 'done',
  ) {}

  /** There is work. */
  schedule(): void {
    if (!this.isScheduled) {
      this.isScheduled = true;
      const delayMs = Math.max(0, this.restUntilMs - this.parts.nowMs());
      this.parts.later(() => {
        this.work();
      }, delayMs);
    }
  }

  private work(): void {
    this.isScheduled = false;
    const { nowMs } = this.parts;
    const sinceMs = nowMs();
    const isOver = (): boolean => nowMs() - sinceMs >= turnMs;
    let next: ReturnType<Turns['doNext']> = 'later';
    while (next !== 'done' && !isOver()) {
      next = this.doNext(isOver);
    }
    const endMs = nowMs();
    this.workedMs += endMs - sinceMs;
    if (next !== 'now') {
      this.restUntilMs = endMs + Math.min(restMsMax, this.workedMs * restFactor);
      this.workedMs = 0;
    }
    if (next !== 'done') {
      this.schedule();
    }
  }
}
