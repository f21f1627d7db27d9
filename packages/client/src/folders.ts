import type { FolderPage, Item, Page } from '../../../src/api/answers.js';
import { utf8Length } from './values/bytes.js';

/** Stands for all keys that begin with `prefix`, which ends with the delimiter. */
export interface Folder {
  readonly prefix: string;
}

interface Listing {
  readonly prefix: string;
  readonly delimiter: string;
  readonly after: string | undefined;
}

const keyBytesMax = 1024;

/** The keys and folders of a page, together in byte order. */
export function entriesOf<Value>({ items, prefixes }: FolderPage<Value>): (Item<Value> | Folder)[] {
  const nameOf = (entry: Item<Value> | Folder): string => ('key' in entry ? entry.key : entry.prefix);
  return [...items, ...prefixes.map((prefix) => ({ prefix }))].sort((left, right) =>
    compareCodePoints(nameOf(left), nameOf(right)),
  );
}

/** Groups a plain page, for nodes before 0.3.0. The result can be short, but its `next` is valid on every node. */
export async function groupedPage<Value>(
  listing: Listing,
  read: (after: string | undefined) => Promise<Page<Value>>,
): Promise<FolderPage<Value>> {
  const { after } = listing;
  const isFolder = (name: string): boolean => folderOf(name, listing) === name;
  let page = await read(after !== undefined && isFolder(after) ? lastKeyOf(after) : after);
  // At an earlier revision, `next` can be a key that did not exist. Passing it on must not skip a folder of that name.
  while (page.items.length === 0 && page.next !== null && isFolder(page.next)) {
    page = await read(page.next);
  }
  const last = page.items.at(-1)?.key;
  return {
    items: page.items.filter(({ key }) => folderOf(key, listing) === null),
    prefixes: [...new Set(page.items.flatMap(({ key }) => folderOf(key, listing) ?? []))],
    next: page.next === null || last === undefined ? page.next : (folderOf(last, listing) ?? last),
    revision: page.revision,
  };
}

function folderOf(key: string, { prefix, delimiter }: Listing): string | null {
  const index = key.startsWith(prefix) ? key.indexOf(delimiter, prefix.length) : -1;
  return index === -1 ? null : key.slice(0, index + delimiter.length);
}

/** The highest key that a folder can hold. */
function lastKeyOf(folder: string): string {
  const room = Math.max(0, keyBytesMax - utf8Length(folder));
  const highestByLength = ['', '\u007f', '\u07ff', '\uffff'];
  return folder + '\u{10ffff}'.repeat(Math.floor(room / 4)) + (highestByLength[room % 4] ?? '');
}

/** The order of UTF-8 bytes. `<` would put emoji before U+E000 to U+FFFF. */
function compareCodePoints(left: string, right: string): number {
  let index = 0;
  while (index < left.length && left[index] === right[index]) {
    index += 1;
  }
  return (left.codePointAt(index) ?? -1) - (right.codePointAt(index) ?? -1);
}
