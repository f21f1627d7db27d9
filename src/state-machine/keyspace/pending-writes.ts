import { coveringPrefix, widestPrefixes } from '../../lib/sorted-strings.js';
import { compareUnits } from '../tables/sorted-tree.js';
import { recordCost } from './records/key-cost.js';
import { endOfPrefix, isBelowEnd, toOrderedForm } from './records/key-order.js';
import type { RecordExtra } from './records/key-record.js';
import { mergeOrdered } from './merge-ordered.js';
import { KeyView } from './key-view.js';
import type { ScannedKey } from './key-view.js';
import type { FormRange } from './records/key-order.js';
import type { Slot } from './records/record-slab.js';
import type { VersionedMap } from './records/versioned-map.js';
import type { StoredValue } from '../commands/results.js';

/**
 * The writes of a transaction before they take effect: reads see them, and they can still be dropped.
 *
 * No key is written twice, see `conflictOf`.
 */
export class PendingWrites extends KeyView {
  /** Keys that are written, with null those that are deleted. */
  private readonly keys = new Map<string, (StoredValue & { readonly extra: RecordExtra | null }) | null>();
  private readonly prefixes: string[] = [];
  /** The forms of {@link prefixes}, sorted. */
  private prefixForms: readonly string[] = [];

  /** @param revision - That of all the writes. */
  constructor(
    private readonly stored: VersionedMap,
    private readonly revision: number,
  ) {
    super();
  }

  get(key: string): StoredValue | undefined {
    const pending = this.keys.get(key);
    if (pending !== undefined) {
      return pending ?? undefined;
    }
    return coveringPrefix(this.prefixForms, toOrderedForm(key)) === undefined ? this.stored.get(key) : undefined;
  }

  /** @param extra - What the key has besides its value. */
  put(key: string, value: Uint8Array, extra: RecordExtra | null): void {
    const { createRevision = this.revision, version = 0 } = this.stored.get(key) ?? {};
    this.keys.set(key, { value, createRevision, modRevision: this.revision, version: version + 1, extra });
  }

  /** @returns The number of keys that are deleted: 0 or 1. */
  delete(key: string): number {
    const isStored = this.stored.modRevision(key) !== null;
    if (isStored) {
      this.keys.set(key, null);
    }
    return isStored ? 1 : 0;
  }

  /** @returns The number of keys that are deleted. */
  deletePrefix(prefix: string): number {
    const count = this.stored.count(prefix);
    if (count > 0) {
      this.prefixes.push(prefix);
      this.prefixForms = widestPrefixes([...this.prefixForms, toOrderedForm(prefix)]);
    }
    return count;
  }

  /** What the written keys count towards the quota. */
  addedBytes(): number {
    return [...this.keys].reduce(
      (sum, [key, pending]) => sum + (pending === null ? 0 : recordCost({ key, ...pending })),
      0,
    );
  }

  /** What the replaced and deleted keys count towards the quota. */
  freedBytes(): number {
    const { stored } = this;
    const keyBytes = [...this.keys.keys()].reduce((sum, key) => sum + stored.costOf(key), 0);
    return this.prefixes.reduce((sum, prefix) => sum + stored.prefixBytes(prefix), keyBytes);
  }

  /** Lets the writes take effect. @returns Whether there were any. */
  commit(deletePrefix: (prefix: string) => void): boolean {
    for (const [key, pending] of this.keys) {
      if (pending === null) {
        this.stored.delete(key);
      } else {
        this.stored.write({ key, value: pending.value, extra: pending.extra }, this.revision);
      }
    }
    for (const prefix of this.prefixes) {
      deletePrefix(prefix);
    }
    return this.keys.size + this.prefixes.length > 0;
  }

  /** Yields only keys that exist, so that no page ends early: the results of a transaction are replicated. */
  *scan(range: FormRange): Generator<ScannedKey, void> {
    const pending = [...this.keys]
      .map(([key, put]) => [toOrderedForm(key), put] as const)
      .filter(([form]) => form >= range.from && isBelowEnd(form, range))
      .sort(([left], [right]) => compareUnits(left, right));
    for (const [form, slot, put] of mergeOrdered(this.remainingIn(range), pending.values())) {
      const stored = put === undefined && slot !== undefined ? this.stored.readSlot(slot) : put;
      if (stored) {
        yield [form, stored];
      }
    }
  }

  /** The stored keys outside the deleted prefixes. One search passes such a prefix, however many keys it has. */
  private *remainingIn(range: FormRange): Generator<[form: string, slot: Slot], void> {
    let entries = this.stored.slotsIn(range);
    for (let next = entries.next(); next.done !== true; next = entries.next()) {
      const deleted = coveringPrefix(this.prefixForms, next.value[0]);
      if (deleted === undefined) {
        yield next.value;
        continue;
      }
      const from = endOfPrefix(deleted);
      if (from === null) {
        return;
      }
      entries = this.stored.slotsIn({ from, until: range.until });
    }
  }
}
