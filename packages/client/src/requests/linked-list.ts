export interface Linked<Item> {
  previous: Item | null;
  next: Item | null;
}

/** A queue from which any item leaves in constant time. A Set would have to skip its deleted entries to find the first item. */
export class LinkedList<Item extends Linked<Item>> {
  first: Item | null = null;
  size = 0;
  private last: Item | null = null;

  push(item: Item): void {
    item.previous = this.last;
    if (this.last === null) {
      this.first = item;
    } else {
      this.last.next = item;
    }
    this.last = item;
    this.size += 1;
  }

  /** The item must be in this list. */
  remove(item: Item): void {
    const { previous, next } = item;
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
    item.previous = null;
    item.next = null;
    this.size -= 1;
  }

  /** The current item may be removed meanwhile. */
  *[Symbol.iterator](): Generator<Item, void> {
    for (let item = this.first; item !== null;) {
      const { next }: Linked<Item> = item;
      yield item;
      item = next;
    }
  }
}
