import { isDeepStrictEqual } from 'node:util';
import type { RaftdbClient } from '../../client.js';
import { messageOf } from '../../message-of.js';
import type { WatchCache } from '../../watching/watch-cache.js';
import type { WatchEvent } from '../../watching/watch.js';
import type { StoredDocumentOptions } from './config-options.js';
import type { ConfigSource, ConfigState, StartValues } from './config-source.js';
import { newestValid, storedVersions, versionsMax } from './document-versions.js';
import type { Choice, Version } from './document-versions.js';

interface Context {
  readonly client: RaftdbClient;
  readonly cache: WatchCache;
  readonly signal: AbortSignal;
}

/** Follows the newest valid version of a document, and withholds its deletion. */
export class DocumentSource<Values> implements ConfigSource<Values> {
  state: ConfigState<Values>;
  /** Newest first. */
  private queued: readonly Version[] = [];
  /** Whether the queue may lack versions, as at the start of the watch. */
  private hasGap = false;

  constructor(
    private readonly context: Context,
    private readonly options: StoredDocumentOptions<Values>,
    { values, stored, error = null }: StartValues<Values>,
  ) {
    this.state = { values, taken: new Map([[options.key, stored]]), ...this.problemOf(error) };
  }

  add(changed: readonly string[], { type, revision }: WatchEvent): boolean {
    this.hasGap ||= type === 'present';
    if (changed.length === 0 && !this.hasGap) {
      return false;
    }
    const value = this.context.cache.get(this.options.key);
    this.queued = [{ revision, value }, ...this.queued.slice(0, versionsMax - 1)];
    return true;
  }

  async apply(): Promise<void> {
    const { queued, hasGap, options, state } = this;
    this.queued = [];
    this.hasGap = false;
    const choice = await newestValid(queued, options);
    const { valid, error } = hasGap && choice.error !== null ? await this.withHistory(choice, queued[0]) : choice;
    const isNew = valid !== null && !isDeepStrictEqual(valid.value, state.taken.get(options.key));
    const isKnown = hasGap && state.error !== null && messageOf(error) === messageOf(state.error);
    this.state = {
      ...(isNew ? { values: valid.values, taken: new Map([[options.key, valid.value]]) } : state),
      ...this.problemOf(isKnown ? state.error : error),
    };
  }

  /** Looks for a valid version among those that the watch has missed. */
  private async withHistory(choice: Choice<Values>, newest: Version | undefined): Promise<Choice<Values>> {
    const { context, options, state } = this;
    const range = { before: (newest?.revision ?? 0) + 1, signal: context.signal };
    const past = await newestValid(storedVersions(context.client, options.key, range), options).catch(() => null);
    if (past === null) {
      // The next event tries again, even if it only reports progress.
      this.hasGap = true;
      return choice;
    }
    const valid = past.valid ?? choice.valid;
    const hasVersions = newest?.value !== undefined || valid !== null || past.error !== null;
    const wasNeverWritten = !hasVersions && isDeepStrictEqual(state.taken.get(options.key), {});
    return { valid, error: wasNeverWritten ? null : choice.error };
  }

  private problemOf(error: unknown): Pick<ConfigState<Values>, 'error' | 'withheldKeys'> {
    return { error, withheldKeys: error === null ? [] : [this.options.key] };
  }
}
