import { Cron } from 'croner';
import { asSentence, messageOf } from '../message-of.js';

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
    // Croner would take a text with a colon for a single date.
    if (cron.includes(':') || ![5, 6].includes(cron.trim().split(/\s+/).length)) {
      throw new Error("It takes five fields, or six with the seconds first: '0 2 * * *' is every day at 2:00");
    }
    // By default, `30 2,14 * * *` would lose its first run on the day that skips 2:30.
    return new Cron(cron, { timezone, fixedTimeRule: 'no-wildcard' });
  } catch (cause) {
    const reason = asSentence(messageOf(cause).replace(/^CronPattern: /, ''));
    throw new TypeError(`The cron expression ${JSON.stringify(cron)} is invalid. ${reason}`, { cause });
  }
}
