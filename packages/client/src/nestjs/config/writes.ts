/** The keys that one revision has written or deleted. */
export type Write = readonly string[];

/** Collects writes, and joins those that share a key. */
export class DisjointWrites {
  private readonly groups = new Set<Set<string>>();
  private readonly groupOf = new Map<string, Set<string>>();

  constructor(writes: Iterable<Write> = []) {
    for (const write of writes) {
      this.add(write);
    }
  }

  add(write: Write): void {
    const overlapping = [...new Set(write.flatMap((key) => this.groupOf.get(key) ?? []))];
    // The largest group stays, so that a small write never moves all keys of a large one.
    const [joined = new Set<string>(), ...others] = overlapping.sort((one, other) => other.size - one.size);
    for (const key of [...write, ...others.flatMap((group) => [...group])]) {
      this.groupOf.set(key, joined.add(key));
    }
    overlapping.forEach((group) => this.groups.delete(group));
    this.groups.add(joined);
  }

  /** Oldest first. */
  all(): Write[] {
    return [...this.groups].map((group) => [...group]);
  }
}

/** Groups keys by the revision of their last write. A listing does not show when a key was deleted, so all deletions count as one write. */
export function writesOf(keys: Iterable<string>, revisionOf: (key: string) => number | undefined): Write[] {
  const byRevision = new Map<number, string[]>();
  for (const key of new Set(keys)) {
    const revision = revisionOf(key) ?? 0;
    const write = byRevision.get(revision) ?? [];
    write.push(key);
    byRevision.set(revision, write);
  }
  return [...byRevision].sort(([left], [right]) => left - right).map(([, write]) => write);
}

/**
 * Finds the keys that a schema's issues concern.
 *
 * @returns `invalid`: the keys with an issue in their own value. `suspected`: these, and the nearest keys of any other issue, such as
 *   the siblings of a missing member.
 */
export function blamedKeys(
  prefix: string,
  keys: readonly string[],
  paths: readonly (readonly string[])[],
): Record<'invalid' | 'suspected', ReadonlySet<string>> {
  const placesOf = (path: readonly string[]): string[] =>
    path.map((_name, index) => prefix + path.slice(0, path.length - index).join('/'));
  const places = new Map(keys.map((key) => [key, placesOf(key.slice(prefix.length).split('/'))]));
  const known = new Set([...places.values()].flat());
  const blamed = new Set(paths.map((path) => placesOf(path).find((place) => known.has(place))));
  return {
    invalid: new Set(keys.filter((key) => blamed.has(key))),
    suspected: new Set(keys.filter((key) => places.get(key)?.some((place) => blamed.has(place)))),
  };
}
