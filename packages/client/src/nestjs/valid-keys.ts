import { setImmediate } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { checked } from './config-options.js';
import type { StoredConfigOptions } from './config-options.js';
import { treeBelow } from '../values/key-tree.js';

/** The keys that one revision has written or deleted. */
export type Write = readonly string[];

type Keys = ReadonlyMap<string, unknown>;

/** So many of the newest withheld writes are tried in every combination. Each further one doubles the validations. */
const combinedWritesMax = 4;

const busyMsMax = 10;

/**
 * The stored keys of a configuration, without the writes that would make it invalid.
 *
 * A write is taken or withheld as a whole, so that no part of a transaction shows alone. Taking it gives its keys their latest values.
 */
export class ValidKeys<Values> {
  /** Oldest first. */
  private withheld: readonly Write[] = [];
  private stored: Keys;
  private yieldedMs = performance.now();
  /** Why the stored keys are invalid; null if they are valid. */
  error: unknown = null;

  /** @param values - What the schema has made of `taken`. */
  constructor(
    private readonly options: StoredConfigOptions<Values>,
    public taken: Keys,
    public values: Values,
  ) {
    this.stored = taken;
  }

  /** The keys whose stored values are not in use. */
  get withheldKeys(): string[] {
    return [...new Set(this.withheld.flat())].sort();
  }

  /**
   * Takes the writes that stay valid, and the withheld ones that they correct. The work grows with the new writes, not with the withheld ones.
   *
   * @param writes - All since the last call, oldest first.
   */
  async update(stored: Keys, writes: readonly Write[]): Promise<void> {
    this.stored = stored;
    const written = new Set(writes.flat());
    const isTouched = (write: Write): boolean => write.some((key) => written.has(key));
    // An older write would take the values of a newer one for the keys that they share, so it needs all of that one.
    const older = this.withheld.map((write) =>
      isTouched(write) ? [...write, ...writes.filter((newer) => overlap(write, newer)).flat()] : write,
    );
    const touched = [...writes, ...older.filter(isTouched)];
    this.setWithheld([...older, ...writes]);
    const failure = this.withheld.length === 0 ? null : await this.attempt(this.withheld);
    this.error = failure === null ? null : failure.error;
    if (this.withheld.length > 1) {
      await this.takeValid(touched);
      while (await this.takeCombination(this.withheld.slice(-combinedWritesMax))) {
        // What was taken may have made others valid.
      }
    }
  }

  /** Finds the valid writes among invalid ones by bisection. */
  private async takeValid(writes: readonly Write[]): Promise<void> {
    const isPending = writes.some((write) => write.some((key) => this.differs(key)));
    if (isPending && (await this.attempt(writes)) !== null && writes.length > 1) {
      const middle = Math.ceil(writes.length / 2);
      await this.takeValid(writes.slice(0, middle));
      await this.takeValid(writes.slice(middle));
    }
  }

  /** Finds writes that have become valid, or are so only together, such as a certificate and its key. @returns Whether it took any. */
  private async takeCombination(writes: readonly Write[]): Promise<boolean> {
    for (let bits = 1; bits < 2 ** writes.length; bits += 1) {
      if ((await this.attempt(writes.filter((_write, index) => (bits >> index) % 2 === 1))) === null) {
        return true;
      }
    }
    return false;
  }

  /** Takes writes if the result is valid. @returns Null if it is. */
  private async attempt(writes: readonly Write[]): Promise<{ readonly error: unknown } | null> {
    const { options, stored } = this;
    const candidate = new Map(this.taken);
    for (const key of writes.flat()) {
      if (stored.has(key)) {
        candidate.set(key, stored.get(key));
      } else {
        candidate.delete(key);
      }
    }
    try {
      this.values = await checked(treeBelow(options.prefix, candidate), options);
    } catch (error) {
      await this.yieldIfDue();
      return { error };
    }
    this.taken = candidate;
    this.setWithheld(this.withheld);
    return null;
  }

  /** Keeps the keys that still differ, and the newest of equal writes. */
  private setWithheld(writes: readonly Write[]): void {
    const distinct = new Map<string, Write>();
    for (const write of writes) {
      const keys = [...new Set(write)].filter((key) => this.differs(key)).sort();
      const name = JSON.stringify(keys);
      distinct.delete(name);
      distinct.set(name, keys);
    }
    this.withheld = [...distinct.values()].filter((keys) => keys.length > 0);
  }

  /** A long search must not delay the renewal of locks. */
  private async yieldIfDue(): Promise<void> {
    if (performance.now() - this.yieldedMs > busyMsMax) {
      await setImmediate();
      this.yieldedMs = performance.now();
    }
  }

  private differs(key: string): boolean {
    const { stored, taken } = this;
    return stored.has(key) !== taken.has(key) || !isDeepStrictEqual(stored.get(key), taken.get(key));
  }
}

function overlap(left: Write, right: Write): boolean {
  const keys = new Set(right);
  return left.some((key) => keys.has(key));
}

/** Groups keys by the revision of their last write. A listing does not show when a key was deleted, so all deletions count as one write. */
export function writesOf(keys: Iterable<string>, revisionOf: (key: string) => number | undefined): Write[] {
  const byRevision = new Map<number, string[]>();
  for (const key of new Set(keys)) {
    const revision = revisionOf(key) ?? 0;
    const write = byRevision.get(revision) ?? [];
    write.push(key);
    byRevision.set(revision, write);
  }
  return [...byRevision].sort(([left], [right]) => left - right).map(([, write]) => write);
}
