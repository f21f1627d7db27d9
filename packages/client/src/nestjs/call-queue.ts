import { RaftdbError } from '../errors.js';
import { FollowingController } from '../following-controller.js';
import { startTimer } from '../pause.js';

/** Calls that share the lock of their caller. They run one at a time, in the order of their arrival. */
export class CallQueue {
  /** Starts each call. The first one is running. */
  private readonly calls = new Set<() => void>();

  get isEmpty(): boolean {
    return this.calls.size === 0;
  }

  /**
   * Runs `work` after all earlier calls.
   *
   * @throws RaftdbError `LOCKED` if they take longer than `waitMs`; the reason of `signal` if it ends the wait for them.
   */
  async run<Result>(work: () => Promise<Result> | Result, waitMs = Infinity, signal?: AbortSignal): Promise<Result> {
    let start = (): void => undefined;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const waiting = new FollowingController(signal);
    try {
      if (this.isEmpty) {
        this.calls.add(start);
      } else if (waitMs === 0) {
        throw lockedError();
      } else {
        signal?.throwIfAborted();
        await new Promise<void>((resolve, reject) => {
          start = resolve;
          this.calls.add(start);
          waiting.signal.addEventListener('abort', () => {
            reject(waiting.signal.reason as Error);
          });
          if (waitMs !== Infinity) {
            timer = startTimer(() => {
              reject(lockedError());
            }, waitMs);
          }
        });
      }
      return await work();
    } finally {
      waiting.unfollow();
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
