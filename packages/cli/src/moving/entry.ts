import type { Source } from './detect-source.js';

/** A key with a JSON text or with bytes. */
export type Entry = { readonly key: string; readonly json: string } | { readonly key: string; readonly bytes: Buffer };

/** A key that raftdb cannot store. */
export interface Skipped {
  readonly key: string;
  readonly why: string;
}

/**
 * In an export it follows the key of a bytes value. No key contains NUL, so no JSON value is mistaken for bytes, and a raftctl
 * before 0.4.0 reports an invalid key instead of storing the base64 as a string.
 */
export const bytesSuffix = '\0base64';

/** A text from etcd or Consul is a file: if only its JSON escapes exceed the value limit, it is stored as bytes. Null for other entries. */
export function foreignText(entry: Entry, source: Source): Buffer | null {
  return source !== 'raftdb' && 'json' in entry && entry.json.startsWith('"')
    ? Buffer.from(JSON.parse(entry.json) as string)
    : null;
}
