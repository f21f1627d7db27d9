import type { Item } from '../../../../src/shared/protocol/answers.js';
import type { Runtime } from '../runtime.js';
import { itemOf } from './watch.js';
import type { WatchEvent } from './watch.js';

/** An in-memory copy of keys, maintained from the events of a watch. */
export class WatchCache<Value = unknown> {
  private items = new Map<string, Item<Value>>();
  private confirmedMs = -Infinity;
  private areRevisionsComparable = true;

  /** The revision that the cache reflects. */
  revision = 0;

  constructor(private readonly runtime: Pick<Runtime, 'nowMs'>) {}

  /**
   * Milliseconds since a node last confirmed that it knew of no newer change. Up to 15 seconds is normal while nothing
   * changes.
   */
  get ageMs(): number {
    return this.runtime.nowMs() - this.confirmedMs;
  }

  /** The number of keys. */
  get size(): number {
    return this.items.size;
  }

  /** Returns the value of a key, or undefined if it is missing. */
  get(key: string): Value | undefined {
    return this.items.get(key)?.value;
  }

  /** Returns a key with its value and revisions, or undefined if it is missing. */
  getItem(key: string): Item<Value> | undefined {
    return this.items.get(key);
  }

  /** Returns whether the key exists. */
  has(key: string): boolean {
    return this.items.has(key);
  }

  /** Iterates over the keys, in no particular order. */
  keys(): IterableIterator<string> {
    return this.items.keys();
  }

  /** Iterates over the keys with their values, in no particular order. */
  *entries(): Generator<[key: string, value: Value], void> {
    for (const [key, { value }] of this.items) {
      yield [key, value];
    }
  }

  /** For the watch's `onOtherCluster`: a key with the same revision may have another value there. @internal */
  readonly forgetRevisions = (): void => {
    this.areRevisionsComparable = false;
  };

  /** Applies the next event of the watch. @returns The keys that it changed. @internal */
  take(event: WatchEvent<Value>): readonly string[] {
    this.confirmedMs = this.runtime.nowMs();
    this.revision = event.revision;
    switch (event.type) {
      case 'present': {
        const before = this.items;
        this.items = new Map(event.items.map((item) => [item.key, item]));
        const changed = event.items.filter(
          ({ key, modRevision }) => !this.areRevisionsComparable || before.get(key)?.modRevision !== modRevision,
        );
        this.areRevisionsComparable = true;
        const gone = [...before.keys()].filter((key) => !this.items.has(key));
        return [...changed.map(({ key }) => key), ...gone];
      }
      case 'change':
        for (const change of event.changes) {
          if (change.type === 'put') {
            this.items.set(change.key, itemOf(change));
          } else {
            this.items.delete(change.key);
          }
        }
        return event.changes.map(({ key }) => key);
      case 'gone':
      case 'progress':
        return [];
    }
  }
}
