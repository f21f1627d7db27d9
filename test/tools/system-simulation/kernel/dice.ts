import { Random } from '../../../../src/shared/lib/random.js';

/** The seeded choices of a run. */
export class Dice extends Random {
  /** An integer, both bounds included. */
  range(first: number, last: number): number {
    return this.between({ from: first, until: last + 1 });
  }

  /** As {@link range}, but each order of magnitude is equally likely. */
  scale(first: number, last: number): number {
    return Math.round(first * (last / first) ** this.fraction());
  }

  override fork(): Dice {
    return new Dice(this.uint32());
  }

  pick<Item>(items: readonly Item[]): Item {
    if (items.length === 0) {
      throw new RangeError('There is nothing to pick.');
    }
    return items[this.range(0, items.length - 1)] as Item;
  }
}
