/** Each kind has its own queue and an equal share of the time, so that a flood of one does not block the other. */
export type StepKind = 'parse' | 'scan';

/** Shares the event loop, so that costly work delays neither heartbeats nor small requests for long (ADR 29). No step may throw. */
export abstract class Scheduler {
  /** Runs a step later, in order of arrival. Its time includes the promises and stream events that follow from it at once. */
  abstract enqueue(kind: StepKind, step: () => void): void;

  /** Runs a synchronous scan now, unless it would have to wait. @returns Whether it ran. */
  abstract tryRun(step: () => void): boolean;

  abstract cancel(kind: StepKind, step: () => void): void;

  abstract queuedCount(kind: StepKind): number;

  /**
   * Pauses background work between two of its short pieces.
   *
   * @param workedMs - How long it has worked since its last pause. With 0, it only lets the pending events pass.
   */
  abstract pause(workedMs: number, resume: () => void): void;
}
