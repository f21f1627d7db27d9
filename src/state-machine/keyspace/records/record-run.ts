import { readU53, writeU53 } from '../../../lib/bytes.js';
import type { PackedEntries, Span } from '../../../lib/packed-entries.js';
import { Checksum } from '../../tables/state-checksum.js';
import type { Hash64 } from '../../tables/state-checksum.js';
import { keyCost } from './key-cost.js';
import { hashPlainRecord } from './record-hash.js';
import { headBytes, numberBytes, numbersBytes, wordBytes } from './record-slab.js';
import type { RecordSummary, Slot } from './record-slab.js';
import { aligned } from './slab-addresses.js';

export const runRecordsMax = 64;
/** The room for each record of a run. Longer ones are better copied natively, one by one. */
export const runRecordBytes = 256;

const keyOffset = headBytes + wordBytes;
const overheadBytes = keyOffset + wordBytes + numbersBytes;

/** Whether the record of a key and a value of this many bytes together may be part of a run. */
export function fitsRun(entryBytes: number): boolean {
  return entryBytes + overheadBytes <= runRecordBytes;
}

/**
 * Copies of records without a `RecordExtra`, in the layout of a slab but in plain memory, where fields are much faster to read and write
 * (see `allocateSlab`).
 */
export class RecordRun {
  readonly bytes = new Uint8Array(runRecordsMax * runRecordBytes);
  readonly view = new DataView(this.bytes.buffer);
  count = 0;
  /** In bytes, with padding. */
  length = 0;
  private readonly words = new Int32Array(this.bytes.buffer);
  private readonly buffer = this.bytes.buffer;
  /** The length and the cost of the records before each one, and of all. */
  private readonly starts = new Int32Array(runRecordsMax + 1);
  private readonly costs = new Int32Array(runRecordsMax + 1);
  private readonly ends = new Int32Array(runRecordsMax);
  private loadedBytes = 0;

  /** Copies bytes of a slab behind the run, for {@link extend}. */
  load(records: Uint8Array): void {
    this.bytes.set(records, this.length);
    this.loadedBytes = this.length + records.length;
  }

  clear(): void {
    this.count = 0;
    this.length = 0;
  }

  /** The slot of the record that {@link extend} would add; any slot if none was loaded. */
  get nextSlot(): Slot {
    return this.length < this.loadedBytes ? this.slotOf(this.count) : 0;
  }

  /** Adds the next record if all of it was loaded and its key is these bytes. */
  extend(source: Uint8Array, { from, until }: Span): boolean {
    const { bytes, view, length: start } = this;
    const keyBytes = until - from;
    const valueRoom = this.loadedBytes - start - overheadBytes - keyBytes;
    // With the flags of a `RecordExtra`, the length of the key differs too.
    if (valueRoom < 0 || view.getUint32(start + headBytes) !== keyBytes) {
      return false;
    }
    for (let index = 0; index < keyBytes; index += 1) {
      if (bytes[start + keyOffset + index] !== source[from + index]) {
        return false;
      }
    }
    const valueBytes = view.getUint32(start + keyOffset + keyBytes);
    if (valueBytes <= valueRoom) {
      this.noteAdded(keyBytes, valueBytes);
    }
    return valueBytes <= valueRoom;
  }

  /** Adds the next version of the record that has the same number in `former`. The entry must have its key, and {@link fitsRun}. */
  addSuccessor(former: RecordRun, { entries, first }: RunEntries, modRevision: number): void {
    const { bytes, view, words, count, length: start } = this;
    const { from } = entries.keySpanAt(first + count);
    const value = entries.valueSpanAt(first + count);
    const keyStart = start + keyOffset;
    const valueStart = keyStart + value.from - from;
    const valueEnd = keyStart + value.until - from;
    const keyEnd = valueStart - wordBytes;
    view.setUint32(start + headBytes, keyEnd - keyStart);
    const source = entries.bytes;
    for (let index = keyStart; index < valueEnd; index += 1) {
      bytes[index] = source[from + index - keyStart] ?? 0;
    }
    const formerEnd = former.endOf(count);
    const createRevision = readU53(former.view, formerEnd - numbersBytes);
    const version = readU53(former.view, formerEnd - numberBytes) + 1;
    writeU53(view, valueEnd, createRevision);
    writeU53(view, valueEnd + numberBytes, modRevision);
    writeU53(view, valueEnd + 2 * numberBytes, version);
    const hash = hashPlainRecord(bytes, {
      keyStart,
      keyEnd,
      valueStart,
      valueEnd,
      createRevision,
      modRevision,
      version,
    });
    words[start >> 2] = former.slotOf(count);
    words[(start >> 2) + 1] = hash.high;
    words[(start >> 2) + 2] = hash.low;
    this.noteAdded(keyEnd - keyStart, valueEnd - valueStart);
  }

  /** What the records with these numbers count towards the quota. */
  costOf(from: number, until: number): number {
    return (this.costs[until] ?? 0) - (this.costs[from] ?? 0);
  }

  lengthOf(from: number, until: number): number {
    return this.startOf(until) - this.startOf(from);
  }

  bytesOf(from: number, until: number): Uint8Array {
    return new Uint8Array(this.buffer, this.startOf(from), this.lengthOf(from, until));
  }

  /** Each field is a sum. */
  summaryOf(from: number, until: number): RecordSummary {
    const sum = new Checksum();
    for (let number = from; number < until; number += 1) {
      sum.add(this.hashOf(number));
    }
    return { bytes: this.lengthOf(from, until), cost: this.costOf(from, until), hash: sum.value(), extra: null };
  }

  /** Where a record is in the format of key-record.ts. */
  encodedSpanOf(number: number): Span {
    return { from: this.startOf(number) + headBytes, until: this.endOf(number) };
  }

  slotOf(number: number): Slot {
    return this.words[this.startOf(number) >> 2] ?? 0;
  }

  hashOf(number: number): Hash64 {
    const first = this.startOf(number) >> 2;
    return { high: this.words[first + 1] ?? 0, low: this.words[first + 2] ?? 0 };
  }

  private startOf(number: number): number {
    return this.starts[number] ?? 0;
  }

  private endOf(number: number): number {
    return this.ends[number] ?? 0;
  }

  private noteAdded(keyBytes: number, valueBytes: number): void {
    const end = this.length + overheadBytes + keyBytes + valueBytes;
    const { count, costs } = this;
    this.length = aligned(end);
    this.ends[count] = end;
    this.starts[count + 1] = this.length;
    costs[count + 1] = (costs[count] ?? 0) + keyCost(keyBytes, valueBytes, false);
    this.count = count + 1;
  }
}

interface RunEntries {
  /** Of a decoded command, where a key, the length of its value and the value follow each other as in a record. */
  readonly entries: PackedEntries;
  /** The place of the entry for the first record. */
  readonly first: number;
}
