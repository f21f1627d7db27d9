import { exactJson } from 'raftdb-client';

/** JSON text, or bytes. JSON stays unparsed, because parsing would round numbers and reorder members. */
export type Value = string | Uint8Array;

/** Converts a value of a response. */
export function valueFrom(received: unknown): Value {
  return received instanceof Uint8Array ? received : exactJson.stringify(received);
}

export function typeOf(value: Value): 'JSON' | 'string' | 'bytes' {
  if (typeof value !== 'string') {
    return 'bytes';
  }
  return /^\s*"/.test(value) ? 'string' : 'JSON';
}

/** The contents of a JSON string; undefined for anything else, including invalid JSON. */
export function stringIn(value: Value | undefined): string | undefined {
  try {
    return typeof value === 'string' && typeOf(value) === 'string' ? (JSON.parse(value) as string) : undefined;
  } catch {
    return undefined;
  }
}

/** What `GET ?raw=true` returns for the value. */
export function fileOf(value: Value): Uint8Array {
  return typeof value === 'string' ? new TextEncoder().encode(stringIn(value) ?? value) : value;
}

export function isSameValue(one: Value, other: Value): boolean {
  return typeof one === 'string' || typeof other === 'string' ? one === other : firstDifference(one, other) === -1;
}

/** -1 if the bytes are equal. */
export function firstDifference(one: Uint8Array, other: Uint8Array): number {
  const [longer, shorter] = one.length > other.length ? [one, other] : [other, one];
  return longer.findIndex((byte, index) => byte !== shorter[index]);
}
