import { FlagdCore } from '@openfeature/flagd-core';
import { OpenFeatureEventEmitter, ProviderEvents } from '@openfeature/server-sdk';
import type { EvaluationContext, FlagValue, FlagValueType, Provider, ResolutionDetails } from '@openfeature/server-sdk';
import type { CachedKeys, RaftdbClient } from 'raftdb-client';

type Resolver = <Value extends FlagValue>(
  flag: string,
  defaultValue: Value,
  context: EvaluationContext,
) => Promise<ResolutionDetails<Value>>;

type Flag = { readonly state?: unknown } | null;
type Report = (error: unknown) => void;

/** How many versions of the document a starting replica searches for the last valid definition of a flag. */
const versionsMax = 10;

/** Evaluates the flagd document in one key without a request. A flag's last valid definition outlasts an outage and a mistake. */
export class RaftdbProvider implements Provider {
  readonly metadata = { name: 'raftdb' };
  readonly runsOn = 'server';
  readonly events = new OpenFeatureEventEmitter();
  readonly resolveBooleanEvaluation = this.resolver('boolean');
  readonly resolveStringEvaluation = this.resolver('string');
  readonly resolveNumberEvaluation = this.resolver('number');
  readonly resolveObjectEvaluation = this.resolver('object');
  private readonly flagd = new FlagdCore();
  private flags = new Map<string, unknown>();
  private copy: CachedKeys | undefined;

  /** @param onError - Told of each document or flag that is not used, and of each lost connection. */
  constructor(
    private readonly store: RaftdbClient,
    private readonly key: string,
    private readonly onError: Report,
  ) {}

  /** Rejects if the store cannot be read. Until the key has a valid document, each flag has the default that its caller passes. */
  async initialize(): Promise<void> {
    this.copy = await this.store.cached(this.key, { onError: this.onError });
    const errors: unknown[] = [];
    this.apply(this.copy.get(this.key), (error) => errors.push(error));
    if (errors.length > 0) {
      await this.replayHistory();
    }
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

  /** Gives a starting replica the definitions that the running ones have kept. */
  private async replayHistory(): Promise<void> {
    const versions: unknown[] = [];
    try {
      for await (const change of this.store.history(this.key, { pageSize: versionsMax })) {
        versions.unshift(change.type === 'put' ? change.value : undefined);
        if (versions.length === versionsMax) {
          break;
        }
      }
    } catch (error) {
      this.onError(error);
    }
    versions.forEach((version) => this.apply(version, () => undefined));
  }

  private load(): string[] {
    return this.apply(this.copy?.get(this.key), this.onError);
  }

  /** @returns The names of the flags that have changed. */
  private apply(document: unknown, report: Report): string[] {
    const { flags, ...shared } = (document ?? {}) as { readonly flags?: Readonly<Record<string, Flag>> | null };
    try {
      if (typeof flags !== 'object' || flags === null) {
        throw new Error('The key is missing, or its value has no object "flags".');
      }
      const usable = Object.entries(flags).map(([name, flag]) => [name, this.usable(name, flag, report)] as const);
      const changed = this.flagd.setConfigurations(JSON.stringify({ ...shared, flags: Object.fromEntries(usable) }));
      this.flags = new Map(usable);
      return changed;
    } catch (cause) {
      report(new Error(`${this.key} is not a valid flagd document. The flags stay as they are.`, { cause }));
      return [];
    }
  }

  /** flagd refuses a whole document for one invalid flag, so each is tried alone. @returns The definition to use, if any. */
  private usable(name: string, flag: Flag, report: Report): unknown {
    try {
      // A targeting rule can refer to other parts of the document, and a wrong one affects only its flag anyway.
      new FlagdCore().setConfigurations(JSON.stringify({ flags: { [name]: { ...flag, targeting: {} } } }));
      return flag;
    } catch (cause) {
      const message = `The flag "${name}" in ${this.key} is invalid. Until it is corrected, it can only be disabled.`;
      report(new Error(message, { cause }));
      return flag?.state === 'DISABLED' ? { state: 'DISABLED', variants: {} } : this.flags.get(name);
    }
  }

  private resolver(type: FlagValueType): Resolver {
    return (flag, defaultValue, context) => Promise.resolve(this.flagd.resolve(type, flag, defaultValue, context));
  }
}
