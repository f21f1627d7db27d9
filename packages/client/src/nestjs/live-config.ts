import { isDeepStrictEqual } from 'node:util';
import { Logger } from '@nestjs/common';
import type { FactoryProvider, OnApplicationShutdown } from '@nestjs/common';
import { RaftdbClient } from '../client.js';
import type { BackgroundLoop, BackgroundStatus } from '../lifetime/background-loop.js';
import type { Scope } from '../lifetime/scope.js';
import { KeyCopy } from '../watching/key-copy.js';
import { checked } from './config-options.js';
import type { LiveConfigOptions } from './config-options.js';
import { treeBelow } from './config-tree.js';
import { followKeys, logFailure } from './followed-keys.js';
import { lifecycleOf } from './mock-client.js';
import { keepCopy, valuesAtStart } from './stored-config.js';
import type { StartValues } from './stored-config.js';

/**
 * Values that change while the application runs. Make a class of your own, and provide it:
 *
 * ```ts
 * export class Flags extends LiveConfig<{ newCheckout?: boolean }> {}
 *
 * @Module({ providers: [Flags.provide({ prefix: 'flags/' })] })
 * ```
 *
 * Values that do not fit the schema are logged, and the former ones stay.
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
  /** The tree that was last taken from the store, whether it was valid or not. */
  #taken: unknown;
  #invalid: unknown = null;
  #current: Values;

  constructor(client: RaftdbClient, options: LiveConfigOptions<Values>, { values, stored }: StartValues<Values>) {
    const { prefix } = options;
    const lifecycle = lifecycleOf(client);
    this.#client = client;
    this.#options = options;
    this.#current = values;
    this.#taken = stored;
    this.#copy = new KeyCopy(lifecycle.runtime);
    this.#scope = lifecycle.work.child();
    const onError = this.#report.bind(this);
    this.#loop = lifecycle.startLoop(this.#scope, { kind: 'configuration', name: prefix, isPersistent: true, onError });
    let isKnown = false;
    const onEvent = async (changed: readonly string[]): Promise<void> => {
      if (!isKnown || changed.length > 0) {
        isKnown = true;
        await this.#update();
      }
    };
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

  /** `retrying` while the watch is interrupted or refused, and while the stored values are invalid. */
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

  async #update(): Promise<void> {
    const options = this.#options;
    const entries = [...this.#copy.entries()];
    const before = this.#taken;
    try {
      this.#taken = null;
      this.#taken = treeBelow(options.prefix, entries);
      if (isDeepStrictEqual(this.#taken, before)) {
        return;
      }
      // A schema may change the tree that it is given.
      this.#current = await checked(treeBelow(options.prefix, entries), options);
      this.#invalid = null;
    } catch (error) {
      this.#invalid = error;
    }
    this.#loop.setProblem(this.#invalid);
    if (this.#invalid === null) {
      await keepCopy(this.#client, options, entries);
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
    const subject = error === this.#invalid ? '' : `${prefix} cannot be watched: `;
    logFailure(this.#logger, this.#loop, error, (reason) => `${subject}${reason} Keeping the previous values.`);
    onError?.(error);
  }
}
