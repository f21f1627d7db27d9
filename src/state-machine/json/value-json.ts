import { encodeText } from '../../shared/lib/bytes.js';
import type { Value } from '../commands/values.js';

/* The only place where a stored value becomes JSON. The results of transactions contain this text, so it is replicated. */

/** RFC 4648 §4. */
const base64Digits = encodeText('ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/');
const quote = 0x22;
const padding = 0x3d;

/** The member that marks the base64 of another one. */
const encodingMembers = { value: ',"encoding":"base64"', previous: ',"previousEncoding":"base64"' } as const;

/** In UTF-8: the text that was given, as the same view, or bytes as a string in base64. */
export function valueJson({ value, isBytes }: Value): Uint8Array {
  return isBytes === true ? base64String(value) : value;
}

/** What must follow the member with this name and value: nothing, or a comma and a member that names the encoding. */
export function encodingMember({ isBytes }: Value, name: keyof typeof encodingMembers = 'value'): string {
  return isBytes === true ? encodingMembers[name] : '';
}

/** The length of {@link valueJson} in bytes. */
export function jsonLength({ value, isBytes }: Value): number {
  return isBytes === true ? 4 * Math.ceil(value.length / 3) + 2 : value.length;
}

function base64String(bytes: Uint8Array): Uint8Array {
  const json = new Uint8Array(jsonLength({ value: bytes, isBytes: true }));
  const end = json.length - 1;
  for (let from = 0, to = 1; to < end; from += 3) {
    const group = ((bytes[from] ?? 0) << 16) | ((bytes[from + 1] ?? 0) << 8) | (bytes[from + 2] ?? 0);
    for (let shift = 18; shift >= 0; shift -= 6, to += 1) {
      json[to] = base64Digits[(group >> shift) & 0x3f] ?? 0;
    }
  }
  json.fill(padding, end - ((3 - (bytes.length % 3)) % 3), end);
  json[0] = quote;
  json[end] = quote;
  return json;
}
