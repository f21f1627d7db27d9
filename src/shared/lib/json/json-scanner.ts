import { decodeTextAt } from '../bytes.js';
import { PackedEntries } from '../packed-entries.js';
import type { Entries, Span } from '../packed-entries.js';
import { repeatedKey } from '../repeated-key.js';
import { JsonCursor } from './json-cursor.js';

/** Limits of a scan. */
export interface JsonScanOptions {
  /** Maximum nesting depth of arrays and objects; 0: only scalars. At most a few thousand, since the scan recurses. */
  readonly depthMax: number;
}

/**
 * Why a body is refused. `offset` is the byte at which the scan stopped.
 *
 * - `notJson`: not a JSON text (RFC 8259) in well-formed UTF-8, or one with a lone surrogate, escaped or not.
 * - `tooDeep`: nested deeper than allowed; the rest was not read.
 */
export interface JsonFault {
  readonly kind: 'notJson' | 'tooDeep';
  readonly offset: number;
  /** Name of the member whose value has the fault, if the body is an object of members. */
  readonly key?: string;
}

export type ScannedValue = { readonly kind: 'value'; readonly value: Uint8Array } | JsonFault;

export type ScannedMembers =
  | { readonly kind: 'members'; readonly members: Entries }
  | { readonly kind: 'notAnObject' }
  | { readonly kind: 'emptyObject' }
  | { readonly kind: 'duplicateKey'; readonly key: string }
  | JsonFault;

/** Finds the one JSON value in `body`. The result is its exact text, without the white space around it, as a view. */
export function scanValue(body: Uint8Array, options: JsonScanOptions): ScannedValue {
  const cursor = new JsonCursor(body, options.depthMax);
  cursor.skipSpace();
  const start = cursor.offset;
  if (!cursor.skipValue()) {
    return faultOf(cursor);
  }
  const value = body.subarray(start, cursor.offset);
  cursor.skipSpace();
  return cursor.isAtEnd ? { kind: 'value', value } : faultOf(cursor);
}

/**
 * Finds the members of the JSON object that `body` holds. Each value is a view of its exact text, without the white space around it.
 *
 * The object itself does not count towards the depth, so a value may be nested as deep here as in {@link scanValue}.
 * Keys are compared with escapes resolved. Only the outermost object's keys must differ.
 */
export function scanMembers(body: Uint8Array, options: JsonScanOptions): ScannedMembers {
  const cursor = new JsonCursor(body, options.depthMax);
  cursor.skipSpace();
  if (!cursor.take(openBrace)) {
    const other = scanValue(body, options);
    return other.kind === 'value' ? { kind: 'notAnObject' } : other;
  }
  const packed = new PackedEntries(body, decodeName);
  cursor.skipSpace();
  if (!cursor.take(closeBrace)) {
    do {
      const fault = scanMember(cursor, body, packed);
      if (fault !== null) {
        return fault;
      }
    } while (cursor.take(comma));
    if (!cursor.take(closeBrace)) {
      return faultOf(cursor);
    }
  }
  cursor.skipSpace();
  if (!cursor.isAtEnd) {
    return faultOf(cursor);
  }
  const members = packed.finish();
  const key = repeatedKey(members);
  if (key !== undefined) {
    return { kind: 'duplicateKey', key };
  }
  return members.length === 0 ? { kind: 'emptyObject' } : { kind: 'members', members };
}

export const openBrace = 0x7b;
export const closeBrace = 0x7d;
export const comma = 0x2c;

/** Reads a member and the white space after it, and adds it to `members`. */
function scanMember(cursor: JsonCursor, body: Uint8Array, members: PackedEntries): JsonFault | null {
  cursor.skipSpace();
  const keyStart = cursor.offset;
  if (!cursor.skipName()) {
    return faultOf(cursor);
  }
  const name = { from: keyStart + 1, until: cursor.nameEnd - 1 };
  const valueStart = cursor.offset;
  if (!cursor.skipValue()) {
    return { ...faultOf(cursor), key: decodeName(body, name) };
  }
  members.add(name, { from: valueStart, until: cursor.offset });
  cursor.skipSpace();
  return null;
}

/** The span is without the quotes. */
function decodeName(body: Uint8Array, { from, until }: Span): string {
  const unquoted = decodeTextAt(body, { from, until });
  return unquoted.includes('\\') ? decodeString(body, from - 1, until + 1) : unquoted;
}

/** The text that a JSON string stands for. @param quoted - Has a valid one, with its quotes, from `from` to before `until`. */
export function decodeString(quoted: Uint8Array, from = 0, until = quoted.length): string {
  const text = decodeTextAt(quoted, { from, until });
  return text.includes('\\') ? (JSON.parse(text) as string) : text.slice(1, -1);
}

export function faultOf(cursor: JsonCursor): JsonFault {
  return { kind: cursor.isTooDeep ? 'tooDeep' : 'notJson', offset: cursor.offset };
}
