import { FlagdCore } from '@openfeature/flagd-core';
import { OpenFeatureEventEmitter, ProviderEvents } from '@openfeature/server-sdk';
import type { EvaluationContext, FlagValue, FlagValueType, Provider, ResolutionDetails } from '@openfeature/server-sdk';
import type { CachedKeys, RaftdbClient } from 'raftdb-client';

type Resolver = <Value extends FlagValue>(
  flag: string,
  defaultValue: Value,
  context: EvaluationContext,
) => Promise<ResolutionDetails<Value>>;

/** Evaluates the flagd document in one key without a request. The last valid document outlasts an outage, a deletion and a mistake. */
export class RaftdbProvider implements Provider {
  readonly metadata = { name: 'raftdb' };
  readonly runsOn = 'server';
  readonly events = new OpenFeatureEventEmitter();
  readonly resolveBooleanEvaluation = this.resolver('boolean');
  readonly resolveStringEvaluation = this.resolver('string');
  readonly resolveNumberEvaluation = this.resolver('number');
  readonly resolveObjectEvaluation = this.resolver('object');
  private readonly flagd = new FlagdCore();
  private copy: CachedKeys | undefined;

  /** @param onError - Told of each document that is not used, and of each lost connection. */
  constructor(
    private readonly store: RaftdbClient,
    private readonly key: string,
    private readonly onError: (error: unknown) => void,
  ) {}

  /** Rejects if the store cannot be read. Until the key has a valid document, each flag has the default that its caller passes. */
  async initialize(): Promise<void> {
    this.copy = await this.store.cached(this.key, { onError: this.onError });
    this.load();
    this.copy.onChange((keys) => {
      const flagsChanged = keys.includes(this.key) ? this.load() : [];
      if (flagsChanged.length > 0) {
        this.events.emit(ProviderEvents.ConfigurationChanged, { flagsChanged });
      }
    });
  }

  onClose(): Promise<void> {
    this.copy?.close();
    return Promise.resolve();
  }

  /** @returns The names of the flags that have changed. */
  private load(): string[] {
    const document = this.copy?.get(this.key) as { readonly flags?: unknown } | null | undefined;
    try {
      // flagd would take any other value for a document without flags.
      if (typeof document?.flags !== 'object' || document.flags === null) {
        throw new Error('The key is missing, or its value has no object "flags".');
      }
      return this.flagd.setConfigurations(JSON.stringify(document));
    } catch (cause) {
      this.onError(new Error(`${this.key} is not a valid flagd document. The flags stay as they are.`, { cause }));
      return [];
    }
  }

  private resolver(type: FlagValueType): Resolver {
    return (flag, defaultValue, context) => Promise.resolve(this.flagd.resolve(type, flag, defaultValue, context));
  }
}
