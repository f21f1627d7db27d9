import { objectIn } from '../requests/verdict.js';

const runStatuses = ['running', 'succeeded', 'retrying', 'interrupted', 'failed', 'missed'] as const;

/**
 * - `running`: an attempt has started, and has recorded no outcome.
 * - `succeeded`: the work has returned.
 * - `retrying`: an attempt has failed, and another follows after `retryMs`.
 * - `interrupted`: its replica has shut down, and the next one repeats the attempt.
 * - `failed`: the last attempt has failed.
 * - `missed`: the deadline passed before an attempt could start.
 */
export type RunStatus = (typeof runStatuses)[number];

/** The latest attempt of a job. Times are in ISO 8601. */
export interface RecordedRun {
  readonly dueAt: string;
  readonly attempt: number;
  readonly manual: boolean;
  readonly status: RunStatus;
  /** The replica that made the attempt; null if none has started. */
  readonly host: string | null;
  readonly startedAt: string | null;
  readonly endedAt: string | null;
  readonly error: string | null;
  /**
   * When the next attempt of a `retrying` run is due. It is null if the next occurrence or the deadline comes first, or
   * if a client before version 0.9.0 has recorded the run.
   */
  readonly retryAt: string | null;
}

/** The value of the key `NAME/job`. A member is null if it is missing or invalid there. */
export interface JobRecord {
  readonly cron: string | null;
  readonly timeZone: string | null;
  readonly nextDueAt: string | null;
  /** The latest occurrence that has become due. */
  readonly lastDueAt: string | null;
  /** The first occurrence since the last success. */
  readonly owedSince: string | null;
  readonly run: RecordedRun | null;
}

/** What follows a job's name in the key of its record, and in the key that requests a run. */
export const recordSuffix = '/job';
export const triggerSuffix = '/trigger';

/** A full store accepts writes that add no bytes, so every record is padded to this size. */
export const recordBytes = 1024;
const hostBytesMax = 128;

/** An error keeps this much room even if other members, such as those of a later release, fill the record. */
const errorBytesMin = 128;

/** Reads any text, because anybody may have edited the key. Members that this release does not know stay in the result. */
export function recordOf(json = ''): JobRecord {
  const stored = membersOf(objectIn(json));
  return {
    ...stored,
    cron: textOf(stored.cron),
    timeZone: textOf(stored.timeZone),
    nextDueAt: timeOf(stored.nextDueAt),
    lastDueAt: timeOf(stored.lastDueAt),
    owedSince: timeOf(stored.owedSince),
    run: runOf(membersOf(stored.run)),
  };
}

function membersOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' && !Array.isArray(value) ? { ...value } : {};
}

function textOf(value: unknown): string | null {
  return typeof value === 'string' ? value : null;
}

/** A time without an offset would depend on the replica's time zone. */
function timeOf(value: unknown): string | null {
  const ms = typeof value === 'string' && /^\d{4}-.*(?:Z|[+-]\d\d:\d\d)$/.test(value) ? Date.parse(value) : NaN;
  return ms >= 0 ? isoOf(ms) : null;
}

export function isoOf(ms: number): string {
  return new Date(ms).toISOString();
}

function runOf(stored: Readonly<Record<string, unknown>>): RecordedRun | null {
  const { attempt } = stored;
  const dueAt = timeOf(stored.dueAt);
  const status = runStatuses.find((each) => each === stored.status);
  if (dueAt === null || status === undefined) {
    return null;
  }
  return {
    ...stored,
    dueAt,
    attempt: typeof attempt === 'number' && Number.isSafeInteger(attempt) && attempt > 0 ? attempt : 1,
    manual: stored.manual === true,
    status,
    host: textOf(stored.host),
    startedAt: timeOf(stored.startedAt),
    endedAt: timeOf(stored.endedAt),
    error: textOf(stored.error),
    // A client of 0.8.0 keeps the member when it changes the status.
    retryAt: status === 'retrying' ? timeOf(stored.retryAt) : null,
  };
}

/** The value to store, whose JSON has {@link recordBytes} bytes. */
export function padded(record: JobRecord): unknown {
  const withRun = (run: RecordedRun | null, padding = ''): object => ({ ...record, run, padding });
  let { run } = record;
  if (run !== null) {
    run = { ...run, host: run.host && storable(run.host, hostBytesMax) };
    const roomBytes = recordBytes - bytesOf(withRun({ ...run, error: '' })) + bytesOf('');
    run = { ...run, error: run.error && storable(run.error, Math.max(errorBytesMin, roomBytes)) };
  }
  // An unknown member can be a number that JavaScript reads as Infinity, which a write refuses.
  return JSON.parse(JSON.stringify(withRun(run, ' '.repeat(Math.max(0, recordBytes - bytesOf(withRun(run)))))));
}

/** Makes a text well-formed, as the store requires, and cuts it between two characters so that its JSON has at most `bytesMax` bytes. */
function storable(given: string, bytesMax: number): string {
  const text = given.replace(/\p{Surrogate}/gu, '\uFFFD');
  if (text.length <= bytesMax && bytesOf(text) <= bytesMax) {
    return text;
  }
  let kept = '';
  let bytes = bytesOf('…');
  for (const character of text) {
    bytes += bytesOf(character) - bytesOf('');
    if (bytes > bytesMax) {
      break;
    }
    kept += character;
  }
  return `${kept}…`;
}

function bytesOf(value: unknown): number {
  return new TextEncoder().encode(JSON.stringify(value)).length;
}
