import { Logger } from '@nestjs/common';
import type { FactoryProvider, OnApplicationShutdown } from '@nestjs/common';
import { RaftdbClient } from '../client.js';
import { messageOf } from '../message-of.js';
import { KeyCopy } from '../watching/key-copy.js';
import { checked } from './config-options.js';
import type { StoredConfigOptions } from './config-options.js';
import { treeBelow } from './config-tree.js';
import { followKeys } from './followed-keys.js';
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
  private readonly logger = new Logger(this.constructor.name);
  private readonly listeners = new Set<(values: Values) => unknown>();
  private readonly copy = new KeyCopy();
  private readonly ending = new AbortController();
  /** What was last taken from the store, in JSON. */
  private taken: string;
  private current: Values;

  constructor(
    client: RaftdbClient,
    private readonly options: StoredConfigOptions<Values>,
    { values, stored }: StartValues<Values>,
  ) {
    this.current = values;
    this.taken = JSON.stringify(stored);
    let isKnown = false;
    void followKeys(client, this.copy, {
      prefix: options.prefix,
      signal: this.ending.signal,
      onEvent: async (changed) => {
        if (!isKnown || changed.length > 0) {
          isKnown = true;
          await this.update();
        }
      },
      onError: (error) => {
        this.logger.error(`${options.prefix} cannot be watched: ${messageOf(error)} Keeping the previous values.`);
      },
    });
  }

  /** A provider of this class, which is ready when the application starts. It uses the client of the RaftdbModule. */
  static provide<Values extends object, Config extends LiveConfig<Values>>(
    this: new (client: RaftdbClient, options: StoredConfigOptions<Values>, start: StartValues<Values>) => Config,
    options: StoredConfigOptions<Values>,
  ): FactoryProvider<Config> {
    return {
      provide: this,
      inject: [RaftdbClient],
      useFactory: async (client: RaftdbClient) => new this(client, options, await valuesAtStart(client, options)),
    };
  }

  /** The present values. Ask for them each time that you need them. */
  get values(): Values {
    return this.current;
  }

  /** Milliseconds since a node last confirmed the values. Infinity: no node has answered since the start. */
  get ageMs(): number {
    return this.copy.ageMs;
  }

  /** Calls `listener` with the new values after each change. @returns How to stop that. */
  onChange(listener: (values: Values) => unknown): () => void {
    this.listeners.add(listener);
    return () => {
      this.listeners.delete(listener);
    };
  }

  /** @internal */
  onApplicationShutdown(): void {
    this.ending.abort();
  }

  private async update(): Promise<void> {
    const { copy, options } = this;
    try {
      const stored = treeBelow(options.prefix, copy.entries());
      const text = JSON.stringify(stored);
      if (text === this.taken) {
        return;
      }
      this.taken = text;
      this.current = await checked(stored, options);
      await keepCopy(options, stored);
    } catch (error) {
      this.logger.error(`${messageOf(error)} Keeping the previous values.`);
      return;
    }
    for (const listener of this.listeners) {
      // A listener may be asynchronous, and its errors are not those of the others.
      Promise.resolve(this.current)
        .then(listener)
        .catch((error: unknown) => {
          this.logger.error(error);
        });
    }
  }
}
