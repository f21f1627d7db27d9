import { compactJson } from '../../../client/src/exact-json.js';
import { isObject } from '../input.js';

/** The members of a response that can hold bytes, each with the member that says so. */
const encodingMembers: Readonly<Record<string, string>> = { value: 'encoding', previous: 'previousEncoding' };

/** A stored value as people read it: a string as it is, bytes in base64, anything else in JSON. */
export function textOf(value: unknown): string {
  if (value instanceof Uint8Array) {
    return `base64:${base64Of(value)}`;
  }
  const json = compactJson(value);
  return json.startsWith('"') ? (JSON.parse(json) as string) : json;
}

/** A result on one line, with bytes in the form of the HTTP API. */
export function jsonLine(result: unknown): string {
  return compactJson(withBase64(result));
}

export function base64Of(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('base64');
}

function withBase64(result: unknown): unknown {
  if (Array.isArray(result)) {
    return result.map(withBase64);
  }
  if (!isObject(result)) {
    return result;
  }
  // The spread keeps the symbol under which a stored JSON value has its text.
  const copy: Record<string, unknown> = { ...result };
  for (const [name, member] of Object.entries(result)) {
    if (member instanceof Uint8Array) {
      copy[name] = base64Of(member);
      copy[encodingMembers[name] ?? 'encoding'] = 'base64';
    } else {
      copy[name] = withBase64(member);
    }
  }
  return copy;
}
