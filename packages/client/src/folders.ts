import type { FolderPage, Item } from '../../../src/shared/protocol/answers.js';

/** Stands for all keys that begin with `prefix`, which ends with the delimiter. */
export interface Folder {
  readonly prefix: string;
}

/** The keys and folders of a page, together in byte order. */
export function entriesOf<Value>({ items, prefixes }: FolderPage<Value>): (Item<Value> | Folder)[] {
  const nameOf = (entry: Item<Value> | Folder): string => ('key' in entry ? entry.key : entry.prefix);
  return [...items, ...prefixes.map((prefix) => ({ prefix }))].sort((left, right) =>
    compareCodePoints(nameOf(left), nameOf(right)),
  );
}

/** The order of UTF-8 bytes. `<` would put emoji before U+E000 to U+FFFF. */
function compareCodePoints(left: string, right: string): number {
  let index = 0;
  while (index < left.length && left[index] === right[index]) {
    index += 1;
  }
  return (left.codePointAt(index) ?? -1) - (right.codePointAt(index) ?? -1);
}
