import { hasCode, rawJson } from 'raftdb-client';
import type { Item, Lifetime, PutOptions, RaftdbClient, ReadOptions } from 'raftdb-client';
import { requireJson } from '../lib/json-text.js';
import { fileOf, isSameValue, valueFrom } from '../lib/value.js';
import type { Value } from '../lib/value.js';
import type { Permissions } from '../session/permissions.js';

export interface StoredKey extends Omit<Item, 'value'> {
  readonly value: Value;
  /** The lock that this key holds. Any write to the key would break it. */
  readonly lock?: string | undefined;
}

type KeyReader = Pick<RaftdbClient, 'getItem' | 'locks'>;

/** What the parts of the key panel get. */
export interface KeyProps {
  readonly name: string;
  /** Null: the key does not exist. */
  readonly stored: StoredKey | null;
  /** Resolves when `stored` has been read again. With the revision of a write, it is never older than that. */
  readonly onWritten: (revision?: number) => Promise<void>;
}

/** Writing the key of a lock's holder would end the lock. */
export function isEditable(permissions: Permissions, name: string, stored: StoredKey | null): boolean {
  return permissions.canWrite(name) && stored?.lock === undefined;
}

export interface Write {
  /** What the user saw; null: that the key did not exist. */
  readonly base: StoredKey | null;
  readonly value: Value;
  /** Is sent in place of `value`, so that a text which exceeds the limit only by its escapes is stored as bytes. */
  readonly file?: Uint8Array | undefined;
  /** Without it, the key keeps its lease or its remaining time. */
  readonly lifetime?: Lifetime | undefined;
  /** Overwrites any later value too. A key that was deleted meanwhile is still a conflict, because it may have had a TTL. */
  readonly insists?: boolean;
}

export type SaveResult =
  | { readonly kind: 'saved'; readonly revision: number }
  | { readonly kind: 'conflict'; readonly current: StoredKey | null };

/** Reads a key at the serving node. With `known`, which needs permission to list, an unchanged value is not sent again. */
export async function followKey(
  client: RaftdbClient,
  name: string,
  { known, ...given }: Pick<ReadOptions, 'minRevision' | 'signal'> & { readonly known: StoredKey | null | undefined },
): Promise<StoredKey | null> {
  const options = { ...given, level: 'stale' } as const;
  if (known) {
    const [first] = (await client.page(name, { ...options, pageSize: 1, keysOnly: true })).items;
    if (first?.key === name && first.modRevision === known.modRevision) {
      return { ...known, ...first, value: known.value };
    }
  }
  return readKey(client, name, options);
}

/**
 * Writes a value unless the key has changed since its base.
 *
 * @throws InvalidJsonError; Error if the key holds a lock; RaftdbError.
 */
export async function saveKey(
  client: KeyReader & Pick<RaftdbClient, 'put' | 'putRaw'>,
  name: string,
  { base, value, file, lifetime, insists }: Write,
): Promise<SaveResult> {
  const sent = sendable(value);
  const current = await readKey(client, name, { level: 'consistent' });
  const condition = conditionOf(base, current, insists === true);
  if (condition === null) {
    return { kind: 'conflict', current };
  }
  if (current?.lock !== undefined) {
    throw new Error('This key holds a lock, which a write would break. Nothing was changed.');
  }
  const options = lifetime ? { ifRevision: condition.ifRevision, ...lifetime } : condition;
  try {
    const { revision } = await (file ? client.putRaw(name, file, options) : client.put(name, sent, options));
    return { kind: 'saved', revision };
  } catch (error) {
    if (!hasCode(error, 'CONDITION_FAILED')) {
      throw error;
    }
    return { kind: 'conflict', current: await readKey(client, name, { level: 'consistent' }) };
  }
}

/** Explains a conflict that can be the user's own write, whose response was lost. Null for any other. */
export function alreadySaved(current: StoredKey | null, { value, file }: Pick<Write, 'value' | 'file'>): string | null {
  const written = typeof value === 'string' ? value.trim() : value;
  const isSaved = current && (file ? isSameValue(fileOf(current.value), file) : isSameValue(current.value, written));
  return isSaved ? 'It already has your value, perhaps from an earlier attempt to save it.' : null;
}

/** @throws InvalidJsonError. */
function sendable(value: Value): unknown {
  if (typeof value !== 'string') {
    return value;
  }
  requireJson(value);
  return rawJson(value.trim());
}

export async function readKey(client: KeyReader, name: string, options: ReadOptions): Promise<StoredKey | null> {
  const item = await client.getItem(name, options);
  if (item === undefined) {
    return null;
  }
  return { ...item, value: valueFrom(item.value), lock: await lockHeldBy(client, item, options) };
}

/** A holder's key is named `NAME/LEASE` and never rewritten. Other keys can be named like that too. */
async function lockHeldBy(
  client: KeyReader,
  { key, lease, version }: Item,
  options: ReadOptions,
): Promise<string | undefined> {
  if (lease === undefined || version !== 1 || !key.endsWith(`/${lease}`)) {
    return undefined;
  }
  const name = key.slice(0, -lease.length - 1);
  try {
    const { value: first } = await client.locks(`${name}/`, { ...options, pageSize: 1 }).next();
    return first?.name === name && first.lease === lease ? name : undefined;
  } catch (error) {
    // A token that cannot list the lock gets the safe assumption.
    if (hasCode(error, 'FORBIDDEN')) {
      return name;
    }
    throw error;
  }
}

/** What overwrites only the base and keeps its lifetime; null if that is already known to fail. */
function conditionOf(
  base: StoredKey | null,
  current: StoredKey | null,
  insists: boolean,
): Pick<PutOptions, 'ifRevision' | 'keepTtl'> | null {
  if (insists && current !== null) {
    return { ifRevision: '*', keepTtl: true };
  }
  const ifRevision = base?.modRevision ?? 0;
  return (current?.modRevision ?? 0) === ifRevision
    ? { ifRevision, ...(isExpiring(current) && { keepTtl: true }) }
    : null;
}

export function isExpiring(stored: StoredKey | null): boolean {
  return (stored?.lease ?? stored?.remainingMs) !== undefined;
}
