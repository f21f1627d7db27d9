import { textHash } from './text-hash.js';

interface Keyed {
  readonly key: string;
}

/** Up to this many keys, a set of all of them is faster. */
const directKeysMax = 1000;

/**
 * The first key that an earlier item has too.
 *
 * A set of 200,000 strings takes several times as long as sorting their hashes, so only keys with equal hashes are put into one.
 */
export function repeatedKey(items: readonly Keyed[]): string | undefined {
  if (items.length < 2) {
    return undefined;
  }
  const seen = new Set<string>();
  const suspects = items.length <= directKeysMax ? items : withEqualHashes(items);
  return suspects.find(({ key }) => seen.size === seen.add(key).size)?.key;
}

function withEqualHashes(items: readonly Keyed[]): readonly Keyed[] {
  const hashes = new Int32Array(items.length).map((_, place) => textHash(items[place]?.key ?? ''));
  const shared = new Set(hashes.toSorted().filter((hash, place, sorted) => hash === sorted[place + 1]));
  return items.filter((_, place) => shared.has(hashes[place] ?? 0));
}
