import { at } from '../../../shared/lib/assert.js';
import { textHash } from '../../../shared/lib/text-hash.js';
import type { RecordSummary, Slot } from './record-slab.js';
import { Checksum } from '../../tables/state-checksum.js';

/** After this many other keys with its tag, a key is found by binary search: clients can choose keys that all have one tag. */
const equalTagsMax = 4;

/** The records of the keys, by slot. The index reads the keys from there, and keeps no copy that the garbage collector would visit. */
export interface IndexedRecords {
  summary(slot: Slot): RecordSummary;
  form(slot: Slot): string;
  /** Negative if the form of this slot is below `form`, positive if it is above. */
  compare(slot: Slot, form: string): number;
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

  /**
   * @param slots - In the order of their keys' forms, see key-order.ts.
   * @param tags - One character for each, see {@link tagOf}.
   */
  constructor(
    public slots: Slot[] = [],
    private tags = '',
    readonly totals = new KeyTotals(),
  ) {}

  get length(): number {
    return this.slots.length;
  }

  /** When its first key expires; Infinity if none does. */
  get nextExpiryMs(): number {
    this.earliestMs ??= Math.min(...(this.expiries ?? []));
    return this.earliestMs;
  }

  /**
   * -1 if the leaf has no such key. A binary search would wait for memory at each record that it reads.
   *
   * @param guess - The position that is tried first. It need not exist.
   */
  positionOf(form: string, records: IndexedRecords, guess: number): number {
    const tag = tagOf(form);
    if (guess < this.length && this.tags[guess] === tag && records.compare(this.slots[guess] ?? 0, form) === 0) {
      return guess;
    }
    let position = -1;
    for (let count = 0; count < equalTagsMax; count += 1) {
      position = this.tags.indexOf(tag, position + 1);
      if (position < 0 || records.compare(at(this.slots, position), form) === 0) {
        return position;
      }
    }
    position = this.countBelow(form, records);
    return position < this.length && records.compare(at(this.slots, position), form) === 0 ? position : -1;
  }

  /** The number of keys below `form`. */
  countBelow(form: string, records: IndexedRecords): number {
    let from = 0;
    let until = this.length;
    while (from < until) {
      const middle = (from + until) >>> 1;
      if (records.compare(at(this.slots, middle), form) < 0) {
        from = middle + 1;
      } else {
        until = middle;
      }
    }
    return from;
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
      this.slots.push(slot);
      this.tags += tagOf(form);
    } else {
      this.slots.splice(position, 0, slot);
      this.tags = this.tags.slice(0, position) + tagOf(form) + this.tags.slice(position);
    }
    this.expiries?.splice(position, 0, Infinity);
  }

  /** Removes a key, after {@link removeRecord}. */
  remove(position: number): void {
    this.ownSlots();
    this.slots.splice(position, 1);
    this.tags = this.tags.slice(0, position) + this.tags.slice(position + 1);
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
    const part = new KeyLeaf(this.slots.slice(from, until), this.tags.slice(from, until), totals);
    this.slots = this.slots.toSpliced(from, part.length);
    this.tags = this.tags.slice(0, from) + this.tags.slice(until);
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
    this.slots = this.slots.concat(next.slots);
    this.tags += next.tags;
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
    return (this.expiries ??= this.slots.map(() => Infinity));
  }

  private setExpiries(expiries: number[]): void {
    this.expiries = expiries;
    this.earliestMs = null;
  }
}

/** A hash of 8 bits, as a character. A string of them takes one byte per key and is searched natively. */
function tagOf(form: string): string {
  return String.fromCharCode(textHash(form) >>> 24);
}
