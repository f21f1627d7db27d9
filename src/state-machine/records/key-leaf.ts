import { at } from '../../lib/assert.js';
import type { RecordExtra } from './key-record.js';
import type { Slot } from './record-slab.js';
import { Checksum } from './state-checksum.js';
import type { Hash64 } from './state-checksum.js';

/** What the index needs to know about the record of a key. */
export interface RecordSummary {
  /** Size in its slab. */
  readonly bytes: number;
  /** What it counts towards the quota. */
  readonly cost: number;
  readonly hash: Hash64;
  readonly extra: RecordExtra | null;
}

/** Sums over the records of some keys. */
export class KeyTotals {
  count = 0;
  bytes = 0;
  cost = 0;
  /** Keys that hold locks. */
  holderCount = 0;
  readonly sum = new Checksum();

  /** @param sign - -1 subtracts. */
  addRecord({ bytes, cost, hash, extra }: RecordSummary, sign: 1 | -1): void {
    this.count += sign;
    this.bytes += sign * bytes;
    this.cost += sign * cost;
    this.holderCount += extra?.isHolder === true ? sign : 0;
    this.sum.add(hash, sign);
  }

  /** @param sign - -1 subtracts. */
  addTotals({ count, bytes, cost, holderCount, sum }: KeyTotals, sign: 1 | -1): void {
    this.count += sign * count;
    this.bytes += sign * bytes;
    this.cost += sign * cost;
    this.holderCount += sign * holderCount;
    this.sum.add(sum.value(), sign);
  }
}

/** Consecutive keys of the index, in parallel arrays, with the totals of their records. */
export class KeyLeaf {
  /** When each key expires, Infinity for never. Null until a key of the leaf has a time to live. */
  private expiries: number[] | null = null;
  /** The minimum of {@link expiries}; null if it has to be computed again. */
  private earliestMs: number | null = Infinity;
  /** Whether a frozen index refers to {@link slots}, which is then copied before it changes. */
  private isShared = false;

  /** @param forms - Sorted, see key-order.ts. */
  constructor(
    public forms: string[] = [],
    public slots: Slot[] = [],
    readonly totals = new KeyTotals(),
  ) {}

  get length(): number {
    return this.forms.length;
  }

  /** When its first key expires; Infinity if none does. */
  get nextExpiryMs(): number {
    this.earliestMs ??= Math.min(...(this.expiries ?? []));
    return this.earliestMs;
  }

  expiryAt(position: number): number {
    return this.expiries?.[position] ?? Infinity;
  }

  /** The position that follows `previous` by expiry, then by form. -1 stands both for the start and for the end. */
  nextToExpire(previous: number): number {
    const previousMs = previous < 0 ? -Infinity : this.expiryAt(previous);
    let next = -1;
    let nextMs = Infinity;
    for (let position = 0; position < this.length; position += 1) {
      const ms = this.expiryAt(position);
      if (ms < nextMs && (ms > previousMs || (ms === previousMs && position > previous))) {
        next = position;
        nextMs = ms;
      }
    }
    return next;
  }

  /** Adds a key. {@link addRecord} must follow. */
  insert(position: number, form: string, slot: Slot): void {
    this.ownSlots();
    if (position === this.length) {
      this.forms.push(form);
      this.slots.push(slot);
    } else {
      this.forms.splice(position, 0, form);
      this.slots.splice(position, 0, slot);
    }
    this.expiries?.splice(position, 0, Infinity);
  }

  /** Removes a key, after {@link removeRecord}. */
  remove(position: number): void {
    this.ownSlots();
    this.forms.splice(position, 1);
    this.slots.splice(position, 1);
    this.expiries?.splice(position, 1);
  }

  addRecord(position: number, record: RecordSummary): void {
    this.totals.addRecord(record, 1);
    const expiresMs = record.extra?.expiresMs ?? null;
    if (expiresMs !== null) {
      this.allExpiries()[position] = expiresMs;
      this.earliestMs = this.earliestMs === null ? null : Math.min(this.earliestMs, expiresMs);
    }
  }

  removeRecord(position: number, record: RecordSummary): void {
    this.totals.addRecord(record, -1);
    if (this.expiries !== null) {
      this.earliestMs = at(this.expiries, position) === this.earliestMs ? null : this.earliestMs;
      this.expiries[position] = Infinity;
    }
  }

  /** Moves keys into a new leaf. @param totals - Of these keys. */
  extract({ from, until }: { readonly from: number; readonly until: number }, totals: KeyTotals): KeyLeaf {
    const part = new KeyLeaf(this.forms.slice(from, until), this.slots.slice(from, until), totals);
    this.forms = this.forms.toSpliced(from, part.length);
    this.slots = this.slots.toSpliced(from, part.length);
    this.totals.addTotals(totals, -1);
    if (this.expiries !== null) {
      part.setExpiries(this.expiries.slice(from, until));
      this.setExpiries(this.expiries.toSpliced(from, part.length));
    }
    return part;
  }

  /** Takes over the keys of the following leaf. */
  absorb(next: KeyLeaf): void {
    if (this.expiries !== null || next.expiries !== null) {
      this.setExpiries(this.allExpiries().concat(next.allExpiries()));
    }
    this.forms = this.forms.concat(next.forms);
    this.slots = this.slots.concat(next.slots);
    this.totals.addTotals(next.totals, 1);
  }

  /** The slots, in an array that never changes. */
  freeze(): readonly Slot[] {
    this.isShared = true;
    return this.slots;
  }

  private ownSlots(): void {
    if (this.isShared) {
      this.slots = this.slots.slice();
      this.isShared = false;
    }
  }

  private allExpiries(): number[] {
    return (this.expiries ??= this.forms.map(() => Infinity));
  }

  private setExpiries(expiries: number[]): void {
    this.expiries = expiries;
    this.earliestMs = null;
  }
}
