/** An operation counts as hung after this many seconds. They are counted one by one, so that a pause of the process counts as one. */
const hungSeconds = 5;

/** With it, a caller keeps waiting for a hung file. It is called at most once. */
export type HangListener = (error: HungFileError) => void;

export class HungFileError extends Error {
  readonly code = 'FILE_HUNG';

  constructor(path: string) {
    super(`${path} has not responded for ${hungSeconds} seconds; check its volume`);
  }
}

interface Caller {
  readonly start: () => void;
  readonly recordHang: HangListener;
}

/**
 * Runs file operations one at a time. Nothing can cancel one on a hung volume, and it occupies one of the four threads that Node.js
 * also needs for DNS lookups and signatures. So each queue can lose one thread at most.
 */
export class FileQueue {
  private static readonly busy = new Set<FileQueue>();

  private readonly waiting = new Set<Caller>();
  private running: { readonly path: string; seconds: number } | null = null;

  /** The paths on which an operation of any queue has been running for a second or longer. */
  static get blockedPaths(): string[] {
    return [...FileQueue.busy].flatMap(({ running }) =>
      running !== null && running.seconds > 0 ? [running.path] : [],
    );
  }

  /** Resolves once each queue has finished its present operations, or is hung. */
  static async drainAll(): Promise<void> {
    await Promise.all([...FileQueue.busy].map((queue) => queue.drain()));
  }

  /** Waits for the present operations. @returns False if one is hung. */
  drain(): Promise<boolean> {
    return this.run('', () => Promise.resolve(true)).catch(() => false);
  }

  /**
   * @param operation - Must make its system calls one after another.
   * @param onHang - Whoever passes it must limit its own pending calls.
   * @throws HungFileError if this operation or an earlier one hangs, unless there is `onHang`. It is not started afterwards.
   */
  run<T>(path: string, operation: () => Promise<T>, onHang?: HangListener): Promise<T> {
    return new Promise((resolve, reject) => {
      let isNotified = false;
      const caller: Caller = {
        start: () => {
          this.execute(path, operation, caller).then(resolve, reject);
        },
        recordHang: (error) => {
          if (onHang === undefined) {
            this.waiting.delete(caller);
            reject(error);
          } else if (!isNotified) {
            isNotified = true;
            onHang(error);
          }
        },
      };
      this.waiting.add(caller);
      if (this.running === null) {
        caller.start();
      } else if (this.running.seconds >= hungSeconds) {
        caller.recordHang(new HungFileError(this.running.path));
      }
    });
  }

  private async execute<T>(path: string, operation: () => Promise<T>, caller: Caller): Promise<T> {
    const running = { path, seconds: 0 };
    this.running = running;
    FileQueue.busy.add(this);
    const timer = setInterval(() => {
      running.seconds += 1;
      if (running.seconds === hungSeconds) {
        for (const { recordHang } of this.waiting) {
          recordHang(new HungFileError(path));
        }
      }
    }, 1000);
    try {
      return await operation();
    } finally {
      clearInterval(timer);
      FileQueue.busy.delete(this);
      this.running = null;
      this.waiting.delete(caller);
      const [next] = this.waiting;
      next?.start();
    }
  }
}
