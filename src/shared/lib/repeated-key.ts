import { hashWith, textHash } from './text-hash.js';

/** An array, or a list that creates each item when it is read. */
interface KeyedList {
  readonly length: number;
  readonly areKeysDistinct?: boolean;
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
  if (items.length < 2 || items.areKeysDistinct === true) {
    return undefined;
  }
  const hashAt = (place: number): number => items.hashAt?.(place) ?? textHash(items.at(place)?.key ?? '');
  const suspects = items.length <= directKeysMax ? null : suspectsOf(items.length, hashAt);
  const seen = new Set<string>();
  for (let number = 0; number < (suspects ?? items).length; number += 1) {
    const key = items.at(suspects?.[number] ?? number)?.key;
    if (key !== undefined && seen.size === seen.add(key).size) {
      return key;
    }
  }
  return undefined;
}

/** Each of the two rounds leaves about a tenth of the keys that are unique. */
function suspectsOf(count: number, hashAt: (place: number) => number): number[] {
  const first = withSimilarHash(count, hashAt);
  const second = withSimilarHash(first.length, (number) => hashWith(hashAt(first[number] ?? 0), 0));
  return second.map((number) => first[number] ?? 0);
}

/** The places, in order, whose hash begins like that of another one. */
function withSimilarHash(count: number, hashAt: (place: number) => number): number[] {
  const shift = Math.clz32(count) - spareBits;
  const counts = new Uint8ClampedArray(2 ** (32 - shift));
  for (let place = 0; place < count; place += 1) {
    const counter = hashAt(place) >>> shift;
    counts[counter] = (counts[counter] ?? 0) + 1;
  }
  const places: number[] = [];
  for (let place = 0; place < count; place += 1) {
    if ((counts[hashAt(place) >>> shift] ?? 0) > 1) {
      places.push(place);
    }
  }
  return places;
}
