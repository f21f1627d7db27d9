import { toBase64 } from '../../lib/bytes.js';
import type { Value } from '../commands/values.js';

/* The only place where a stored value becomes JSON. The results of transactions contain this text, so it is replicated. */

/** A part of a JSON text. Bytes are UTF-8, and may be a view of the store. */
export type JsonText = string | Uint8Array;

/** The member that marks the base64 of another one. */
const encodingMembers = { value: ',"encoding":"base64"', previous: ',"previousEncoding":"base64"' } as const;

/** The text that was given, or bytes as a string in base64. */
export function valueJson({ value, isBytes }: Value): JsonText {
  return isBytes === true ? `"${toBase64(value)}"` : value;
}

/** What must follow the member with this name and value: nothing, or a comma and a member that names the encoding. */
export function encodingMember({ isBytes }: Value, name: keyof typeof encodingMembers = 'value'): string {
  return isBytes === true ? encodingMembers[name] : '';
}

/** The length of {@link valueJson} in bytes. */
export function jsonLength({ value, isBytes }: Value): number {
  return isBytes === true ? 4 * Math.ceil(value.length / 3) + 2 : value.length;
}
