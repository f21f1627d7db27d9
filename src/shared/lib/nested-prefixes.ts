import { floorIndex } from './sorted-strings.js';

export interface PrefixLink<Item> {
  readonly item: Item;
  /** The longest other prefix that covers this one. */
  readonly outer: PrefixLink<Item> | undefined;
}

/** Finds the items whose prefix covers a text, by one binary search. Immutable. */
export class NestedPrefixes<Item extends { readonly prefix: string }> {
  /** Sorted, so that each comes after those that cover it. */
  private readonly prefixes: string[] = [];
  private readonly links: PrefixLink<Item>[] = [];

  /** @param items - With distinct prefixes. */
  constructor(items: readonly Item[]) {
    for (const item of items.toSorted((left, right) => (left.prefix < right.prefix ? -1 : 1))) {
      this.links.push({ item, outer: this.narrowest(item.prefix) });
      this.prefixes.push(item.prefix);
    }
  }

  /** The longest prefix of `text`. Every prefix of a text also covers the last one that is not above it. */
  narrowest(text: string): PrefixLink<Item> | undefined {
    const index = floorIndex(this.prefixes, text);
    let link = index < 0 ? undefined : this.links[index];
    while (link !== undefined && !text.startsWith(link.item.prefix)) {
      link = link.outer;
    }
    return link;
  }
}
