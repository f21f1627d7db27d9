import { checkOptions, requireText } from '../check-options.js';
import { durationMs, ttlMsMax, ttlMsMin } from '../duration.js';
import type { JsonFormat } from '../json-format.js';
import type { LoopOption } from '../lifetime/background-loop.js';
import type { HeldLock } from '../locking/lock.js';
import { messageOf } from '../message-of.js';
import { jsonOf } from '../values/checked-json.js';
import { Calendar } from './calendar.js';
import type { JobRules } from './job-rules.js';

export interface JobOptions {
  /**
   * Five fields, or six with the seconds first: `0 2 * * *` is every day at 2:00. Nest's `CronExpression` values work,
   * and so do its presets, such as `@daily`. If both day fields leave days out, a day needs to match only one of them:
   * `0 9 1 * MON` is due on the first of the month and on every Monday.
   */
  readonly cron: string;
  /**
   * An IANA name, such as `UTC` or `Europe/Berlin`. It has no default, because all replicas must agree.
   *
   * When the clocks change, a skipped 2:30 runs at 3:00, and a repeated one runs once. An expression with `*` or a step
   * in its time fields follows real time instead. If the skipped hour ends at midnight, as in Greenland, a run in that
   * hour is left out.
   */
  readonly timeZone: string;
  /**
   * How often a run is attempted. An error, a crash or a lost lock costs an attempt, and a shutdown does not. Default:
   * 3.
   */
  readonly attempts?: number | undefined;
  /** The pause after a failed attempt, in milliseconds. Default: 60,000. */
  readonly retryMs?: number | undefined;
  /** No attempt starts later than this after `dueAt`. Manual runs have no deadline. Default: none. */
  readonly deadlineMs?: number | undefined;
  /** How long nobody can take the job over after its replica has crashed. Default: `30s`. */
  readonly ttl?: string | undefined;
  /** Names the replica in `raftctl jobs` and the console. Default: the host name. */
  readonly value?: unknown;
  /** This replica checks the options, but never runs the job. The client's option `jobs` does that for all jobs. */
  readonly disabled?: boolean | undefined;
}

export interface ScheduleOptions extends JobOptions, LoopOption {
  /** Stops scheduling the job on this replica, as `close()` does. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Called with the error of each failed attempt, with each error of the store, and with an error named
   * `MissedRunError` for each run that has passed its deadline. Without it, all but transient errors are process
   * warnings.
   */
  readonly onError?: ((error: unknown) => void) | undefined;
}

/** One attempt of a job. */
export interface JobRun {
  /**
   * When the run was due, or when a manual run first started. It is the same for all attempts, so use it as the
   * idempotency key.
   */
  readonly dueAt: Date;
  /** Counts from 1. An attempt that a shutdown has interrupted is repeated with the same number. */
  readonly attempt: number;
  /** Whether somebody requested the run, as with `raftctl jobs run`. */
  readonly manual: boolean;
}

/**
 * The work of a job. Returning means success, even during a shutdown. Work that stops early must throw, as
 * `held.signal.throwIfAborted()` does.
 */
export type JobWork = (held: HeldLock, run: JobRun) => unknown;

const optionNames = [
  ...['cron', 'timeZone', 'attempts', 'retryMs', 'deadlineMs'],
  ...['ttl', 'value', 'disabled', 'signal', 'onError'],
] as const;

/** @throws TypeError that names the job and the cause. */
export function rulesOf(
  name: string,
  options: ScheduleOptions,
  { nowMs, format }: { readonly nowMs: number; readonly format: JsonFormat },
): JobRules & { readonly value: unknown } {
  requireText('The name of a job', name);
  try {
    checkOptions('schedule', options, optionNames);
    const { cron, timeZone, value = hostName() } = options as Partial<ScheduleOptions>;
    const { attempts = 3, retryMs = 60_000, deadlineMs = Infinity } = options;
    if (name === '' || name.endsWith('/')) {
      throw new TypeError('Use a name such as jobs/report, without a slash at its end.');
    }
    if (cron === undefined || timeZone === undefined) {
      throw new TypeError("It needs cron and timeZone, such as { cron: '0 2 * * *', timeZone: 'UTC' }.");
    }
    requireTtl(options.ttl);
    const host = typeof value === 'string' ? value : jsonOf(value, format);
    return { calendar: new Calendar(cron, timeZone, nowMs), attempts, retryMs, deadlineMs, host, value };
  } catch (cause) {
    throw new TypeError(`The job ${JSON.stringify(name)} cannot be scheduled. ${messageOf(cause)}`, { cause });
  }
}

function requireTtl(ttl: string | undefined): void {
  const ttlMs = ttl === undefined ? ttlMsMin : durationMs('ttl', ttl);
  // A job retries every refusal of the nodes, so it would never report this one at startup.
  if (ttlMs < ttlMsMin || ttlMs > ttlMsMax) {
    throw new TypeError('ttl must be between 1s and 365d.');
  }
}

/** An import of `node:os` would break the build for browsers. */
function hostName(): string {
  const { process } = globalThis as { process?: Partial<NodeJS.Process> };
  return process?.getBuiltinModule?.('node:os').hostname() ?? 'browser';
}
