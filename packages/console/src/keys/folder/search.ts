import type { RaftdbClient } from 'raftdb-client';
import type { Scope } from '../../session/permissions.js';
import { compareNames } from '../names.js';

export const namesPerStep = 20_000;
const namesPerRequest = 2000;

/** A single key, or the keys with a prefix. */
export interface Range {
  readonly kind: 'key' | 'prefix';
  readonly name: string;
  readonly after?: string | undefined;
}

interface Named {
  readonly key: string;
}

/** Reads one page of a range. */
export type Source<Entry> = (
  client: RaftdbClient,
  range: Range,
  signal: AbortSignal,
) => Promise<{ readonly entries: readonly Entry[]; readonly next: string | null }>;

export interface Search<Entry extends Named> {
  readonly source: Source<Entry>;
  readonly isMatch: (entry: Entry) => boolean;
  readonly matches: readonly Entry[];
  readonly searched: number;
  /** A range had several pages. */
  readonly isLarge: boolean;
  /** Every readable name up to this one was searched. */
  readonly last: string;
  /** What remains, in the order of the store. */
  readonly ranges: readonly Range[];
}

/** Looks for a substring, whatever its case and Unicode composition. */
export function newSearch<Entry extends Named>(
  source: Source<Entry>,
  { prefixes, keys }: Scope,
  text: string,
): Search<Entry> {
  const wanted = folded(text);
  const ranges = [
    ...prefixes.map((name): Range => ({ kind: 'prefix', name })),
    ...keys.map((name): Range => ({ kind: 'key', name })),
  ].sort((one, other) => compareNames(one.name, other.name));
  const isMatch = ({ key }: Entry): boolean => folded(key).includes(wanted);
  return { source, isMatch, matches: [], searched: 0, isLarge: false, last: '', ranges };
}

/**
 * Searches about {@link namesPerStep} more names. Each request sees the state of its own moment. The names that a node steps over do not
 * count: they are those of deleted keys, which its history bounds.
 */
export async function continueSearch<Entry extends Named>(
  client: RaftdbClient,
  from: Search<Entry>,
  signal: AbortSignal,
): Promise<Search<Entry>> {
  let search = from;
  while (search.searched - from.searched < namesPerStep && search.ranges[0]) {
    const range = search.ranges[0];
    const { entries, next } = await search.source(client, range, signal);
    search = {
      ...search,
      matches: [...search.matches, ...entries.filter(search.isMatch)],
      searched: search.searched + entries.length,
      isLarge: search.isLarge || next !== null,
      last: next ?? entries.at(-1)?.key ?? search.last,
      ranges: next === null ? search.ranges.slice(1) : search.ranges.with(0, { ...range, after: next }),
    };
  }
  return search;
}

/** The keys that exist. */
export const presentKeys: Source<Named> = async (client, { kind, name, after }, signal) => {
  const options = { level: 'stale', signal } as const;
  if (kind === 'key') {
    // The permission for a single key does not allow a listing.
    return { entries: (await client.getItem(name, options)) ? [{ key: name }] : [], next: null };
  }
  const { items, next } = await client.page(name, { ...options, after, pageSize: namesPerRequest, keysOnly: true });
  return { entries: items, next };
};

/** Lower case would depend on a letter's place in its word, as with the Greek sigma. */
function folded(text: string): string {
  return text.toUpperCase().normalize();
}
