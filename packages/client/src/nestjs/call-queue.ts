import { RaftdbError } from '../errors.js';
import { startTimer } from '../pause.js';

/** Calls that share the lock of their caller. They run one at a time, in the order of their arrival. */
export class CallQueue {
  /** Starts each call. The first one is running. */
  private readonly calls = new Set<() => void>();

  get isEmpty(): boolean {
    return this.calls.size === 0;
  }

  /** Runs `work` after all earlier calls. @throws RaftdbError `LOCKED` if they take longer than `waitMs`. */
  async run<Result>(work: () => Promise<Result> | Result, waitMs = Infinity): Promise<Result> {
    let start = (): void => undefined;
    let timer: ReturnType<typeof setTimeout> | undefined;
    try {
      if (this.isEmpty) {
        this.calls.add(start);
      } else if (waitMs === 0) {
        throw lockedError();
      } else {
        await new Promise<void>((resolve, reject) => {
          start = resolve;
          this.calls.add(start);
          if (waitMs !== Infinity) {
            timer = startTimer(() => {
              reject(lockedError());
            }, waitMs);
          }
        });
      }
      return await work();
    } finally {
      clearTimeout(timer);
      this.calls.delete(start);
      const [first] = this.calls;
      first?.();
    }
  }

  /** Resolves when the calls that are queued now have ended. */
  drained(): Promise<void> {
    return this.run(() => undefined);
  }
}

function lockedError(): RaftdbError {
  return new RaftdbError('Another call in this application holds the lock.', { code: 'LOCKED', status: null });
}
