import { oneLine } from './one-line.js';

const lineCharactersMax = 900;
const nameCharactersMax = 64;

/** Least time between two lines of one kind, in milliseconds. */
const intervalMs = 60_000;

/** After this time without progress the operator should look at the node, in milliseconds. */
const patienceMs = 10_000;

type Level = 'warn' | 'log' | 'debug';

/** Receives the lines: a logger of Nest or anything with the same methods. */
export interface LineLogger {
  log(line: string): void;
  warn(line: string): void;
  debug?(line: string): void;
}

/** Logs events that repeat, without filling the log. A line may quote other nodes, so its control characters are removed. */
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
   * Writes a line of one kind at most once a minute, and says how many were left out.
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

  /** Writes what a subject waits for when that changes: as a warning once this log is ten seconds old. */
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
