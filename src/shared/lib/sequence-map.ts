/** The values of this many most recent sequence numbers are kept in an array. Older ones move to a Map. */
const recentMax = 1024;

/**
 * Stores values under consecutive numbers that it assigns itself. Optimized for values that are removed soon.
 *
 * A Map would work, but costs a busy node several times as much. V8 allocates a new table whenever a Map grows or
 * shrinks, and each old table references the next. Once one of them reaches the old generation, all later tables, and
 * the requests in them, stay in memory until the next full garbage collection.
 */
export class SequenceMap<T extends object> {
  /** The latest values, by their number modulo the length. */
  private readonly recent = new Array<T | null>(recentMax).fill(null);
  /** Values that were still present when their slot in the array was reused. */
  private readonly late = new Map<number, T>();
  private lastNumber = 0;
  private recentCount = 0;

  get size(): number {
    return this.recentCount + this.late.size;
  }

  /** @returns The number of the value. The first one is 1. */
  add(value: T): number {
    this.lastNumber += 1;
    const slot = this.lastNumber % recentMax;
    const former = this.recent[slot] ?? null;
    if (former === null) {
      this.recentCount += 1;
    } else {
      this.late.set(this.lastNumber - recentMax, former);
    }
    this.recent[slot] = value;
    return this.lastNumber;
  }

  /** Undefined if the value was taken, or never existed. */
  get(number: number): T | undefined {
    return this.isRecent(number) ? (this.recent[number % recentMax] ?? undefined) : this.late.get(number);
  }

  /** Like {@link get}, and removes the value. */
  take(number: number): T | undefined {
    const value = this.get(number);
    if (value === undefined) {
      return undefined;
    }
    if (this.isRecent(number)) {
      this.recent[number % recentMax] = null;
      this.recentCount -= 1;
    } else {
      this.late.delete(number);
    }
    return value;
  }

  /** Takes all values, in the order of their numbers. */
  takeAll(): T[] {
    return [...this].map(([number, value]) => {
      this.take(number);
      return value;
    });
  }

  /** All values by their numbers. The caller may take the current one while it iterates. */
  *[Symbol.iterator](): Generator<readonly [number: number, value: T]> {
    yield* this.late;
    if (this.recentCount === 0) {
      return;
    }
    for (let number = Math.max(1, this.lastNumber - recentMax + 1); number <= this.lastNumber; number += 1) {
      const value = this.get(number);
      if (value !== undefined) {
        yield [number, value];
      }
    }
  }

  private isRecent(number: number): boolean {
    return number > this.lastNumber - recentMax && number <= this.lastNumber;
  }
}
