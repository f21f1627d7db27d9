import type { Job } from './job.js';

/** A step that takes longer has failed, such as a watcher that never gets its event. */
const STEP_MS_MAX = 120_000;

export interface Pace {
  /** Turns that do not count. */
  readonly warmUps: number;
  readonly turns: number;
  /** A turn repeats its job for this long, and runs it at least once. */
  readonly turnMs: number;
}

export const paces = {
  /** For a request or a few. */
  call: { warmUps: 1, turns: 5, turnMs: 40 },
  /** For the start of a program, or work of about that length. */
  command: { warmUps: 1, turns: 3, turnMs: 0 },
  /** For a run of about a second. */
  long: { warmUps: 1, turns: 2, turnMs: 0 },
  /** For a run of several seconds. */
  once: { warmUps: 0, turns: 1, turnMs: 0 },
} as const satisfies Record<string, Pace>;

/** The turns of one job. They mean nothing once it has a `failure`. */
export interface Timing {
  readonly turns: { readonly perSecond: number }[];
  failure?: string;
}

/** Prepares a job, whose turns go into `timing`. */
export interface Entrant {
  readonly open: () => Job | Promise<Job>;
  readonly timing: Timing;
}

/** Gives each job one turn in each round. One that fails takes no further turn, and the others go on. */
export async function takeTurns(entrants: readonly Entrant[], { warmUps, turns, turnMs }: Pace): Promise<void> {
  const opened: { job: Job; timing: Timing }[] = [];
  for (const { open, timing } of entrants) {
    await attempt(timing, async () => opened.push({ job: await open(), timing }));
  }
  for (let round = -warmUps; round < turns; round += 1) {
    // What a job leaves to do in the background must not always slow the same neighbor.
    for (const { job, timing } of round % 2 === 0 ? opened : opened.toReversed()) {
      if (timing.failure === undefined) {
        await attempt(timing, async () => {
          const perSecond = await rateOfTurn(job, turnMs);
          timing.turns.push(...(round < 0 ? [] : [{ perSecond }]));
        });
      }
    }
  }
  for (const { job, timing } of opened) {
    await attempt(timing, () => job.close?.());
  }
}

async function attempt(timing: Timing, step: () => unknown): Promise<void> {
  const late = Promise.withResolvers<never>();
  const timer = setTimeout(late.reject, STEP_MS_MAX, new Error(`no result after ${STEP_MS_MAX / 1000} s`));
  try {
    await Promise.race([step(), late.promise]);
  } catch (error) {
    timing.failure ??= String(error);
  } finally {
    clearTimeout(timer);
  }
}

async function rateOfTurn(job: Job, turnMs: number): Promise<number> {
  const untilMs = performance.now() + turnMs;
  let [runs, seconds] = [0, 0];
  do {
    await job.before?.();
    const startMs = performance.now();
    const result = await job.run();
    seconds += job.rateOf === undefined ? (performance.now() - startMs) / 1000 : 1 / job.rateOf(result);
    runs += 1;
    await job.check(result);
  } while (performance.now() < untilMs);
  return runs / seconds;
}
