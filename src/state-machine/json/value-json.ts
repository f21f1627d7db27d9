import { encodeText } from '../../shared/lib/bytes.js';
import type { Value } from '../commands/values.js';

/* The only place where a stored value becomes JSON. The results of transactions contain this text, so it is replicated. */

/** The member that marks the base64 of another one. */
const encodingMembers = { value: ',"encoding":"base64"', previous: ',"previousEncoding":"base64"' } as const;

/** In UTF-8: the text that was given, as the same view, or bytes as a string in base64 (RFC 4648 §4). */
export function valueJson({ value, isBytes }: Value): Uint8Array {
  return isBytes === true ? encodeText(`"${value.toBase64()}"`) : value;
}

/** What must follow the member with this name and value: nothing, or a comma and a member that names the encoding. */
export function encodingMember({ isBytes }: Value, name: keyof typeof encodingMembers = 'value'): string {
  return isBytes === true ? encodingMembers[name] : '';
}

/** The length of {@link valueJson} in bytes. */
export function jsonLength({ value, isBytes }: Value): number {
  return isBytes === true ? 4 * Math.ceil(value.length / 3) + 2 : value.length;
}
