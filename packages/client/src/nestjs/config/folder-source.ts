import { entriesBelow } from '../../values/key-tree.js';
import type { WatchCache } from '../../watching/watch-cache.js';
import type { WatchEvent } from '../../watching/watch.js';
import type { StoredConfigOptions } from './config-options.js';
import type { ConfigSource, ConfigState, StartValues } from './config-source.js';
import { ValidKeys } from './valid-keys.js';
import { DisjointWrites, writesOf } from './writes.js';
import type { Write } from './writes.js';

/** Writes that are validated together. */
interface Batch {
  readonly writes: DisjointWrites;
  /** Undefined for a deleted key. */
  readonly values: Map<string, unknown>;
}

/** A second write to a key starts a new batch, so that an invalid value does not hide a valid one. The last batch takes all the rest. */
const batchesMax = 4;

/** Follows the valid writes to the keys of a folder. */
export class FolderSource<Values> implements ConfigSource<Values> {
  private readonly keys: ValidKeys<Values>;
  /** The stored keys without the queued writes. */
  private readonly stored = new Map<string, unknown>();
  private readonly queued: Batch[] = [];
  /** Null once the watch has delivered the stored keys. */
  private start: StartValues<Values> | null;

  constructor(
    private readonly context: { readonly cache: WatchCache; readonly signal: AbortSignal },
    private readonly options: StoredConfigOptions<Values>,
    start: StartValues<Values>,
  ) {
    this.start = start;
    this.keys = new ValidKeys(options, new Map(), start.values, context.signal);
  }

  get state(): ConfigState<Values> {
    const { values, taken, error, withheldKeys } = this.keys;
    return { values, taken, error, withheldKeys };
  }

  add(changed: readonly string[], event: WatchEvent): boolean {
    const { cache } = this.context;
    const keys = [...changed, ...this.takeStartKeys()];
    if (keys.length === 0) {
      return false;
    }
    const writes = event.type === 'change' ? [keys] : writesOf(keys, (key) => cache.getItem(key)?.modRevision);
    const batch = this.batchFor(keys);
    for (const write of writes) {
      batch.writes.add(write);
    }
    keys.forEach((key) => batch.values.set(key, cache.get(key)));
    return true;
  }

  async apply(): Promise<void> {
    const { keys, stored } = this;
    for (const [index, { writes, values }] of this.queued.splice(0).entries()) {
      if (index > 0) {
        await keys.yieldIfDue();
      }
      values.forEach((value, key) => (value === undefined ? stored.delete(key) : stored.set(key, value)));
      await keys.update(stored, writes.all());
    }
  }

  /** At the first event, returns the keys with which the application has started: they may have been deleted since. */
  private takeStartKeys(): Iterable<string> {
    const { start, keys } = this;
    if (start === null) {
      return [];
    }
    this.start = null;
    keys.taken = start.taken ?? entriesBelow(this.options.prefix, start.stored, this.context.cache.keys());
    return keys.taken.keys();
  }

  private batchFor(keys: Write): Batch {
    const last = this.queued.at(-1);
    if (last !== undefined && (this.queued.length === batchesMax || !keys.some((key) => last.values.has(key)))) {
      return last;
    }
    const batch: Batch = { writes: new DisjointWrites(), values: new Map() };
    this.queued.push(batch);
    return batch;
  }
}
