import { Cron, CronPattern } from 'croner';
import { asSentence, messageOf } from '../message-of.js';

/** Those of crontab and of Nest's `@Cron`. */
const presets: Readonly<Partial<Record<string, string>>> = {
  '@yearly': '0 0 1 1 *',
  '@annually': '0 0 1 1 *',
  '@monthly': '0 0 1 * *',
  '@weekly': '0 0 * * SUN',
  '@weekdays': '0 0 * * MON-FRI',
  '@weekends': '0 0 * * SAT,SUN',
  '@daily': '0 0 * * *',
  '@midnight': '0 0 * * *',
  '@hourly': '0 * * * *',
  '@minutely': '* * * * *',
  '@secondly': '* * * * * *',
};

/** The highest value of each field, from the seconds to the day of the week. */
const fieldMaxima = [59, 59, 23, 31, 12, 7];

/** The times at which a job is due, in milliseconds of the wall clock. */
export class Calendar {
  private readonly pattern: Cron;

  /** @throws TypeError that names the cause if the expression or the time zone is invalid, or nothing is due after `nowMs`. */
  constructor(
    readonly cron: string,
    readonly timeZone: string,
    nowMs: number,
  ) {
    requireTimeZone(timeZone);
    this.pattern = parsePattern(cron, timeZone);
    this.next(nowMs);
  }

  /** The first occurrence after a time. */
  next(afterMs: number): number {
    const date = this.pattern.nextRun(new Date(afterMs));
    if (date === null) {
      throw new TypeError(`The cron expression ${JSON.stringify(this.cron)} never occurs. Check its day and month.`);
    }
    return date.getTime();
  }

  /** The last occurrence up to `untilMs`, or `fromMs` if none is later. A long outage can miss millions, so this bisects. */
  latest({ fromMs, untilMs }: { readonly fromMs: number; readonly untilMs: number }): number {
    if (this.next(fromMs) > untilMs) {
      return fromMs;
    }
    let [beforeMs, notBeforeMs] = [fromMs, untilMs];
    while (notBeforeMs - beforeMs > 1) {
      const middleMs = Math.floor((beforeMs + notBeforeMs) / 2);
      if (this.next(middleMs) > untilMs) {
        notBeforeMs = middleMs;
      } else {
        beforeMs = middleMs;
      }
    }
    return notBeforeMs;
  }
}

/** Croner would take an empty name for the machine's time zone, on which replicas need not agree. */
function requireTimeZone(timeZone: string): void {
  try {
    Intl.DateTimeFormat('en', { timeZone });
  } catch {
    throw new TypeError(
      `The time zone ${JSON.stringify(timeZone)} is unknown. Use an IANA name, such as UTC or Europe/Berlin.`,
    );
  }
}

function parsePattern(cron: string, timezone: string): Cron {
  try {
    // By default, `30 2,14 * * *` would lose its first run on the day that skips 2:30.
    return new Cron(withStarredDays(fieldsOf(cron)).join(' '), { timezone, fixedTimeRule: 'no-wildcard' });
  } catch (cause) {
    const reason = asSentence(messageOf(cause).replace(/^CronPattern: /, ''));
    throw new TypeError(`The cron expression ${JSON.stringify(cron)} is invalid. ${reason}`, { cause });
  }
}

/** Six fields, in which a step such as `0/5` has the end that Croner requires. */
function fieldsOf(cron: string): string[] {
  const text = cron.trim();
  const fields = (text.startsWith('@') ? (presets[text.toLowerCase()] ?? text) : text).split(/\s+/);
  // Croner would take a text with a colon for a single date.
  if (text.includes(':') || ![5, 6].includes(fields.length)) {
    throw new Error(
      "It takes five fields, or six with the seconds first: '0 2 * * *' is every day at 2:00. Presets such as @daily work too",
    );
  }
  return (fields.length === 5 ? ['0', ...fields] : fields).map((field, place) =>
    field.replace(/(?<=^\+?|,)(\w+)\//g, `$1-${fieldMaxima[place]}/`),
  );
}

/** Unless a day field is `*`, either of the two may match. Croner takes only that spelling for all days, so `1-31` would make a job daily. */
function withStarredDays(fields: readonly string[]): string[] {
  const [given, daily] = [new CronPattern(fields.join(' ')), new CronPattern('0 0 * * *')];
  const coversAll = (unit: 'day' | 'dayOfWeek'): boolean =>
    daily[unit].every((all, place) => given[unit][place] === all);
  return fields.map((field, place) =>
    (place === 3 && coversAll('day')) || (place === 5 && coversAll('dayOfWeek')) ? '*' : field,
  );
}
