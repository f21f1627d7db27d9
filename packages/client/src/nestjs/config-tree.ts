type Tree = Record<string, unknown>;

/**
 * Makes nested values of the keys below a prefix: with `config/`, `config/db/port` is `port` in `db`.
 *
 * @throws Error if a key has a value and further keys below it.
 */
export function treeBelow(prefix: string, entries: Iterable<readonly [key: string, value: unknown]>): Tree {
  const root: Tree = {};
  const branches = new Map<string, Tree>([['', root]]);
  for (const [key, value] of [...entries].sort(([one], [other]) => (one < other ? -1 : 1))) {
    const parts = key.slice(prefix.length).split('/');
    const name = parts.pop() ?? '';
    let branch = root;
    let path = '';
    for (const part of parts) {
      path += `${part}/`;
      branch = branches.get(path) ?? add(branch, part, {}, prefix + path);
      branches.set(path, branch);
    }
    add(branch, name, value, key);
  }
  return root;
}

/** The reverse of {@link treeBelow}. An object is one value, unless one of `keys` shows that it is a folder. */
export function entriesBelow(prefix: string, tree: unknown, keys: Iterable<string>): Map<string, unknown> {
  const folders = new Set<string>();
  for (const key of keys) {
    for (let end = key.indexOf('/', prefix.length); end !== -1; end = key.indexOf('/', end + 1)) {
      folders.add(key.slice(0, end));
    }
  }
  const entries = new Map<string, unknown>();
  const collect = (path: string, branch: unknown): void => {
    for (const [name, value] of Object.entries(branch ?? {})) {
      const key = path + name;
      if (folders.has(key) && Object.prototype.toString.call(value) === '[object Object]') {
        collect(`${key}/`, value);
      } else {
        entries.set(key, value);
      }
    }
  };
  collect(prefix, tree);
  return entries;
}

/** Sets a member whatever its name is, `__proto__` too. */
function add<Value>(branch: Tree, name: string, value: Value, key: string): Value {
  if (Object.hasOwn(branch, name)) {
    throw new Error(
      `${key.replace(/\/$/, '')} has a value, so it cannot have nested keys: delete the value or the nested keys.`,
    );
  }
  Object.defineProperty(branch, name, { value, enumerable: true, configurable: true, writable: true });
  return value;
}
