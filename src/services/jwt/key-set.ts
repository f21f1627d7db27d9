import { createPublicKey } from 'node:crypto';
import type { JSONWebKeySet } from 'jose';

/** Each verification searches all keys on the event loop. */
const keysMax = 1000;
const rsaBitsMin = 2048;

/**
 * Checks a key set before it replaces keys that work.
 *
 * @param mayBeEmpty - An operator who empties a file means to withdraw all keys. A server that sends none is broken.
 * @throws Error with the reason.
 */
export function checkedKeySet(keySet: unknown, { mayBeEmpty }: { readonly mayBeEmpty: boolean }): JSONWebKeySet {
  const keys = (keySet as { readonly keys?: unknown } | null)?.keys;
  if (!Array.isArray(keys)) {
    throw new Error('its keys are not a JWK set');
  }
  if (keys.length > keysMax) {
    throw new Error(`its key set has more than ${keysMax} keys`);
  }
  if (keys.length === 0 ? !mayBeEmpty : !keys.some(canVerify)) {
    throw new Error('its key set has no usable public signing key');
  }
  return { keys: keys as JSONWebKeySet['keys'] };
}

function canVerify(key: Readonly<Record<string, string | undefined>>): boolean {
  try {
    const bits = createPublicKey({ key, format: 'jwk' }).asymmetricKeyDetails?.modulusLength ?? Infinity;
    return bits >= rsaBitsMin && (key.use ?? 'sig') === 'sig' && key.d === undefined;
  } catch {
    return false;
  }
}
