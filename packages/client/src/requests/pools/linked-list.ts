export interface Linked<Item> {
  previous: Item | null;
  next: Item | null;
}

/** A queue from which any item leaves in constant time. A Set would have to skip its deleted entries to find the first item. */
export class LinkedList<Item extends Linked<Item>> {
  first: Item | null = null;
  last: Item | null = null;
  size = 0;

  /** @param previous - Null: the item becomes the first. */
  insertAfter(previous: Item | null, item: Item): void {
    const next = previous === null ? this.first : previous.next;
    this.link(previous, item);
    this.link(item, next);
    this.size += 1;
  }

  /** The item must be in this list. */
  remove(item: Item): void {
    this.link(item.previous, item.next);
    item.previous = null;
    item.next = null;
    this.size -= 1;
  }

  /** Equal items keep their order. */
  sort(compare: (left: Item, right: Item) => number): void {
    for (const item of [...this].sort(compare)) {
      this.remove(item);
      this.insertAfter(this.last, item);
    }
  }

  /** The current item may be removed meanwhile. */
  *[Symbol.iterator](): Generator<Item, void> {
    for (let item = this.first; item !== null;) {
      const { next }: Linked<Item> = item;
      yield item;
      item = next;
    }
  }

  private link(previous: Item | null, next: Item | null): void {
    if (previous === null) {
      this.first = next;
    } else {
      previous.next = next;
    }
    if (next === null) {
      this.last = previous;
    } else {
      next.previous = previous;
    }
  }
}
