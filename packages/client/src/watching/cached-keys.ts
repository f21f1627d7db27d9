import { RaftdbError } from '../errors.js';
import type { BackgroundLoop, BackgroundStatus, ErrorOptions } from '../lifetime/background-loop.js';
import { callBack } from '../lifetime/call-back.js';
import type { Scope } from '../lifetime/scope.js';
import { messageOf } from '../message-of.js';
import type { CallOptions } from '../requests/call.js';
import type { Cancel } from '../runtime.js';
import type { WatchClient } from './connection.js';
import { WatchCache } from './watch-cache.js';
import { watchEvents } from './watch.js';
import type { WatchEvent } from './watch.js';

export interface CacheOptions extends CallOptions, ErrorOptions {}

/** Changes the events of a copy before it takes them. */
export interface EventFilter<Value> {
  filter(event: WatchEvent<Value>): WatchEvent<Value>;
}

export interface FilterContext<Value> {
  readonly cache: WatchCache<Value>;
  readonly scope: Scope;
  readonly loop: BackgroundLoop;
  /** Gives the copy an event that was held back. */
  readonly apply: (event: WatchEvent<Value>) => void;
}

/** A cache of the keys under a prefix, which is read without a request. */
export class CachedKeys<Value = unknown> extends WatchCache<Value> {
  private readonly listeners = new Set<(keys: readonly string[]) => void>();
  private events: EventFilter<Value> | undefined;

  private constructor(
    private readonly scope: Scope,
    private readonly loop: BackgroundLoop,
  ) {
    super(scope.runtime);
  }

  /** Resolves when the copy is complete for the first time, or with `mayStartEmpty` at the timeout. @internal */
  static async open<Value>(
    client: WatchClient,
    prefix: string,
    {
      signal,
      onError,
      timeoutMs,
      mayStartEmpty,
    }: CacheOptions & { readonly timeoutMs: number; readonly mayStartEmpty?: boolean },
  ): Promise<CachedKeys<Value>> {
    const { lifecycle } = client.requester;
    const scope = lifecycle.work.child(signal);
    const cache = new CachedKeys<Value>(scope, lifecycle.startLoop(scope, { kind: 'copy', name: prefix, onError }));
    let cancelTimeout: Cancel | undefined;
    try {
      await new Promise<void>((resolve, reject) => {
        cancelTimeout = scope.setTimer(() => {
          if (mayStartEmpty === true) {
            resolve();
          } else {
            scope.end(timeoutError(cache.status.error));
          }
        }, timeoutMs);
        // Whoever waits hears of the error; later ones are shown by `error` and `status`.
        cache.follow(client, prefix, resolve).catch(reject);
      });
      if (lifecycle.hasChangingToken) {
        cache.loop.persist();
      }
      return cache;
    } catch (error) {
      scope.end(error);
      throw error;
    } finally {
      cancelTimeout?.();
    }
  }

  /** The error that has ended the updates permanently. It is null while the cache is up to date or reconnecting. */
  get error(): unknown {
    const { state, error } = this.status;
    if (state === 'failed') {
      return error;
    }
    return state === 'closed' ? this.scope.reason : null;
  }

  /** Whether the cache is up to date. */
  get status(): BackgroundStatus {
    return this.loop.status;
  }

  /**
   * Calls `listener` with the keys that have changed, and returns a function that unsubscribes. If the listener throws,
   * that is an uncaught exception.
   */
  onChange(listener: (keys: readonly string[]) => void): () => void {
    this.listeners.add(listener);
    return () => {
      this.listeners.delete(listener);
    };
  }

  /** Stops updating the cache. */
  close(): void {
    this.scope.end();
  }

  /** From now on the copy retries every refusal, and takes its events through a filter. @internal */
  persistWith(filterOf: (context: FilterContext<Value>) => EventFilter<Value>): void {
    const { scope, loop } = this;
    loop.persist();
    this.events = filterOf({ cache: this, scope, loop, apply: this.apply.bind(this) });
  }

  private async follow(client: WatchClient, prefix: string, onComplete: () => void): Promise<void> {
    const { scope, loop } = this;
    const options = { prefixes: prefix, initial: true, onOtherCluster: this.forgetRevisions };
    for await (const event of watchEvents<Value>({ ...client, scope, loop }, options)) {
      scope.throwIfAborted();
      this.apply(this.events?.filter(event) ?? event);
      onComplete();
    }
  }

  private apply(event: WatchEvent<Value>): void {
    const changed = this.take(event);
    if (changed.length === 0) {
      return;
    }
    for (const listener of this.listeners) {
      callBack(() => {
        if (!this.scope.isEnded && this.listeners.has(listener)) {
          listener(changed);
        }
      });
    }
  }
}

function timeoutError(cause: unknown): RaftdbError {
  const hint =
    cause === null
      ? 'If there are many, increase timeoutMs. Otherwise check the per-client limits of the nodes.'
      : `The last attempt failed: ${messageOf(cause)}`;
  return new RaftdbError(`Loading the keys timed out. ${hint}`, {
    code: 'UNREACHABLE',
    status: null,
    cause: cause ?? undefined,
  });
}
