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

/** There are at least two to this power of counters for each key. */
const spareBits = 3;

/**
 * The first key that an earlier item has too.
 *
 * A set of 200,000 strings takes several times as long as counting their hashes, so only keys with similar hashes are put into one.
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

/** @returns Whether the hash of the key at a place begins like that of another one. */
function sharesHash(items: KeyedList): (place: number) => boolean {
  const shift = Math.clz32(items.length) - spareBits;
  const counts = new Uint8ClampedArray(2 ** (32 - shift));
  const counterOf = (place: number): number =>
    (items.hashAt?.(place) ?? textHash(items.at(place)?.key ?? '')) >>> shift;
  for (let place = 0; place < items.length; place += 1) {
    const counter = counterOf(place);
    counts[counter] = (counts[counter] ?? 0) + 1;
  }
  return (place) => (counts[counterOf(place)] ?? 0) > 1;
}
