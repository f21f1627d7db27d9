import type { Format } from '../documents/formats.js';
import type { Source } from './detect-source.js';

/** What entries are read from: an export, a tree, or an earlier state of a cluster. */
export type Origin = Source | 'directory' | Format | 'history' | 'backup';

/** A key and its value, as serialized JSON or as bytes. */
export type Entry = { readonly key: string; readonly json: string } | { readonly key: string; readonly bytes: Buffer };

/** A key that raftdb cannot store. */
export interface Skipped {
  readonly key: string;
  readonly why: string;
}

/** The reasons for skipping a key that is not data, so that the import is complete without it. */
export const omissions = {
  leased: 'it belongs to a lease',
  locked: 'it is locked by a session',
  folder: 'it is a folder without a value',
} as const;

/** In an export, this suffix marks the key of a binary value. No key contains NUL, so no JSON value is mistaken for bytes. */
export const bytesSuffix = '\0base64';

/** The default of `value-bytes-max`. The dry run of an export assumes it, because it must also work without a cluster. */
const defaultValueBytesMax = 2 ** 20;

/** Unlike an import, a recovery never replaces a key that has a lease or a TTL. */
export function isRecovery(source: Origin): boolean {
  return source === 'history' || source === 'backup';
}

/** For messages: what the keys had that a recovery skips. */
export function skippedLifetimes(source: Origin): string {
  return source === 'backup' ? 'a lease or an expired or unknown TTL' : 'a lease or TTL';
}

export function isExport(source: Origin): source is Source {
  return source === 'raftdb' || source === 'etcd' || source === 'consul';
}

/** The bytes that an entry counts towards the size limit of a tree. */
export function bytesOf(entry: Entry): number {
  return Buffer.byteLength(entry.key) + Buffer.byteLength('json' in entry ? entry.json : entry.bytes);
}

/** Null if a cluster with default settings accepts the size of the value. */
export function beyondDefaultLimit(entry: Entry, source: Origin): Skipped | null {
  const bytes = Buffer.byteLength(foreignText(entry, source) ?? ('json' in entry ? entry.json : entry.bytes));
  return bytes > defaultValueBytesMax
    ? { key: entry.key, why: `it is larger than ${defaultValueBytesMax} bytes, the default of value-bytes-max` }
    : null;
}

/**
 * The UTF-8 bytes of a string from etcd, Consul or a directory; null for other entries. Such a string is treated as a
 * file: if it exceeds the value limit only because of its JSON escapes, it is stored as bytes.
 */
export function foreignText(entry: Entry, source: Origin): Buffer | null {
  return ['etcd', 'consul', 'directory'].includes(source) && 'json' in entry && entry.json.startsWith('"')
    ? Buffer.from(JSON.parse(entry.json) as string)
    : null;
}
