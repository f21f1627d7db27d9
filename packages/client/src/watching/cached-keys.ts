import { RaftdbError } from '../errors.js';
import { FollowingController } from '../following-controller.js';
import { startTimer } from '../pause.js';
import { KeyCopy } from './key-copy.js';
import type { WatchEvent } from './watch.js';

/** A live copy of some keys, which is read without a request. */
export class CachedKeys<Value = unknown> extends KeyCopy<Value> {
  private readonly listeners = new Set<(keys: readonly string[]) => void>();
  private readonly ending: FollowingController;
  private failure: unknown = null;

  private constructor(signal: AbortSignal | undefined) {
    super();
    this.ending = new FollowingController(signal);
  }

  /** Resolves when the copy is complete for the first time. @internal */
  static async open<Value>(
    watch: (signal: AbortSignal) => AsyncIterable<WatchEvent<Value>>,
    { signal, timeoutMs }: { readonly signal: AbortSignal | undefined; readonly timeoutMs: number },
  ): Promise<CachedKeys<Value>> {
    const copy = new CachedKeys<Value>(signal);
    const timer = startTimer(() => {
      const message =
        'Loading the keys timed out. If there are many, increase timeoutMs. Otherwise check the per-client limits of the nodes.';
      copy.ending.abort(new RaftdbError(message, { code: 'UNREACHABLE', status: null }));
    }, timeoutMs);
    try {
      await new Promise<void>((resolve, reject) => {
        // Whoever waits hears of the error; later ones are shown by `error`.
        copy.follow(watch(copy.ending.signal), resolve).catch(reject);
      });
      return copy;
    } finally {
      clearTimeout(timer);
    }
  }

  /** Why the copy does not follow the store any more; null: it does. */
  get error(): unknown {
    return this.failure;
  }

  /** Calls `listener` with the keys that have changed. What it throws is an uncaught error of the program. @returns How to stop that. */
  onChange(listener: (keys: readonly string[]) => void): () => void {
    this.listeners.add(listener);
    return () => {
      this.listeners.delete(listener);
    };
  }

  /** The copy stays as it is from now on. */
  close(): void {
    this.ending.abort();
  }

  private async follow(events: AsyncIterable<WatchEvent<Value>>, onComplete: () => void): Promise<void> {
    try {
      for await (const event of events) {
        const changed = this.take(event);
        onComplete();
        if (changed.length > 0) {
          this.tell(changed);
        }
      }
      throw new RaftdbError('The client was closed.', { code: 'SHUTTING_DOWN', status: null });
    } catch (error) {
      this.failure = error;
      throw error;
    } finally {
      this.ending.unfollow();
    }
  }

  /** An error of a listener must not end the copy. */
  private tell(changed: readonly string[]): void {
    for (const listener of this.listeners) {
      queueMicrotask(() => {
        listener(changed);
      });
    }
  }
}
