import { coveringPrefix, floorIndex, widestPrefixes } from '../../../shared/lib/sorted-strings.js';
import type { KeyScope } from '../../../state-machine/index.js';
import type { EventContents, EventFormat } from './event-encoder.js';

/** What a reader wants to hear of. */
export interface Subscription extends EventContents {
  readonly keys: readonly string[];
  readonly prefixes: readonly string[];
  readonly format: EventFormat;
}

/** The same subscription without what another part of it covers, so that no key is told of twice. Parts are in order. */
export function normalized(subscription: Subscription): Subscription {
  const widest = widestPrefixes(subscription.prefixes);
  const keys = [...new Set(subscription.keys)].sort().filter((key) => coveringPrefix(widest, key) === undefined);
  return { ...subscription, keys, prefixes: widest };
}

/** Equal for normalized subscriptions that get the same bytes. */
export function signatureOf({ keys, prefixes, hasPrevious, keysOnly, format }: Subscription): string {
  return JSON.stringify([format.name, hasPrevious, keysOnly, keys, prefixes]);
}

/** Whether a normalized subscription covers a key. */
export function matches({ keys, prefixes }: Subscription, key: string): boolean {
  return coveringPrefix(prefixes, key) !== undefined || keys.at(floorIndex(keys, key)) === key;
}

/** The keys that a normalized subscription covers. */
export function scopeOf(subscription: Subscription): KeyScope {
  return { covers: (key) => matches(subscription, key) };
}
