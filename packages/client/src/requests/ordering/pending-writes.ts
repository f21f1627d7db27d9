import type { WriteTargets } from '../call.js';

type Follow<Write> = (write: Write, earlier: Write | undefined) => void;

/** Finds the unfinished writes that concern the same keys as a new one. */
export class PendingWrites<Write> {
  /** The latest write of each key, and the latest deletion of each prefix. A prefix counts as a key too, which orders nested ones. */
  private readonly keys = new Map<string, Write>();
  private readonly prefixes = new Map<string, Write>();
  /** For each length of a pending prefix, the keys by their beginning. Comparing each key with each prefix would be quadratic in a burst. */
  private readonly indexes = new Map<number, Map<string, Set<string>>>();

  /** Calls `follow` with the latest earlier write of each target. It can name a write more than once, and the new one itself. */
  add(write: Write, { keys, prefixes }: WriteTargets, follow: Follow<Write>): void {
    prefixes?.forEach((prefix) => {
      const index = this.indexFor(prefix.length);
      for (const key of index.get(prefix) ?? []) {
        follow(write, this.keys.get(key));
      }
      index.delete(prefix);
      follow(write, this.prefixes.get(prefix));
      this.prefixes.set(prefix, write);
    });
    for (const key of prefixes?.concat(keys) ?? keys) {
      for (const [length, index] of this.indexes) {
        follow(write, this.prefixes.get(key.slice(0, length)));
        addTo(index, key, length);
      }
      follow(write, this.keys.get(key));
      this.keys.set(key, write);
    }
  }

  delete(write: Write, { keys, prefixes }: WriteTargets): void {
    for (const key of prefixes?.concat(keys) ?? keys) {
      if (this.keys.get(key) === write) {
        this.deleteKey(key);
      }
    }
    prefixes?.filter((each) => this.prefixes.get(each) === write).forEach((each) => this.prefixes.delete(each));
    if (this.indexes.size > 0 && this.prefixes.size === 0) {
      this.indexes.clear();
    }
  }

  private indexFor(length: number): Map<string, Set<string>> {
    let index = this.indexes.get(length);
    if (index === undefined) {
      index = new Map();
      this.indexes.set(length, index);
      for (const key of this.keys.keys()) {
        addTo(index, key, length);
      }
    }
    return index;
  }

  private deleteKey(key: string): void {
    this.keys.delete(key);
    for (const [length, index] of this.indexes) {
      const keys = index.get(key.slice(0, length));
      if (keys?.delete(key) === true && keys.size === 0) {
        index.delete(key.slice(0, length));
      }
    }
  }
}

function addTo(index: Map<string, Set<string>>, key: string, length: number): void {
  const beginning = key.slice(0, length);
  index.set(beginning, (index.get(beginning) ?? new Set<string>()).add(key));
}
