// The mapping between the keys of a folder and a tree, for `raftctl import`, `LiveConfig` and `storedConfig`. Nested schemas place a
// value in the same way: every slash separates two names, even empty ones.
import { isPlainObject } from './deep-copy.js';

type Tree = Record<string, unknown>;

/**
 * Nests the keys below a prefix: with `config/`, `config/db/port` is `port` in `db`. The given values are not changed.
 *
 * If a name is both a key and a folder, the longer keys win: they set members of an object, and replace any other value.
 */
export function treeBelow(prefix: string, entries: Iterable<readonly [key: string, value: unknown]>): Tree {
  const root: Tree = {};
  const folders = new Set<unknown>();
  // A key sorts before those below it.
  for (const [key, value] of [...entries].sort((one, other) => (one[0] < other[0] ? -1 : 1))) {
    const path = key.slice(prefix.length).split('/');
    const last = path.pop() ?? '';
    let folder = root;
    for (const name of path) {
      const member = Object.hasOwn(folder, name) ? folder[name] : undefined;
      if (!folders.has(member)) {
        setMember(folder, name, isPlainObject(member) ? { ...member } : {});
        folders.add(folder[name]);
      }
      folder = folder[name] as Tree;
    }
    setMember(folder, last, value);
  }
  return root;
}

/** Whether {@link treeBelow} restores an object with these names from one key for each. Otherwise it must be stored whole. */
export function canBeFolder(names: readonly string[]): boolean {
  return names.length > 0 && names.every(isSegment);
}

/** Whether a name stays one name as a part of a key. */
export function isSegment(name: string): boolean {
  return !name.includes('/');
}

/** The reverse of {@link treeBelow}. It divides the tree like `keys`, as far as that loses nothing. */
export function entriesBelow(prefix: string, tree: unknown, keys: Iterable<string>): Map<string, unknown> {
  const stored = new Set(keys);
  const folders = foldersOf(prefix, stored);
  const entries = new Map<string, unknown>();
  const collect = (key: string, value: unknown): void => {
    if (!folders.has(key) || !isPlainObject(value)) {
      entries.set(key, value);
      return;
    }
    const isKeyToo = stored.has(key) || !canBeFolder(Object.keys(value));
    const rest: Tree = {};
    for (const [name, member] of Object.entries(value)) {
      const below = `${key}/${name}`;
      if (!isKeyToo || (isSegment(name) && (stored.has(below) || folders.has(below)))) {
        collect(below, member);
      } else {
        setMember(rest, name, member);
      }
    }
    if (isKeyToo) {
      entries.set(key, rest);
    }
  };
  for (const [name, value] of Object.entries(tree ?? {})) {
    collect(prefix + name, value);
  }
  return entries;
}

/** The folders below the prefix that contain these keys, without their last slash. */
function foldersOf(prefix: string, keys: Iterable<string>): Set<string> {
  const folders = new Set<string>();
  for (const key of keys) {
    for (let end = key.indexOf('/', prefix.length); end !== -1; end = key.indexOf('/', end + 1)) {
      folders.add(key.slice(0, end));
    }
  }
  return folders;
}

/** An assignment to `__proto__` would change the prototype. */
function setMember(tree: Tree, name: string, value: unknown): void {
  Object.defineProperty(tree, name, { value, enumerable: true, configurable: true, writable: true });
}
