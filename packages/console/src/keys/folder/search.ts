import type { RaftdbClient } from 'raftdb-client';
import type { Scope } from '../../session/permissions.js';
import { compareNames } from '../names.js';

export const namesPerStep = 20_000;
const namesPerRequest = 2000;

/** A single key, or the keys with a prefix. */
interface Range {
  readonly kind: 'key' | 'prefix';
  readonly name: string;
  readonly after?: string;
}

export interface Search {
  readonly isMatch: (name: string) => boolean;
  readonly matches: readonly string[];
  readonly searched: number;
  /** Every readable name up to this one was searched. */
  readonly last: string;
  /** What remains, in the order of the store. */
  readonly ranges: readonly Range[];
}

/** Looks for a substring, whatever its case and Unicode composition. */
export function newSearch({ prefixes, keys }: Scope, text: string): Search {
  const wanted = folded(text);
  const ranges = [
    ...prefixes.map((name): Range => ({ kind: 'prefix', name })),
    ...keys.map((name): Range => ({ kind: 'key', name })),
  ].sort((one, other) => compareNames(one.name, other.name));
  return { isMatch: (name) => folded(name).includes(wanted), matches: [], searched: 0, last: '', ranges };
}

/** Searches up to {@link namesPerStep} more names. Each request sees the state of its own moment. */
export async function continueSearch(client: RaftdbClient, from: Search, signal: AbortSignal): Promise<Search> {
  let search = from;
  let namesLeft = namesPerStep;
  while (namesLeft > 0 && search.ranges[0]) {
    const range = search.ranges[0];
    const pageSize = Math.min(namesLeft, namesPerRequest);
    const { names, next } = await readNames(client, range, { pageSize, signal });
    // A short page that is not the last counts in full: the node has stepped over deleted keys.
    namesLeft -= next === null ? names.length : pageSize;
    search = {
      ...search,
      matches: [...search.matches, ...names.filter(search.isMatch)],
      searched: search.searched + names.length,
      last: next ?? names.at(-1) ?? search.last,
      ranges: next === null ? search.ranges.slice(1) : search.ranges.with(0, { ...range, after: next }),
    };
  }
  return search;
}

/** Lower case would depend on a letter's place in its word, as with the Greek sigma. */
function folded(text: string): string {
  return text.toUpperCase().normalize();
}

async function readNames(
  client: RaftdbClient,
  { kind, name, after }: Range,
  { pageSize, signal }: { readonly pageSize: number; readonly signal: AbortSignal },
): Promise<{ readonly names: readonly string[]; readonly next: string | null }> {
  if (kind === 'key') {
    // The permission for a single key does not allow a listing.
    return { names: (await client.getItem(name, { level: 'stale', signal })) ? [name] : [], next: null };
  }
  const { items, next } = await client.page(name, { after, pageSize, keysOnly: true, level: 'stale', signal });
  return { names: items.map(({ key }) => key), next };
}
