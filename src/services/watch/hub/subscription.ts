/** How events are written: server-sent events, or one JSON object a line. */
export type EventForm = 'sse' | 'lines';

/** What a reader wants to hear of. */
export interface Subscription {
  readonly keys: readonly string[];
  readonly prefixes: readonly string[];
  /** Whether each change has the former value. */
  readonly hasPrevious: boolean;
  /** Whether values are left out. */
  readonly keysOnly: boolean;
  readonly form: EventForm;
}

/** The same subscription without what another part of it covers, so that no key is told of twice. Parts are in order. */
export function normalized(subscription: Subscription): Subscription {
  const prefixes = [...new Set(subscription.prefixes)].sort();
  const widest = prefixes.filter((prefix) => !prefixes.some((other) => other !== prefix && prefix.startsWith(other)));
  const keys = [...new Set(subscription.keys)].sort().filter((key) => !widest.some((prefix) => key.startsWith(prefix)));
  return { ...subscription, keys, prefixes: widest };
}

/** Equal for normalized subscriptions that get the same bytes. */
export function signatureOf({ keys, prefixes, hasPrevious, keysOnly, form }: Subscription): string {
  return JSON.stringify([form, hasPrevious, keysOnly, keys, prefixes]);
}

export function matches({ keys, prefixes }: Subscription, key: string): boolean {
  return prefixes.some((prefix) => key.startsWith(prefix)) || keys.includes(key);
}
