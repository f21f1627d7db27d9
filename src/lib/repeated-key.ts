import { textHash } from './text-hash.js';

/** An array, or a list that creates each item when it is read. */
interface KeyedList {
  readonly length: number;
  at(place: number): { readonly key: string } | undefined;
  /** The `textHash` of a key, if the list has it at hand. */
  hashAt?(place: number): number;
}

/** Up to this many keys, a set of all of them is faster. */
const directKeysMax = 1000;

/**
 * The first key that an earlier item has too.
 *
 * A set of 200,000 strings takes several times as long as sorting their hashes, so only keys with equal hashes are put into one.
 */
export function repeatedKey(items: KeyedList): string | undefined {
  if (items.length < 2) {
    return undefined;
  }
  const isSuspect = items.length <= directKeysMax ? null : sharesHash(items);
  const seen = new Set<string>();
  for (let place = 0; place < items.length; place += 1) {
    const key = isSuspect?.(place) === false ? undefined : items.at(place)?.key;
    if (key !== undefined && seen.size === seen.add(key).size) {
      return key;
    }
  }
  return undefined;
}

/** @returns Whether the key at a place has the hash of another one. */
function sharesHash(items: KeyedList): (place: number) => boolean {
  const hashes = new Int32Array(items.length);
  for (let place = 0; place < items.length; place += 1) {
    hashes[place] = items.hashAt?.(place) ?? textHash(items.at(place)?.key ?? '');
  }
  const shared = new Set(hashes.toSorted().filter((hash, place, sorted) => hash === sorted[place + 1]));
  return (place) => shared.has(hashes[place] ?? 0);
}
