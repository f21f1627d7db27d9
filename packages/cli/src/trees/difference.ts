import { compactJson, rawJson } from '../../../client/src/exact-json.js';
import type { Item, Page, RaftdbClient } from '../../../client/src/index.js';
import { foreignText, isRecovery } from '../import-export/entry.js';
import type { Entry, Origin } from '../import-export/entry.js';
import { lifetimeOf } from '../import-export/expiring-keys.js';
import type { Tree } from './read-tree.js';

export type KeyRevision = Pick<Item, 'key' | 'modRevision'>;
export type Revisions = Pick<Item, 'createRevision' | 'modRevision'>;

/** What an import has to do. */
export interface Difference extends Pick<Tree, 'deadlines'> {
  /** Of the store when it was compared. For a single key, that of its last write. */
  readonly revision: number;
  readonly added: readonly Entry[];
  /** Includes equal values of which only one expires. */
  readonly changed: readonly Entry[];
  /** The revisions of the changed keys. */
  readonly replaced: ReadonlyMap<string, Revisions>;
  readonly deleted: readonly KeyRevision[];
  /** Keys with a lease or a TTL that pruning or a recovery spares. They belong to running programs, as locks and registrations do. */
  readonly kept: readonly string[];
  /** Keys that stay below an imported key, and so take precedence over its value in `LiveConfig`. */
  readonly overriding: readonly string[];
  /** With `--diff`, the stored values of the changed and deleted keys. */
  readonly previous: ReadonlyMap<string, unknown>;
}

export async function differenceTo(
  client: RaftdbClient,
  { prefix, isSingleKey, source, entries, deadlines, skipped, excludes }: Tree,
  { prune, diff }: { readonly prune?: boolean; readonly diff?: boolean },
): Promise<Difference> {
  const missing = new Map(entries);
  const skippedKeys = new Set(skipped.map(({ key }) => key));
  const changed: Entry[] = [];
  const replaced = new Map<string, Revisions>();
  const deleted: KeyRevision[] = [];
  const kept: string[] = [];
  const others: string[] = [];
  const previous = new Map<string, unknown>();
  const remember = ({ key, value }: Item): void => {
    if (diff === true) {
      previous.set(key, value);
    }
  };
  const isUnchanged = (entry: Entry, value: unknown): boolean =>
    deadlines?.has(entry.key) !== true && isStoredAs(entry, value, source);
  const compare = (item: Item): void => {
    const { key, createRevision, modRevision, value } = item;
    const entry = entries.get(key);
    const expires = lifetimeOf(item) === 'expiring';
    missing.delete(key);
    if (expires && (entry === undefined ? prune === true : isRecovery(source))) {
      kept.push(key);
    } else if (entry !== undefined) {
      if (expires || !isUnchanged(entry, value)) {
        changed.push(entry);
        replaced.set(key, { createRevision, modRevision });
        remember(item);
      }
    } else if (prune === true && !skippedKeys.has(key) && excludes?.(key) !== true) {
      deleted.push({ key, modRevision });
      remember(item);
    } else {
      others.push(key);
    }
  };
  let revision = 0;
  for await (const page of isSingleKey === true ? currentKey(client, prefix) : currentPages(client, prefix)) {
    page.items.forEach(compare);
    revision = page.revision;
  }
  const overriding = others.filter((key) =>
    [...key.matchAll(/\//g)].some(({ index }) => entries.has(key.slice(0, index))),
  );
  return { revision, added: [...missing.values()], changed, replaced, deleted, kept, overriding, previous, deadlines };
}

/** A listing would need permission for the whole prefix. */
async function* currentKey(client: RaftdbClient, key: string): AsyncGenerator<Pick<Page, 'items' | 'revision'>, void> {
  const item = await client.getItem(key, { level: 'consistent' });
  if (item !== undefined) {
    yield { items: [item], revision: item.modRevision };
  }
}

/** `list` would read later pages at a revision, which shows neither leases nor TTLs. */
async function* currentPages(client: RaftdbClient, prefix: string): AsyncGenerator<Page, void> {
  let after: string | undefined;
  do {
    const page = await client.page(prefix, { after, level: 'consistent' });
    yield page;
    after = page.next ?? undefined;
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
