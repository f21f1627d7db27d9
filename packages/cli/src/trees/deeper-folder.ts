/** Key names, relative to the prefix of an import. */
interface Names {
  readonly source: readonly string[];
  readonly added: readonly string[];
  readonly deleted: readonly string[];
}

/**
 * The folder into which a prune would move the existing names, as the export of `staging/` does when it is imported under `prod/`.
 * A prune that keeps a key outside that folder only regroups some settings, and does not count.
 */
export function deeperFolder(names: Names): string | undefined {
  const [added, deleted] = [new Set(names.added), new Set(names.deleted)];
  const folders = new Map<string, { keys: number; kept: number; moved: number }>();
  for (const name of names.source) {
    for (const { index } of name.matchAll(/\//g)) {
      const folder = name.slice(0, index + 1);
      const counts = folders.get(folder) ?? { keys: 0, kept: 0, moved: 0 };
      counts.keys += 1;
      counts.kept += added.has(name) ? 0 : 1;
      counts.moved += deleted.has(name.slice(folder.length)) ? 1 : 0;
      folders.set(folder, counts);
    }
  }
  const allKept = names.source.length - added.size;
  const found = [...folders].find(([, { keys, kept, moved }]) => {
    const replacesEverything = keys === names.source.length && kept === 0;
    // The folder may exist already, from the same import without --prune.
    const movesMost = 2 * moved > Math.max(deleted.size, kept);
    return moved > 0 && kept === allKept && (replacesEverything || movesMost);
  });
  return found?.[0];
}
