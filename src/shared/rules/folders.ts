/* How raftctl and the console read the names that people type. Nodes know no folders. */

/** `app` means `app/`, and so excludes `app2/`. The empty prefix is the root. */
export function asFolder(prefix: string): string {
  return prefix === '' || prefix.endsWith('/') ? prefix : `${prefix}/`;
}

/** The name of a copy. A destination that ends with a slash is a folder, in which the source keeps the last part of its name. */
export function nameAt({ from, to }: { readonly from: string; readonly to: string }): string {
  return to.endsWith('/') ? to + from.slice(from.slice(0, -1).lastIndexOf('/') + 1) : to;
}
