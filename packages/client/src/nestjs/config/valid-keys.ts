import { setImmediate } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { treeBelow } from '../../values/key-tree.js';
import { blamedPaths, checked } from './checked.js';
import type { StoredConfigOptions } from './config-options.js';
import { blamedKeys, DisjointWrites } from './writes.js';
import type { Write } from './writes.js';

type Keys = ReadonlyMap<string, unknown>;

/** So many of the newest withheld writes are tried in every combination. Each further one doubles the validations. */
const combinedWritesMax = 4;

/** Each validation reads all keys, so an unlimited search among many invalid writes would take quadratic time. */
const validationsMax = 256;

/** So many withheld writes stay separate when newer ones overlap them. Each gets a copy of the newer ones' keys. */
const extendedWritesMax = 16;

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
  private validationsLeft = 0;
  private yieldedMs = performance.now();
  /** Why the stored keys are invalid; null if they are valid. */
  error: unknown = null;

  /** @param values - What the schema has made of `taken`. */
  constructor(
    private readonly options: StoredConfigOptions<Values>,
    public taken: Keys,
    public values: Values,
    private readonly signal?: AbortSignal,
  ) {
    this.stored = taken;
  }

  /** The keys whose stored values are not in use. */
  get withheldKeys(): string[] {
    return [...new Set(this.withheld.flat())].sort();
  }

  /**
   * Takes the writes that stay valid, and the withheld ones that they correct.
   *
   * @param writes - All since the last call, oldest first. No two share a key.
   */
  async update(stored: Keys, writes: readonly Write[]): Promise<void> {
    this.stored = stored;
    this.validationsLeft = validationsMax;
    const writeOf = new Map(writes.flatMap((write) => write.map((key) => [key, write] as const)));
    const isTouched = (write: Write): boolean => write.some((key) => writeOf.has(key));
    const older = extended(this.withheld.filter(isTouched), writeOf);
    this.setWithheld([...this.withheld.filter((write) => !isTouched(write)), ...older, ...writes]);
    const failure = this.withheld.length === 0 ? null : await this.attempt(this.withheld);
    this.error = failure === null ? null : failure.error;
    if (this.withheld.length > 1) {
      const invalid = this.withheld.length > combinedWritesMax ? await this.takeUnsuspected() : new Set();
      const mayBeValid = (write: Write): boolean => !write.some((key) => invalid.has(key));
      await this.takeValid([...writes, ...older].filter(mayBeValid));
      // The newest writes get their turn even if the bisection was cut short.
      this.validationsLeft += 2 ** combinedWritesMax;
      while (await this.takeCombination(this.withheld.filter(mayBeValid).slice(-combinedWritesMax))) {
        // What was taken may have made others valid.
        await this.yieldIfDue();
      }
    }
  }

  private get maySearch(): boolean {
    return this.validationsLeft > 0 && this.signal?.aborted !== true;
  }

  /** Takes all writes that the error does not point to. @returns The keys with invalid values; none if the error was misleading. */
  private async takeUnsuspected(): Promise<ReadonlySet<string>> {
    const { invalid, suspected } = blamedKeys(this.options.prefix, this.withheld.flat(), blamedPaths(this.error));
    const others = this.withheld.filter((write) => !write.some((key) => suspected.has(key)));
    return suspected.size === 0 || others.length === 0 || (await this.attempt(others)) === null ? invalid : new Set();
  }

  /** Finds the valid writes among invalid ones by bisection. Large parts come first, in case the search is cut short. */
  private async takeValid(writes: readonly Write[]): Promise<void> {
    const parts = [writes];
    for (const part of parts) {
      const pending = this.maySearch ? part.filter((write) => write.some((key) => this.differs(key))) : [];
      if (pending.length > 0 && (await this.attempt(pending)) !== null && pending.length > 1) {
        const middle = Math.ceil(pending.length / 2);
        parts.push(pending.slice(0, middle), pending.slice(middle));
      }
      await this.yieldIfDue();
    }
  }

  /** Finds writes that have become valid, or are so only together, such as a certificate and its key. @returns Whether it took any. */
  private async takeCombination(writes: readonly Write[]): Promise<boolean> {
    for (let bits = 1; bits < 2 ** writes.length && this.maySearch; bits += 1) {
      if ((await this.attempt(writes.filter((_write, index) => (bits >> index) % 2 === 1))) === null) {
        return true;
      }
    }
    return false;
  }

  /** Takes writes if the result is valid. @returns Null if it is. */
  private async attempt(writes: readonly Write[]): Promise<{ readonly error: unknown } | null> {
    const { options, stored } = this;
    this.validationsLeft -= 1;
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
  async yieldIfDue(): Promise<void> {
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

/** An older write would take the values of a newer one for the keys that they share, so it needs all of that one. */
function extended(older: readonly Write[], newerOf: ReadonlyMap<string, Write>): Write[] {
  const groups = older.length > extendedWritesMax ? [older] : older.map((write) => [write]);
  return groups.flatMap((group) => {
    const newer = new Set(group.flat().map((key) => newerOf.get(key) ?? []));
    return new DisjointWrites([...group, ...[...newer].filter((write) => write.length > 0)]).all();
  });
}
