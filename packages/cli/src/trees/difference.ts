import { compactJson, rawJson } from '../../../client/src/exact-json.js';
import type { Item, RaftdbClient } from '../../../client/src/index.js';
import { foreignText } from '../moving/entry.js';
import type { Entry, Origin } from '../moving/entry.js';
import { lifetimeOf } from '../moving/expiring-keys.js';
import type { Tree } from './read-tree.js';

export type KeyRevision = Pick<Item, 'key' | 'modRevision'>;

/** What an import has to do. */
export interface Difference {
  readonly added: readonly Entry[];
  /** Includes equal values that would expire: imported keys are permanent. */
  readonly changed: readonly Entry[];
  readonly deleted: readonly KeyRevision[];
  /** Keys with a lease or a TTL that pruning spares. They belong to running programs, as locks and registrations do. */
  readonly kept: readonly string[];
}

export async function differenceTo(
  client: RaftdbClient,
  { prefix, source, entries, skipped }: Tree,
  { prune = false }: { readonly prune?: boolean },
): Promise<Difference> {
  const missing = new Map(entries);
  const skippedKeys = new Set(skipped.map(({ key }) => key));
  const changed: Entry[] = [];
  const deleted: KeyRevision[] = [];
  const kept: string[] = [];
  for await (const item of currentItems(client, prefix)) {
    const { key, modRevision, value } = item;
    const entry = entries.get(key);
    const expires = lifetimeOf(item) === 'expiring';
    missing.delete(key);
    if (entry !== undefined) {
      if (expires || !isStoredAs(entry, value, source)) {
        changed.push(entry);
      }
    } else if (prune && expires) {
      kept.push(key);
    } else if (prune && !skippedKeys.has(key)) {
      deleted.push({ key, modRevision });
    }
  }
  return { added: [...missing.values()], changed, deleted, kept };
}

/** `list` would read later pages at a revision, which shows neither leases nor TTLs. */
async function* currentItems(client: RaftdbClient, prefix: string): AsyncGenerator<Item, void> {
  let after: string | undefined;
  do {
    const { items, next } = await client.page(prefix, { after, level: 'consistent' });
    yield* items;
    after = next ?? undefined;
  } while (after !== undefined);
}

/** Ignores whitespace between JSON tokens, and how a string value is escaped. */
function isStoredAs(entry: Entry, value: unknown, source: Origin): boolean {
  if (value instanceof Uint8Array) {
    return ('bytes' in entry ? entry.bytes : foreignText(entry, source))?.equals(value) === true;
  }
  if ('bytes' in entry) {
    return false;
  }
  const stored = compactJson(value);
  return stored.startsWith('"')
    ? JSON.parse(stored) === JSON.parse(entry.json)
    : stored === compactJson(rawJson(entry.json));
}
