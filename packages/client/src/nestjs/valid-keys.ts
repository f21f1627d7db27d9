import { isDeepStrictEqual } from 'node:util';
import { checked } from './config-options.js';
import type { StoredConfigOptions } from './config-options.js';
import { treeBelow } from './config-tree.js';

/** The keys that one revision has written or deleted. */
export type Write = readonly string[];

type Keys = ReadonlyMap<string, unknown>;

/** So many of the newest withheld writes are tried in every combination. Each further one doubles the validations. */
const combinedWritesMax = 6;

/**
 * The stored keys of a configuration, without the writes that would make it invalid.
 *
 * A write is taken or withheld as a whole, so that no part of a transaction shows alone. Taking it gives its keys their latest values.
 */
export class ValidKeys<Values> {
  /** Oldest first. */
  private withheld: readonly Write[] = [];
  private stored: Keys;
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
    return [...new Set(this.withheld.flat())].filter((key) => this.differs(key)).sort();
  }

  /**
   * Takes as many writes as stay valid, also of those that were withheld before.
   *
   * @param writes - All since the last call, oldest first.
   */
  async update(stored: Keys, writes: readonly Write[]): Promise<void> {
    this.stored = stored;
    const distinct = new Map([...this.withheld, ...writes].map((write) => [JSON.stringify(write), write]));
    this.withheld = [...distinct.values()].filter((write) => this.isPending(write));
    const failure = this.withheld.length === 0 ? null : await this.attempt(this.withheld);
    this.error = failure === null ? null : failure.error;
    let before: Keys | null = null;
    while (this.withheld.length > 1 && this.taken !== before) {
      before = this.taken;
      await this.takeHalves(this.withheld);
      await this.takeCombination(this.withheld.slice(-combinedWritesMax));
    }
  }

  /** Finds the valid writes among invalid ones by bisection. */
  private async takeHalves(writes: readonly Write[]): Promise<void> {
    const middle = Math.ceil(writes.length / 2);
    for (const half of [writes.slice(0, middle), writes.slice(middle)]) {
      if (half.some((write) => this.isPending(write)) && (await this.attempt(half)) !== null && half.length > 1) {
        await this.takeHalves(half);
      }
    }
  }

  /** Finds writes that are valid only together, such as a certificate and its key. */
  private async takeCombination(writes: readonly Write[]): Promise<void> {
    for (let bits = 1; bits < 2 ** writes.length; bits += 1) {
      const chosen = writes.filter((_write, index) => (bits >> index) % 2 === 1);
      if (chosen.length > 1 && (await this.attempt(chosen)) === null) {
        return;
      }
    }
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
      return { error };
    }
    this.taken = candidate;
    this.withheld = this.withheld.filter((write) => this.isPending(write));
    return null;
  }

  private isPending(write: Write): boolean {
    return write.some((key) => this.differs(key));
  }

  private differs(key: string): boolean {
    const { stored, taken } = this;
    return stored.has(key) !== taken.has(key) || !isDeepStrictEqual(stored.get(key), taken.get(key));
  }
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
