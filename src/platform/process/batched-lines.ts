import { BACKLOG_CHARACTERS_MAX, lostLines } from './stdio-errors.js';
import { createLogger, missingLinesText } from './node-logger.js';

/** A batch is written when it has this size, or this age. `kill -9` can therefore lose the lines of the last 10 ms. */
const BATCH_CHARACTERS_MAX = 32 * 1024;
const BATCH_AGE_MS_MAX = 10;

/** Request lines are dropped first, from a backlog of 3 MiB, which leaves room for the node's other lines. */
const OWN_BACKLOG_CHARACTERS_MAX = 0.75 * BACKLOG_CHARACTERS_MAX;

/** Writes frequent lines of ASCII to the standard output, many with one system call. */
export class BatchedLines {
  private text = '';
  private count = 0;
  private timer: NodeJS.Timeout | undefined;
  /** Resolves when the reader has taken the last batch, or is gone. */
  private written = Promise.resolve();
  private readonly reportMissing: (count: number) => void;

  /** @param isEmbedded - The node runs inside another program, and writes to the console of that. */
  constructor(
    settings: Parameters<typeof createLogger>[0],
    private readonly isEmbedded: boolean,
  ) {
    const logger = createLogger({ ...settings, logLevel: 'warn' }, { isEmbedded });
    this.reportMissing = (count): void => {
      logger.warn(missingLinesText(count), 'Node');
    };
    if (!isEmbedded) {
      process.on('exit', this.flush);
    }
  }

  write(line: string): void {
    this.text += `${line}\n`;
    this.count += 1;
    if (this.text.length >= BATCH_CHARACTERS_MAX) {
      this.flush();
    } else {
      this.timer ??= setTimeout(this.flush, BATCH_AGE_MS_MAX);
    }
  }

  close(): Promise<void> {
    process.off('exit', this.flush);
    this.flush();
    return this.written;
  }

  private readonly flush = (): void => {
    const { text, count } = this;
    clearTimeout(this.timer);
    [this.text, this.count, this.timer] = ['', 0, undefined];
    if (count === 0 || !lostLines.stdout.admit(count, this.reportMissing, OWN_BACKLOG_CHARACTERS_MAX)) {
      return;
    }
    if (this.isEmbedded) {
      console.log(text.trimEnd());
      return;
    }
    // Not from Node's pool, where a small batch that waits would keep a whole slab.
    const bytes = Buffer.allocUnsafeSlow(text.length);
    bytes.write(text, 'latin1');
    this.written = new Promise((resolve) => {
      process.stdout.write(bytes, (error) => {
        if (error instanceof Error) {
          // After the stream's error event, which counts one line and warns if that is the first.
          setImmediate(() => lostLines.stdout.record(count - 1));
        }
        resolve();
      });
    });
  };
}
