import { oneLine } from './one-line.js';

const lineCharactersMax = 900;
const nameCharactersMax = 64;

/** Minimum interval between two lines of one kind, in milliseconds. */
const intervalMs = 60_000;

/** Age of the logger, in milliseconds, from which `waiting` logs warnings: the operator should check the node. */
const patienceMs = 10_000;

type Level = 'warn' | 'log' | 'debug';

/** The destination: a Nest logger, or any object with the same methods. */
export interface LineLogger {
  log(line: string): void;
  warn(line: string): void;
  debug?(line: string): void;
}

/** Logs recurring events without flooding the log. A line may quote other nodes, so control characters are removed. */
export class ThrottledLogger {
  private readonly sinceMs: number;
  private readonly kinds = new Map<string, { loggedAtMs: number; leftOut: number }>();
  private readonly states = new Map<string, string>();

  /** @param clock - Monotonic, in milliseconds: `performance`. */
  constructor(
    private readonly logger: LineLogger,
    private readonly clock: { now(): number },
  ) {
    this.sinceMs = clock.now();
  }

  /**
   * Writes a line of one kind at most once a minute, with the number of suppressed lines.
   *
   * @param kind - One of a small set, because every kind is remembered.
   */
  sometimes(level: Level, kind: string, line: string): void {
    const nowMs = this.clock.now();
    const last = this.kinds.get(kind);
    if (last !== undefined && nowMs - last.loggedAtMs < intervalMs) {
      last.leftOut += 1;
      return;
    }
    const leftOut = last === undefined || last.leftOut === 0 ? '' : ` (and ${last.leftOut} times since the last line)`;
    this.kinds.set(kind, { loggedAtMs: nowMs, leftOut: 0 });
    this.logger[level]?.(oneLine(line, lineCharactersMax) + leftOut);
  }

  /**
   * Writes a line about a subject when its state has changed.
   *
   * @param about - `subject`: one of a small set, like a kind. `state`: compared with the last one; default: the line
   *   itself.
   */
  onChange(level: Level, line: string, about: { readonly subject: string; readonly state?: string }): void {
    const { subject, state = line } = about;
    if (this.states.get(subject) !== state) {
      this.states.set(subject, state);
      this.logger[level]?.(oneLine(line, lineCharactersMax));
    }
  }

  /** Logs what a subject is waiting for whenever that changes, as a warning once this logger is ten seconds old. */
  waiting(subject: string, line: string): void {
    const level = this.clock.now() - this.sinceMs < patienceMs ? 'log' : 'warn';
    this.onChange(level, line, { subject, state: `${level} ${line}` });
  }

  /** Makes sure that the next line about the subject is written, even if its state is the same. */
  forget(subject: string): void {
    this.states.delete(subject);
  }
}

/** A name from an unknown sender, made safe for a log line: printable ASCII in quotes, of limited length. */
export function printable(name: string): string {
  const cut = name.length > nameCharactersMax ? `${name.slice(0, nameCharactersMax)}...` : name;
  return `"${cut.replace(/[^\x20-\x7e]|["\\]/g, '?')}"`;
}
