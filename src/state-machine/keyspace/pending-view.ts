import { coveringPrefix, widestPrefixes } from '../../shared/lib/sorted-strings.js';
import type { StoredValue } from '../commands/results.js';
import type { KeyWrite } from '../commands/transactions.js';
import { compareUnits } from '../tables/sorted-tree.js';
import { KeyView } from './key-view.js';
import type { ScannedKey } from './key-view.js';
import { mergeOrdered } from './merge-ordered.js';
import type { Mutation } from './mutation.js';
import { writtenCost } from './records/key-cost.js';
import { lifetimeAt } from './records/key-lifetimes.js';
import { endOfPrefix, isBelowEnd, toOrderedForm } from './records/key-order.js';
import type { FormRange } from './records/key-order.js';
import type { Slot } from './records/record-slab.js';
import type { VersionedMap } from './records/versioned-map.js';

/** A value with the lifetime that a put of it would have now. */
type TimedValue = StoredValue & Pick<KeyWrite, 'lifetime'>;

type PendingPut = StoredValue & KeyWrite;

/**
 * The writes of a transaction before they take effect: reads see them, and they can still be dropped.
 *
 * No key is written twice, see `conflictOf`.
 */
export class PendingView extends KeyView<TimedValue> {
  /** Null stands for a deletion. */
  private readonly keys = new Map<string, PendingPut | null>();
  private readonly prefixes: string[] = [];
  /** The forms of {@link prefixes}, sorted. */
  private prefixForms: readonly string[] = [];

  constructor(
    private readonly stored: VersionedMap,
    private readonly mutation: Mutation,
  ) {
    super();
  }

  /** Of all these writes. */
  get revision(): number {
    return this.mutation.revision;
  }

  get(key: string): TimedValue | undefined {
    const pending = this.keys.get(key);
    if (pending !== undefined) {
      return pending ?? undefined;
    }
    const form = toOrderedForm(key);
    const slot = coveringPrefix(this.prefixForms, form) === undefined ? this.stored.slotOf(form) : undefined;
    return slot === undefined ? undefined : this.read(slot);
  }

  /** Yields only keys that exist, so that no page ends early: the results of a transaction are replicated. */
  *scan(range: FormRange): Generator<ScannedKey<TimedValue>, void> {
    const pending = [...this.keys]
      .map(([key, put]) => [toOrderedForm(key), put] as const)
      .filter(([form]) => form >= range.from && isBelowEnd(form, range))
      .sort(([left], [right]) => compareUnits(left, right));
    for (const [form, slot, put] of mergeOrdered(this.remainingIn(range), pending.values())) {
      const stored = put === undefined && slot !== undefined ? this.read(slot) : put;
      if (stored) {
        yield [form, stored];
      }
    }
  }

  put({ key, value, isBytes, lifetime }: KeyWrite): void {
    const { createRevision = this.revision, version = 0 } = this.stored.get(key) ?? {};
    this.keys.set(key, {
      key,
      value,
      isBytes,
      lifetime,
      createRevision,
      modRevision: this.revision,
      version: version + 1,
    });
  }

  /** @returns The number of deleted keys: 0 or 1. */
  delete(key: string): number {
    const isStored = this.stored.modRevision(key) !== null;
    if (isStored) {
      this.keys.set(key, null);
    }
    return isStored ? 1 : 0;
  }

  /** @returns The number of deleted keys. */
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
    return [...this.keys.values()].reduce((sum, put) => sum + (put === null ? 0 : writtenCost(put)), 0);
  }

  /** What the replaced and deleted keys count towards the quota. */
  freedBytes(): number {
    const { stored } = this;
    const keyBytes = [...this.keys.keys()].reduce((sum, key) => sum + stored.costOf(key), 0);
    return this.prefixes.reduce((sum, prefix) => sum + stored.prefixBytes(prefix), keyBytes);
  }

  /** Reports each write. A deleted key costs 0. */
  report(to: { setKey(key: string, cost: number): void; deletePrefix(prefix: string): void }): void {
    this.keys.forEach((put, key) => {
      to.setKey(key, put === null ? 0 : writtenCost(put));
    });
    this.prefixes.forEach((prefix) => {
      to.deletePrefix(prefix);
    });
  }

  /** Lets the writes take effect. */
  commit(): void {
    const { mutation } = this;
    for (const [key, put] of this.keys) {
      if (put === null) {
        mutation.delete(key);
      } else {
        mutation.put(put);
      }
    }
    for (const prefix of this.prefixes) {
      mutation.deletePrefix(prefix);
    }
  }

  private read(slot: Slot): TimedValue {
    const { value, isBytes, createRevision, modRevision, version } = this.stored.readSlot(slot);
    const lifetime = lifetimeAt(this.stored.extraOfSlot(slot), this.mutation.timeMs);
    return { value, isBytes, createRevision, modRevision, version, lifetime };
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
      // oxlint-disable-next-line no-useless-assignment -- the head of the loop reads it
      entries = this.stored.slotsIn({ from, until: range.until });
    }
  }
}
