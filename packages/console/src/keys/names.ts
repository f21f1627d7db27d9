/** The name up to and including its last slash. */
export function folderOf(name: string): string {
  return name.slice(0, name.lastIndexOf('/') + 1);
}

/** The folders that contain a key, outermost first. The key `a/` lies in the folder `a/`. */
export function foldersAbove(key: string): string[] {
  return [...key.matchAll(/\//g)].map(({ index }) => key.slice(0, index + 1));
}

/** The order of the store: that of UTF-8 bytes, which is that of code points. `<` compares UTF-16 units instead. */
export function compareNames(one: string, other: string): number {
  let index = 0;
  while (index < one.length && one[index] === other[index]) {
    index += 1;
  }
  return (one.codePointAt(index) ?? -1) - (other.codePointAt(index) ?? -1);
}
