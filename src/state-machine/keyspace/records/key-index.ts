import { assert, at } from '../../../shared/lib/assert.js';
import { floorIndex } from '../../../shared/lib/sorted-strings.js';
import type { Usage } from '../../commands/limits.js';
import { KeyLeaf, KeyTotals } from './key-leaf.js';
import type { IndexedRecords } from './key-leaf.js';
import { isBelowEnd, prefixRange } from './key-order.js';
import type { FormRange } from './key-order.js';
import type { RecordSummary, Slot } from './record-slab.js';
import { RunningTotals } from './running-totals.js';
import { compareUnits, SortedTree } from '../../tables/sorted-tree.js';

/** Where a key is, or would be inserted. Valid until a key is added or removed. */
export interface KeyCursor {
  readonly form: string;
  /** Undefined if there is no such key. */
  readonly slot: Slot | undefined;
  readonly leaf: KeyLeaf;
  readonly leafNumber: number;
  readonly position: number;
}

/** One key, or all keys of a leaf. */
export interface KeyGroup extends Usage {
  readonly lastForm: string;
}

/** Consecutive keys of one leaf. */
interface Span {
  readonly leaf: KeyLeaf;
  readonly from: number;
  readonly until: number;
}

interface Expiry extends Pick<KeyCursor, 'form' | 'leaf' | 'position'> {
  readonly expiresMs: number;
}

/**
 * Finds the slot of a key by its form (see key-order.ts), and keeps the forms in order.
 *
 * It is a sorted list of leaves. Each leaf has the totals and the next expiry of its keys, so a prefix is counted, measured
 * and removed leaf by leaf: only the keys at its two ends are visited.
 */
export class KeyIndex {
  /** Of all keys. */
  readonly totals = new KeyTotals();
  running = new RunningTotals();
  /** Only the single leaf of an empty index is empty. */
  private readonly leaves = [new KeyLeaf()];
  /** The lowest form that belongs in each leaf. */
  private readonly bounds = [''];
  /** See {@link nextExpiryMs}; null if it has to be computed again. */
  private earliestMs: number | null = null;
  /** Where the latest search ended. Large writes often have their keys in order, so the next search looks there first. */
  private latestLeafNumber = 0;
  private latestPosition = 0;

  /** @param leafLengthMax - Only tests pass their own. */
  constructor(
    private readonly records: IndexedRecords,
    private readonly leafLengthMax = 256,
  ) {}

  find(form: string): KeyCursor {
    const leaf = this.leafOf(form);
    const leafNumber = this.latestLeafNumber;
    const position = this.positionIn(leaf, form);
    return position < 0
      ? { form, slot: undefined, leaf, leafNumber, position: leaf.countBelow(form, this.records) }
      : { form, slot: leaf.slots[position], leaf, leafNumber, position };
  }

  /** Like {@link find}, without searching for the position of a missing key. */
  slotOf(form: string): Slot | undefined {
    const leaf = this.leafOf(form);
    const position = this.positionIn(leaf, form);
    return position < 0 ? undefined : leaf.slots[position];
  }

  /** Like {@link find} without a search; null unless the form is above all others. */
  findEnd(form: string): KeyCursor | null {
    const end = this.end(form);
    const last = end.leaf.slots.at(-1);
    return last === undefined || this.records.compare(last, form) < 0 ? end : null;
  }

  /** Adds a key that the index does not have. Its record must be stored already. */
  insert({ form, leaf, leafNumber, position }: KeyCursor, slot: Slot, record: RecordSummary): void {
    leaf.insert(position, form, slot);
    leaf.addRecord(position, record);
    this.addToTotals(record, 1);
    this.running.add(form, 1, record.cost);
    if (leaf.length > this.leafLengthMax) {
      // Keys that arrive in order leave full leaves behind.
      const isLast = leafNumber === this.leaves.length - 1 && position === leaf.length - 1;
      const upper = this.extract({ leaf, from: isLast ? position : leaf.length >>> 1, until: leaf.length });
      this.leaves.splice(leafNumber + 1, 0, upper);
      this.bounds.splice(leafNumber + 1, 0, this.formAt(upper, 0));
    }
  }

  replace({ form, leaf, position }: KeyCursor, { before, after }: Record<'before' | 'after', RecordSummary>): void {
    leaf.removeRecord(position, before);
    leaf.addRecord(position, after);
    this.addToTotals(before, -1);
    this.addToTotals(after, 1);
    if (after.cost !== before.cost) {
      this.running.add(form, 0, after.cost - before.cost);
    }
  }

  remove({ form, leaf, leafNumber, position }: KeyCursor, record: RecordSummary): void {
    leaf.removeRecord(position, record);
    leaf.remove(position);
    this.addToTotals(record, -1);
    this.running.add(form, -1, -record.cost);
    this.mergeIfSmall(leafNumber);
  }

  /** @returns The removed keys, in order. */
  removePrefix(prefix: string): KeyLeaf[] {
    const { leafNumber } = this.find(prefix);
    const spans = this.spansOf(prefixRange(prefix));
    const last = spans.length - 1;
    const removed = spans.map((span, number) => (number === 0 || number === last ? this.extract(span) : span.leaf));
    const { count, cost } = this.totals;
    for (const { totals } of removed) {
      this.totals.addTotals(totals, -1);
    }
    this.running.removePrefix(prefix, { keys: count - this.totals.count, bytes: cost - this.totals.cost });
    this.earliestMs = null;
    if (last > 0) {
      this.dropLeaves(leafNumber + 1, last - 1);
      this.mergeIfSmall(leafNumber + 1);
    }
    this.mergeIfSmall(leafNumber);
    return removed.filter(({ length }) => length > 0);
  }

  count(range: FormRange): number {
    const spans = isBelowEnd(range.from, range) ? this.spansOf(range) : [];
    return spans.reduce((count, { from, until }) => count + until - from, 0);
  }

  totalsOf(prefix: string): KeyTotals {
    const totals = new KeyTotals();
    for (const span of this.spansOf(prefixRange(prefix))) {
      totals.addTotals(span.until - span.from === span.leaf.length ? span.leaf.totals : this.measure(span), 1);
    }
    return totals;
  }

  /**
   * The keys of a range in order. Valid until the next change.
   *
   * @param isUniform - Whether the keys between two forms need not be told apart. A leaf of such keys is not visited.
   */
  *groups(range: FormRange, isUniform: (first: string, last: string) => boolean): Generator<KeyGroup, void> {
    for (const { leaf, from, until } of isBelowEnd(range.from, range) ? this.spansOf(range) : []) {
      const lastForm = from === 0 && until === leaf.length && until > 0 ? this.formAt(leaf, until - 1) : null;
      if (lastForm !== null && isUniform(this.formAt(leaf, 0), lastForm)) {
        yield { lastForm, keys: leaf.totals.count, bytes: leaf.totals.cost };
        continue;
      }
      for (const slot of leaf.slots.slice(from, until)) {
        yield { lastForm: this.records.form(slot), keys: 1, bytes: this.records.summary(slot).cost };
      }
    }
  }

  /** Forms with their slots, in a range. Valid until a key is added or removed. */
  *entries(range: FormRange): Generator<[form: string, slot: Slot], void> {
    let { leafNumber, position } = this.find(range.from);
    for (; leafNumber < this.leaves.length; leafNumber += 1) {
      const { slots } = at(this.leaves, leafNumber);
      for (; position < slots.length; position += 1) {
        const slot = at(slots, position);
        const form = this.records.form(slot);
        if (!isBelowEnd(form, range)) {
          return;
        }
        yield [form, slot];
      }
      position = 0;
    }
  }

  /** When the next key expires, in milliseconds of the log; Infinity if none does. */
  get nextExpiryMs(): number {
    this.earliestMs ??= this.leaves.reduce((earliestMs, leaf) => Math.min(earliestMs, leaf.nextExpiryMs), Infinity);
    return this.earliestMs;
  }

  /** The first forms that have expired at `nowMs`, ordered by expiry, then by form. */
  expired(nowMs: number, countMax: number): string[] {
    // A merge of the leaves: the queue has the next key of each.
    const queue = new SortedTree<Expiry, undefined>(undefined, compareExpiries);
    const enqueueNext = (leaf: KeyLeaf, previous: number): void => {
      const position = leaf.nextToExpire(previous);
      if (position >= 0 && leaf.expiryAt(position) <= nowMs) {
        queue.set({ expiresMs: leaf.expiryAt(position), form: this.formAt(leaf, position), leaf, position }, undefined);
      }
    };
    const due = this.nextExpiryMs > nowMs ? [] : this.leaves.filter((leaf) => leaf.nextExpiryMs <= nowMs);
    for (const leaf of due.sort((left, right) => left.nextExpiryMs - right.nextExpiryMs).slice(0, countMax)) {
      enqueueNext(leaf, -1);
    }
    const forms: string[] = [];
    for (let next = queue.minKey(); next !== undefined && forms.length < countMax; next = queue.minKey()) {
      queue.delete(next);
      forms.push(next.form);
      enqueueNext(next.leaf, next.position);
    }
    return forms;
  }

  /** The slots of all keys in order, leaf by leaf. Later changes do not affect them. */
  freeze(): readonly (readonly Slot[])[] {
    return this.leaves.map((leaf) => leaf.freeze());
  }

  /** Also sets {@link latestLeafNumber}. */
  private leafOf(form: string): KeyLeaf {
    const { bounds, latestLeafNumber: latest } = this;
    const lower = bounds[latest];
    const upper = bounds[latest + 1];
    if (lower === undefined || form < lower || (upper !== undefined && form >= upper)) {
      this.latestLeafNumber = floorIndex(bounds, form);
    }
    const leaf = this.leaves[this.latestLeafNumber];
    assert(leaf !== undefined, 'each bound has a leaf');
    return leaf;
  }

  private positionIn(leaf: KeyLeaf, form: string): number {
    return (this.latestPosition = leaf.positionOf(form, this.records, this.latestPosition + 1));
  }

  private formAt({ slots }: KeyLeaf, position: number): string {
    return this.records.form(at(slots, position));
  }

  private addToTotals(record: RecordSummary, sign: 1 | -1): void {
    this.totals.addRecord(record, sign);
    if (record.extra !== null && record.extra.expiresMs !== null) {
      this.earliestMs = null;
    }
  }

  private end(form: string): KeyCursor {
    const leafNumber = this.leaves.length - 1;
    const leaf = at(this.leaves, leafNumber);
    return { form, slot: undefined, leaf, leafNumber, position: leaf.length };
  }

  /** At least one. The first and the last may be empty. */
  private spansOf({ from, until }: FormRange): Span[] {
    const [start, end] = [this.find(from), until === null ? this.end(from) : this.find(until)];
    return this.leaves.slice(start.leafNumber, end.leafNumber + 1).map((leaf) => ({
      leaf,
      from: leaf === start.leaf ? start.position : 0,
      until: leaf === end.leaf ? end.position : leaf.length,
    }));
  }

  private measure({ leaf, from, until }: Span): KeyTotals {
    const totals = new KeyTotals();
    for (const slot of leaf.slots.slice(from, until)) {
      totals.addRecord(this.records.summary(slot), 1);
    }
    return totals;
  }

  private extract(span: Span): KeyLeaf {
    return span.leaf.extract(span, this.measure(span));
  }

  /** Merges a leaf that is less than a quarter full with a neighbor that has room. */
  private mergeIfSmall(leafNumber: number): void {
    if (at(this.leaves, leafNumber).length >= this.leafLengthMax / 4) {
      return;
    }
    for (const number of [leafNumber - 1, leafNumber]) {
      const [lower, upper] = [this.leaves[number], this.leaves[number + 1]];
      if (lower !== undefined && upper !== undefined && lower.length + upper.length <= this.leafLengthMax) {
        lower.absorb(upper);
        this.dropLeaves(number + 1, 1);
        return;
      }
    }
  }

  private dropLeaves(first: number, count: number): void {
    this.leaves.splice(first, count);
    this.bounds.splice(first, count);
  }
}

function compareExpiries(left: Expiry, right: Expiry): number {
  return left.expiresMs - right.expiresMs || compareUnits(left.form, right.form);
}
