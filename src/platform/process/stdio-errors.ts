/** A standard output stream of the process. */
export type OutputName = 'stdout' | 'stderr';

/**
 * Maximum characters buffered for the reader of each stream: 4 MiB of ASCII. A node never waits for that reader, so it
 * drops further lines and later reports how many. Node itself queues writes to a pipe without a limit.
 */
export const BACKLOG_CHARACTERS_MAX = 4 * 1024 * 1024;

/**
 * Counts lines that could not be written. The reader of a pipe can stall, or exit and restart (journald, `| tee`), and
 * a disk can be temporarily full. Node terminates the process on a write error unless the stream has an error listener.
 */
class LostLines {
  /** Since the process started. */
  total = 0;
  /** Lost to errors, and not reported yet. */
  private count = 0;
  /** Dropped since the reader stalled. */
  private dropped = 0;
  private isReporting = false;

  constructor(private readonly output: OutputName) {}

  /** @returns Whether these are the first lost lines in a row. */
  record(lines = 1): boolean {
    this.total += lines;
    this.count += lines;
    return this.count === lines;
  }

  /**
   * Whether lines may be written now. If not, they count as lost.
   *
   * @param print - Reports the number of lost lines once the stream accepts writes again.
   */
  admit(lines: number, print: (count: number) => void, backlogMax = BACKLOG_CHARACTERS_MAX): boolean {
    const stream = process[this.output];
    if (stream.writableLength < backlogMax) {
      this.report(print);
      return true;
    }
    if (this.dropped === 0) {
      stream.once('drain', () => {
        const { dropped } = this;
        this.dropped = 0;
        print(dropped);
      });
    }
    this.total += lines;
    this.dropped += lines;
    return false;
  }

  /** Calls `print` with the number of lost lines, and retries with each new line until a write succeeds. */
  private report(print: (count: number) => void): void {
    const { count } = this;
    if (count === 0 || this.isReporting) {
      return;
    }
    this.isReporting = true;
    print(count);
    // A failed write emits its error before the next turn of the event loop.
    setImmediate(() => {
      this.isReporting = false;
      // A failed report does not count as a lost line.
      this.count = this.count === count ? 0 : this.count - 1;
    });
  }
}

export const lostLines: Readonly<Record<OutputName, LostLines>> = {
  stdout: new LostLines('stdout'),
  stderr: new LostLines('stderr'),
};

/** Called for the first of several lost lines in a row, with the output that failed and the reason. */
type LossListener = (output: OutputName, error: Error) => void;

let listener: LossListener | null = null;

/** Keeps the process alive when the reader of stdout or stderr exits. Call once, before anything is printed. */
export function outliveReaders(): void {
  for (const output of ['stdout', 'stderr'] as const) {
    process[output].on('error', (error: Error) => {
      if (lostLines[output].record()) {
        listener?.(output, error);
      }
    });
  }
}

/** Makes writes to a terminal queue like those to a pipe. Otherwise Ctrl-S or a stalled SSH session would stop the node. */
export function unblockTerminals(): void {
  for (const stream of [process.stdout, process.stderr].filter(({ isTTY }) => isTTY)) {
    // Node makes terminals blocking with this method, and has no public API to undo that.
    (stream as { readonly _handle?: { setBlocking?(isBlocking: boolean): void } })._handle?.setBlocking?.(false);
  }
}

export function onLostReader(tell: LossListener): void {
  listener = tell;
}
