/** An output of the process that somebody else reads. */
export type OutputName = 'stdout' | 'stderr';

/** What may wait in memory for the reader of an output. Node itself queues writes to a pipe without a limit. */
export const BACKLOG_CHARACTERS_MAX = 4 * 1024 * 1024;

/**
 * Counts lines that could not be written. The reader of a pipe can stall, or end and come back (journald, `| tee`), and a disk can be full
 * for a while. Node ends a process on such an error unless somebody listens for it.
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
   * @param print - Says how many lines are missing, once the reader is back.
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

  /** Lets `print` say how many lines are missing, again with each new line until one could be written. */
  private report(print: (count: number) => void): void {
    const { count } = this;
    if (count === 0 || this.isReporting) {
      return;
    }
    this.isReporting = true;
    print(count);
    // If the output fails, it says so before the next turn of the event loop.
    setImmediate(() => {
      this.isReporting = false;
      // Nobody misses the report itself.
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

/** Lets this process survive readers that end. To be called once, before it prints anything. */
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
    // Node has no public way to undo its own call of this.
    (stream as { readonly _handle?: { setBlocking?(isBlocking: boolean): void } })._handle?.setBlocking?.(false);
  }
}

export function onLostReader(tell: LossListener): void {
  listener = tell;
}
