import { RaftdbError } from '../errors.js';
import { Scope } from '../lifetime/scope.js';
import type { Runtime } from '../runtime.js';

interface Turn {
  start: () => void;
}

/** Calls that share the lock of their caller. They run one at a time, in the order of their arrival. */
export class CallQueue {
  /** The first one is running. */
  private readonly calls = new Set<Turn>();

  constructor(private readonly runtime: Runtime) {}

  get isEmpty(): boolean {
    return this.calls.size === 0;
  }

  /**
   * Runs `work` after all earlier calls.
   *
   * @throws RaftdbError `LOCKED` if they take longer than `waitMs`; the reason of `signal` if it ends the wait for them.
   */
  async run<Result>(work: () => Promise<Result> | Result, waitMs = Infinity, signal?: AbortSignal): Promise<Result> {
    const turn = { start: (): void => undefined };
    const isFirst = this.isEmpty;
    this.calls.add(turn);
    try {
      if (!isFirst) {
        await this.waitFor(turn, waitMs, signal);
      }
      return await work();
    } finally {
      this.calls.delete(turn);
      const [first] = this.calls;
      first?.start();
    }
  }

  /** Resolves when the calls that are queued now have ended. */
  drained(): Promise<void> {
    return this.run(() => undefined);
  }

  private async waitFor(turn: Turn, waitMs: number, signal: AbortSignal | undefined): Promise<void> {
    const started = new Promise<void>((resolve) => {
      turn.start = resolve;
    });
    const isStarted =
      waitMs > 0 && (await new Scope(this.runtime, [signal]).run((scope) => scope.settlesWithin(started, waitMs)));
    if (!isStarted) {
      throw new RaftdbError('Another call in this application holds the lock.', { code: 'LOCKED', status: null });
    }
  }
}
