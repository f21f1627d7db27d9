import { Logger } from '@nestjs/common';
import type { FactoryProvider, OnApplicationShutdown } from '@nestjs/common';
import { RaftdbClient } from '../client.js';
import type { BackgroundLoop, BackgroundStatus } from '../lifetime/background-loop.js';
import type { Scope } from '../lifetime/scope.js';
import { KeyCopy } from '../watching/key-copy.js';
import type { WatchEvent } from '../watching/watch.js';
import type { LiveConfigOptions } from './config-options.js';
import { entriesBelow } from '../values/key-tree.js';
import { followKeys, logFailure, namesOf } from './followed-keys.js';
import { lifecycleOf } from './mock-client.js';
import { keepCopy, valuesAtStart } from './stored-config.js';
import type { StartValues } from './stored-config.js';
import { ValidKeys, writesOf } from './valid-keys.js';

/**
 * Values that change while the application runs. Make a class of your own, and provide it:
 *
 * ```ts
 * export class Flags extends LiveConfig<{ newCheckout?: boolean }> {}
 *
 * @Module({ providers: [Flags.provide({ prefix: 'flags/' })] })
 * ```
 *
 * A write that does not fit the schema is logged and withheld. Its keys keep their former values, and other writes still arrive.
 */
export class LiveConfig<Values extends object> implements OnApplicationShutdown {
  // Programs extend this class, and names with # cannot collide with those of their members.
  readonly #client: RaftdbClient;
  readonly #options: LiveConfigOptions<Values>;
  readonly #logger = new Logger(this.constructor.name);
  readonly #listeners = new Set<(values: Values) => unknown>();
  readonly #copy: KeyCopy;
  readonly #scope: Scope;
  readonly #loop: BackgroundLoop;
  /** The tree with which the application has started. */
  readonly #initial: unknown;
  #current: Values;
  /** Null until the watch has delivered the stored keys. */
  #keys: ValidKeys<Values> | null = null;

  constructor(client: RaftdbClient, options: LiveConfigOptions<Values>, { values, stored }: StartValues<Values>) {
    const { prefix } = options;
    const lifecycle = lifecycleOf(client);
    this.#client = client;
    this.#options = options;
    this.#current = values;
    this.#initial = stored;
    this.#copy = new KeyCopy(lifecycle.runtime);
    this.#scope = lifecycle.work.child();
    const onError = this.#report.bind(this);
    this.#loop = lifecycle.startLoop(this.#scope, { kind: 'configuration', name: prefix, isPersistent: true, onError });
    const onEvent = this.#update.bind(this);
    void followKeys(client, this.#copy, { prefix, scope: this.#scope, loop: this.#loop, onEvent });
  }

  /** A provider of this class, which is ready when the application starts. It uses the client of the RaftdbModule. */
  static provide<Values extends object, Config extends LiveConfig<Values>>(
    this: new (client: RaftdbClient, options: LiveConfigOptions<Values>, start: StartValues<Values>) => Config,
    options: LiveConfigOptions<Values>,
  ): FactoryProvider<Config> {
    return {
      provide: this,
      inject: [RaftdbClient],
      useFactory: async (client: RaftdbClient) => new this(client, options, await valuesAtStart(client, options)),
    };
  }

  /** The present values. Ask for them each time that you need them. */
  get values(): Values {
    return this.#current;
  }

  /** Milliseconds since a node last confirmed the values. Infinity: no node has answered since the start. */
  get ageMs(): number {
    return this.#copy.ageMs;
  }

  /** `retrying` while the watch is interrupted or refused, and while it has `withheldKeys`. */
  get status(): BackgroundStatus {
    return this.#loop.status;
  }

  /** Calls `listener` with the new values after each change. @returns How to stop that. */
  onChange(listener: (values: Values) => unknown): () => void {
    this.#listeners.add(listener);
    return () => {
      this.#listeners.delete(listener);
    };
  }

  /** @internal */
  onApplicationShutdown(): void {
    this.#scope.end();
  }

  async #update(changed: readonly string[], event: WatchEvent): Promise<void> {
    const options = this.#options;
    const copy = this.#copy;
    if (this.#keys !== null && changed.length === 0) {
      return;
    }
    const isFirst = this.#keys === null;
    const keys = (this.#keys ??= new ValidKeys(
      options,
      entriesBelow(options.prefix, this.#initial, copy.keys()),
      this.#current,
    ));
    const { taken, error } = keys;
    const writes =
      event.type === 'change'
        ? [changed]
        : writesOf([...changed, ...(isFirst ? taken.keys() : [])], (key) => copy.getItem(key)?.modRevision);
    await keys.update(new Map(copy.entries()), writes);
    this.#current = keys.values;
    this.#loop.setProblem(keys.error, keys.withheldKeys);
    if (keys.taken !== taken || (error !== null && keys.error === null)) {
      await keepCopy(this.#client, options, [...keys.taken]);
      this.#tell();
    }
  }

  #tell(): void {
    for (const listener of this.#listeners) {
      // A listener may be asynchronous, and its errors are not those of the others.
      Promise.resolve(this.#current)
        .then((values) => (this.#scope.isEnded ? undefined : listener(values)))
        .catch((error: unknown) => {
          this.#logger.error(error);
        });
    }
  }

  #report(error: unknown): void {
    const { prefix, onError } = this.#options;
    const withheld = this.#keys !== null && error === this.#keys.error ? this.#keys.withheldKeys : null;
    logFailure(this.#logger, this.#loop, error, (reason) =>
      withheld === null
        ? `${prefix} cannot be watched: ${reason} Keeping the previous values.`
        : `${reason} Keeping the previous values of ${namesOf(withheld)}.`,
    );
    onError?.(error);
  }
}
