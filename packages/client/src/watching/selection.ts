import { encode } from '../keys.js';

/** A node accepts 16 KiB of request line and headers, and 1,000 keys and prefixes. */
const queryBytesMax = 15_800;
const partsMax = 1000;

/** A query that was refused as too long shrinks to this part. */
const shortenedPart = 3 / 4;

export interface Selected {
  /** The keys to watch. */
  readonly keys?: string | readonly string[] | undefined;
  /** The prefixes to watch. Omit both `keys` and `prefixes` to watch all keys. */
  readonly prefixes?: string | readonly string[] | undefined;
}

interface Part {
  readonly kind: 'key' | 'prefix';
  readonly name: string;
}

/** What a watch requests. */
export interface Selection {
  readonly query: string;
  /** Whether the caller asked for a key that the query covers. */
  readonly includes: (change: { readonly key: string }) => boolean;
  /** The same with a shorter query, which leaves more room for headers; null if there is none. */
  readonly shortened: () => Selection | null;
}

/** @throws TypeError for empty lists, which a node would take as a request for all keys. */
export function requireSelection({ keys, prefixes }: Selected): void {
  if ((keys ?? prefixes) !== undefined && [keys ?? [], prefixes ?? []].flat().length === 0) {
    throw new TypeError(
      'watch: the list of keys and prefixes is empty. Name at least one, or omit both options to watch all keys.',
    );
  }
}

/**
 * Names that do not fit into one request are replaced by their longest common prefixes, and the client filters the changes. Several
 * requests would lose the order of revisions.
 */
export function selectionOf(selected: Selected, bytesMax = queryBytesMax): Selection {
  const keys = new Set([selected.keys ?? []].flat());
  const prefixes = [selected.prefixes ?? []].flat();
  let parts = [
    ...[...keys].map((name): Part => ({ kind: 'key', name })),
    ...prefixes.map((name): Part => ({ kind: 'prefix', name })),
  ];
  const shortened = (): Selection | null =>
    parts.length <= 1 ? null : selectionOf(selected, queryFor(parts).length * shortenedPart);
  if (fits(parts, bytesMax)) {
    return { query: queryFor(parts), shortened, includes: () => true };
  }
  parts.sort((left, right) => (left.name < right.name ? -1 : 1));
  while (!fits(parts, bytesMax)) {
    parts = mergeClosest(parts);
  }
  return {
    query: queryFor(parts),
    shortened,
    includes: ({ key }) => keys.has(key) || prefixes.some((prefix) => key.startsWith(prefix)),
  };
}

/** A single name that is too long is left for the node to refuse. */
function fits(parts: readonly Part[], bytesMax: number): boolean {
  return parts.length <= 1 || (parts.length <= partsMax && queryFor(parts).length <= bytesMax);
}

function queryFor(parts: readonly Part[]): string {
  return parts.map(({ kind, name }) => `${kind}=${encode(name)}`).join('&');
}

/** Merges the neighbors that have the most in common. */
function mergeClosest(sorted: readonly Part[]): Part[] {
  const shared = sorted.map(({ name }, index) => sharedLength(name, sorted[index - 1]?.name ?? ''));
  const longest = shared.reduce((left, right) => Math.max(left, right));
  const merged: Part[] = [];
  for (const [index, part] of sorted.entries()) {
    if (index > 0 && shared[index] === longest) {
      merged[merged.length - 1] = { kind: 'prefix', name: part.name.slice(0, longest) };
    } else {
      merged.push(part);
    }
  }
  return merged;
}

/** Compares code points, so that a prefix never ends inside a surrogate pair. */
function sharedLength(left: string, right: string): number {
  let length = 0;
  while (length < left.length && left.codePointAt(length) === right.codePointAt(length)) {
    length += 1;
  }
  return length;
}
