import type { Calendar } from './calendar.js';
import { isoOf } from './job-record.js';
import type { JobRecord, RecordedRun } from './job-record.js';

/** The options of the replica that leads. */
export interface JobRules {
  readonly calendar: Calendar;
  readonly attempts: number;
  readonly retryMs: number;
  readonly deadlineMs: number;
  readonly host: string;
}

/** What the leader has just read. */
export interface Observation {
  readonly record: JobRecord;
  readonly isTriggered: boolean;
  readonly nowMs: number;
}

export interface Decision {
  /** What the store should have. If its run is `running`, the leader starts that attempt. */
  readonly record: JobRecord & { readonly nextDueAt: string };
  /** The write of the record also deletes the trigger. */
  readonly takesTrigger?: true;
  /** When the pause before a retry ends. */
  readonly retryAtMs?: number;
}

/** How an attempt has ended. */
export type Outcome =
  { readonly status: 'succeeded' | 'interrupted' | 'missed' } | { readonly status: 'failed'; readonly error: string };

/** A recorded time that is further ahead comes from a wrong clock, and must not suppress runs. */
const skewMsMax = 300_000;

const unended = { endedAt: null, error: null, retryAt: null } as const;

/** Decides what the holder of a job's lock does next, while it runs no attempt. */
export function decide({ record: stored, isTriggered, nowMs }: Observation, rules: JobRules): Decision {
  const { record, dueAt } = advanceCalendar(stored, nowMs, rules.calendar);
  const { run } = record;
  const start = (next: Pick<RecordedRun, 'dueAt' | 'attempt' | 'manual'>): Decision['record'] => ({
    ...record,
    run: { ...next, status: 'running', host: rules.host, startedAt: isoOf(nowMs), ...unended },
  });
  const startInTime = (last: RecordedRun, attempt: number): Decision => ({
    record: isLate(last, nowMs, rules)
      ? { ...record, run: { ...last, status: 'missed', retryAt: null } }
      : start({ dueAt: last.dueAt, attempt, manual: last.manual }),
  });

  if (dueAt !== null) {
    const untried = { host: null, startedAt: null, ...unended };
    return startInTime({ dueAt, attempt: 1, manual: false, status: 'missed', ...untried }, 1);
  }
  if (run?.status === 'running') {
    const error = 'The replica crashed or lost its lock before it recorded an outcome.';
    return { record: withOutcome(record, { status: 'failed', error }, nowMs, rules), retryAtMs: nowMs + rules.retryMs };
  }
  if (run?.status === 'interrupted') {
    return startInTime(run, run.attempt);
  }
  if (run?.status === 'retrying') {
    const endedMs = run.endedAt === null ? -Infinity : Date.parse(run.endedAt);
    // The attempt may have ended by a clock that is ahead.
    const isPaused = Math.abs(nowMs - endedMs) < rules.retryMs;
    return isPaused ? { record, retryAtMs: endedMs + rules.retryMs } : startInTime(run, run.attempt + 1);
  }
  return isTriggered
    ? { record: start({ dueAt: isoOf(nowMs), attempt: 1, manual: true }), takesTrigger: true }
    : { record };
}

/** Gives the record the leader's schedule. @returns With it, the latest occurrence if one has become due. */
function advanceCalendar(
  stored: JobRecord,
  nowMs: number,
  calendar: Calendar,
): Pick<Decision, 'record'> & { readonly dueAt: string | null } {
  const isAhead = (time: string | null): boolean => time !== null && Date.parse(time) > nowMs + skewMsMax;
  const fromMs = stored.nextDueAt === null ? Infinity : Date.parse(stored.nextDueAt);
  const dueAt = fromMs <= nowMs ? isoOf(calendar.latest({ fromMs, untilMs: nowMs })) : null;
  const lastDueAt = dueAt ?? (isAhead(stored.lastDueAt) ? null : stored.lastDueAt);
  const owedSince = isAhead(stored.owedSince) ? isoOf(nowMs) : stored.owedSince;
  const record = {
    ...stored,
    cron: calendar.cron,
    timeZone: calendar.timeZone,
    // A replica whose clock is ahead may have started an occurrence that is still to come here.
    nextDueAt: isoOf(calendar.next(Math.max(nowMs, lastDueAt === null ? 0 : Date.parse(lastDueAt)))),
    lastDueAt,
    owedSince: owedSince ?? (dueAt === null ? null : stored.nextDueAt),
  };
  return { record, dueAt };
}

/** Whether it is too late for an attempt. A manual run has no deadline. */
export function isLate({ dueAt, manual }: RecordedRun, nowMs: number, { deadlineMs }: JobRules): boolean {
  return !manual && nowMs - Date.parse(dueAt) > deadlineMs;
}

/** The record after its attempt has ended. */
export function withOutcome<Kept extends JobRecord>(
  record: Kept,
  outcome: Outcome,
  nowMs: number,
  rules: JobRules,
): Kept {
  const { run } = record;
  const hasAttemptLeft = run !== null && run.attempt < rules.attempts;
  const status = outcome.status === 'failed' && hasAttemptLeft ? 'retrying' : outcome.status;
  const retryAt = status === 'retrying' ? retryTimeOf(record, nowMs + rules.retryMs, rules) : null;
  return {
    ...record,
    owedSince: status === 'succeeded' ? null : record.owedSince,
    run: run && { ...run, ...outcome, status, endedAt: isoOf(nowMs), retryAt },
  };
}

/** Null if {@link decide} will start no retry when the pause ends. */
function retryTimeOf({ run, nextDueAt }: JobRecord, pauseEndMs: number, rules: JobRules): string | null {
  const isBeforeNext = nextDueAt !== null && pauseEndMs < Date.parse(nextDueAt);
  return isBeforeNext && run !== null && !isLate(run, pauseEndMs, rules) ? isoOf(pauseEndMs) : null;
}
