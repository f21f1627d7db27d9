import type { KeyValueStore, Usage } from '../../../src/state-machine/index.js';

/** Counts the keys with a prefix one by one, by the formula of the manual. */
export function recount(store: KeyValueStore, prefix: string): Usage {
  const { keyspace } = store.read();
  const { items } = keyspace.current.list({ prefix, after: null, limit: Infinity });
  let bytes = 0;
  for (const { key, value, isBytes } of items) {
    const hasExtra = isBytes === true || keyspace.lifetimeOf(key) !== null;
    bytes += value.length + 3 * Buffer.byteLength(key) + 200 + (hasExtra ? 160 : 0);
  }
  return { keys: items.length, bytes };
}

/** Describes each running total that differs from a recount. */
export function wrongTotals(store: KeyValueStore): string[] {
  const { limits, keyspace } = store.read();
  return limits.all.flatMap(({ prefix }) => {
    const [{ keys, bytes }, counted] = [keyspace.runningTotal(prefix), recount(store, prefix)];
    return keys === counted.keys && bytes === counted.bytes
      ? []
      : `the total of ${JSON.stringify(prefix)} is ${keys} keys and ${bytes} bytes, not ${counted.keys} and ${counted.bytes}`;
  });
}
