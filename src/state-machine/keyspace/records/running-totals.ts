import { NestedPrefixes } from '../../../shared/lib/nested-prefixes.js';
import type { Usage } from '../../commands/limits.js';

interface RunningTotal {
  /** A form, see key-order.ts. */
  readonly prefix: string;
  keys: number;
  bytes: number;
}

/** The usage of some prefixes, which the index updates with each change. All keys and prefixes are forms. */
export class RunningTotals {
  private readonly byPrefix: ReadonlyMap<string, RunningTotal>;
  private readonly nested: NestedPrefixes<RunningTotal>;

  /** @param former - A prefix that it has keeps its total. The others begin at zero. */
  constructor(prefixes: readonly string[] = [], former?: RunningTotals) {
    const totals = prefixes.map((prefix) => former?.get(prefix) ?? { prefix, keys: 0, bytes: 0 });
    this.byPrefix = new Map(totals.map((total) => [total.prefix, total]));
    this.nested = new NestedPrefixes(totals);
  }

  get(prefix: string): RunningTotal | undefined {
    return this.byPrefix.get(prefix);
  }

  /** Adds to every total that covers a key or a prefix. */
  add(form: string, keys: number, bytes: number): void {
    for (let link = this.nested.narrowest(form); link !== undefined; link = link.outer) {
      link.item.keys += keys;
      link.item.bytes += bytes;
    }
  }

  /** @param removed - What all keys with the prefix took. */
  removePrefix(prefix: string, removed: Usage): void {
    this.add(prefix, -removed.keys, -removed.bytes);
    for (const total of this.byPrefix.values()) {
      if (total.prefix.startsWith(prefix)) {
        total.keys = 0;
        total.bytes = 0;
      }
    }
  }
}
