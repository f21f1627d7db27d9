import { compareUnits, SortedTree } from '../../tables/sorted-tree.js';
import { isBelowEnd } from '../records/key-order.js';
import type { FormRange } from '../records/key-order.js';
import type { ChangeAddress } from './change-memory.js';

/**
 * The deletion of each key that does not exist any more, by its form (see key-order.ts).
 *
 * A deletion can be forgotten while it is in here: it is not returned then, and removed later.
 */
export class Deletions {
  private readonly tree = new SortedTree<string, ChangeAddress>(undefined, compareUnits);
  /** Where tidying continues. */
  private tidied = '';
  /** The first and the latest deletion since this was last empty; 0: it is empty. */
  private first: ChangeAddress = 0;
  private latest: ChangeAddress = 0;

  /** @param isKnown - Whether the history still has a change. */
  constructor(private readonly isKnown: (address: ChangeAddress) => boolean) {}

  /** Replaces an earlier deletion of the same key. */
  set(form: string, address: ChangeAddress): void {
    this.tree.set(form, address);
    this.first ||= address;
    this.latest = Math.max(this.latest, address);
  }

  /** @returns 0 if none is known. */
  get(form: string): ChangeAddress {
    const address = this.tree.get(form) ?? 0;
    return this.isKnown(address) ? address : 0;
  }

  /** Removes the deletion of a key that is made again, and returns it; 0 if none is known. */
  take(form: string): ChangeAddress {
    const address = this.get(form);
    if (address !== 0) {
      this.tree.delete(form);
    }
    return address;
  }

  /** All that are known in a range, in order. */
  *within(range: FormRange): Generator<[form: string, address: ChangeAddress], void> {
    for (const [form, address] of this.tree.entries(range.from)) {
      if (!isBelowEnd(form, range)) {
        return;
      }
      if (this.isKnown(address)) {
        yield [form, address];
      }
    }
  }

  /** Checks the next entry, and removes it if it was forgotten. Called at each change, so that they do not pile up. */
  tidy(): void {
    if (this.first === 0 || this.isKnown(this.first)) {
      return;
    }
    if (!this.isKnown(this.latest)) {
      this.tree.clear();
      this.first = 0;
    } else {
      this.tidyNext();
    }
  }

  private tidyNext(): void {
    const next = this.tree.nextHigherPair(this.tidied);
    this.tidied = next?.[0] ?? '';
    if (next !== undefined && !this.isKnown(next[1])) {
      this.tree.delete(next[0]);
    }
  }
}
