import { isDeepStrictEqual } from 'node:util';
import { Logger } from '@nestjs/common';
import type { FactoryProvider } from '@nestjs/common';
import { RaftdbClient } from '../../client.js';
import type { BackgroundLoop, BackgroundStatus } from '../../lifetime/background-loop.js';
import type { Scope } from '../../lifetime/scope.js';
import { asSentence } from '../../message-of.js';
import { WatchCache } from '../../watching/watch-cache.js';
import type { WatchEvent } from '../../watching/watch.js';
import { followKeys, logFailure, namesOf } from '../followed-keys.js';
import { lacks, lifecycleOf } from '../mock-client.js';
import { isDocument, nameOf } from './config-options.js';
import type { LiveConfigOptions, LiveDocumentOptions } from './config-options.js';
import type { ConfigSource, ConfigState, StartValues } from './config-source.js';
import { DocumentSource } from './document-source.js';
import { FolderSource } from './folder-source.js';
import { keepCopy, valuesAtStart } from './stored-config.js';
import { ThrottledTask } from './throttled-task.js';

type LiveOptions<Values> = LiveDocumentOptions<Values> | LiveConfigOptions<Values>;

/** The constructor of a subclass may declare either kind of options. */
type ConstructorOptions<Values> = LiveDocumentOptions<Values> & LiveConfigOptions<Values>;

/**
 * A configuration that changes while the application runs. Extend this class, and provide the subclass:
 *
 * ```ts
 * export class Flags extends LiveConfig<{ newCheckout?: boolean }> {}
 *
 * @Module({ providers: [Flags.provide({ key: 'config/flags' })] })
 * ```
 *
 * A write that breaks the schema is logged and ignored, and so is the deletion of a document. With a `prefix`, writes
 * to other keys still apply.
 */
export class LiveConfig<Values extends object> {
  // Programs extend this class, and names with # cannot collide with those of their members.
  readonly #client: RaftdbClient;
  readonly #options: LiveOptions<Values>;
  readonly #logger = new Logger(this.constructor.name);
  readonly #listeners = new Set<(values: Values) => unknown>();
  readonly #cache: WatchCache;
  readonly #scope: Scope;
  readonly #loop: BackgroundLoop;
  readonly #source: ConfigSource<Values>;
  readonly #task: ThrottledTask;
  #state: ConfigState<Values>;
  /** When the latest event arrived that `values` reflects. */
  #confirmedMs = -Infinity;
  /** When the oldest event arrived whose validation has not begun; null if there is none. */
  #queuedMs: number | null = null;

  constructor(client: RaftdbClient, options: LiveOptions<Values>, start: StartValues<Values>) {
    const name = nameOf(options);
    const lifecycle = lifecycleOf(client);
    const scope = lifecycle.work.child();
    const cache = new WatchCache(lifecycle.runtime);
    const context = { client, cache, signal: scope.signal };
    this.#client = client;
    this.#options = options;
    this.#cache = cache;
    this.#scope = scope;
    this.#source = isDocument(options)
      ? new DocumentSource(context, options, start)
      : new FolderSource(context, options, start);
    this.#state = this.#source.state;
    this.#task = new ThrottledTask(scope, this.#apply.bind(this));
    const logged = start.error;
    const onError = (error: unknown): void => {
      if (error !== logged) {
        this.#log(error);
      }
      options.onError?.(error);
    };
    const onRecovered = (): void => {
      this.#logger.log(`${name} is watched again.`);
    };
    this.#loop = lifecycle.startLoop(scope, { kind: 'configuration', name, isPersistent: true, onError, onRecovered });
    this.#loop.setProblem(this.#state.error, this.#state.withheldKeys);
    if (!lacks(client, 'watch')) {
      const selected = isDocument(options) ? { keys: name } : { prefixes: name };
      void followKeys(client, cache, { selected, scope, loop: this.#loop, onEvent: this.#queue.bind(this) });
    }
  }

  /**
   * Returns a provider of this class, which is loaded when the application starts. It uses the client of
   * `RaftdbModule`, and takes {@link LiveDocumentOptions} or {@link LiveConfigOptions}.
   */
  static provide<Values extends object, Config extends LiveConfig<Values>>(
    this: new (client: RaftdbClient, options: ConstructorOptions<Values>, start: StartValues<Values>) => Config,
    options: LiveOptions<Values>,
  ): FactoryProvider<Config> {
    return {
      provide: this,
      inject: [RaftdbClient],
      useFactory: async (client: RaftdbClient) =>
        new this(client, options as ConstructorOptions<Values>, await valuesAtStart(client, options)),
    };
  }

  /** The current values. Read this property each time that you need them. */
  get values(): Values {
    return this.#state.values;
  }

  /**
   * The time since a node last confirmed that the values are current. It is `Infinity` if no node has responded since
   * startup.
   */
  get ageMs(): number {
    return this.#scope.runtime.nowMs() - this.#confirmedMs;
  }

  /**
   * The state is `retrying` while the watch is interrupted or refused, while the stored values are invalid, and while
   * changes have been waiting for validation for more than a second.
   */
  get status(): BackgroundStatus {
    return this.#loop.status;
  }

  /**
   * Calls `listener` with the new values after a change, and returns a function that unsubscribes. Changes in quick
   * succession may share one call.
   */
  onChange(listener: (values: Values) => unknown): () => void {
    this.#listeners.add(listener);
    return () => {
      this.#listeners.delete(listener);
    };
  }

  /** Called by Nest. @internal */
  onApplicationShutdown(): void {
    this.#scope.end();
  }

  /** Never delays the watch: events that waited in the connection would look new when they are read. */
  #queue(changed: readonly string[], event: WatchEvent): void {
    if (this.#source.add(changed, event)) {
      this.#queuedMs ??= this.#scope.runtime.nowMs();
      this.#loop.backlogSinceMs ??= this.#queuedMs;
      this.#task.request();
    } else if (this.#loop.backlogSinceMs === null) {
      this.#confirmedMs = this.#scope.runtime.nowMs();
    }
  }

  async #apply(): Promise<void> {
    const before = this.#source.state;
    const confirmedMs = this.#scope.runtime.nowMs() - this.#cache.ageMs;
    this.#queuedMs = null;
    await this.#source.apply();
    if (this.#scope.isEnded) {
      return;
    }
    this.#state = this.#source.state;
    this.#confirmedMs = confirmedMs;
    this.#loop.backlogSinceMs = this.#queuedMs;
    const { taken, error, withheldKeys } = this.#state;
    if (error !== before.error || !isDeepStrictEqual(withheldKeys, before.withheldKeys)) {
      this.#loop.setProblem(error, withheldKeys);
    }
    if (taken !== before.taken || (before.error !== null && error === null)) {
      await keepCopy(this.#client, this.#options, taken);
      this.#tell();
    }
  }

  #tell(): void {
    for (const listener of this.#listeners) {
      // A listener may be asynchronous, and its errors are not those of the others.
      Promise.resolve(this.#state.values)
        .then((values) => (this.#scope.isEnded ? undefined : listener(values)))
        .catch((error: unknown) => {
          this.#logger.error(error);
        });
    }
  }

  #log(error: unknown): void {
    logFailure(this.#logger, this.#loop, error, (reason) =>
      error === this.#state.error
        ? `${asSentence(reason)} Keeping the previous values of ${namesOf(this.#state.withheldKeys)}.`
        : `${nameOf(this.#options)} cannot be watched: ${asSentence(reason)} Keeping the previous values.`,
    );
  }
}
