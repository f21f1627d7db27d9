import { decodeTextAt, readU53, putAscii, putText, writeU53 } from '../../../shared/lib/bytes.js';
import type { StoredValue } from '../../commands/results.js';
import { keyCost } from './key-cost.js';
import { toOrderedForm } from './key-order.js';
import { extraBytesOf, hasExtra, isBytesValue, keyHeadOf, keyLengthOf, readExtra, writeExtra } from './key-record.js';
import type { KeyRecord, RecordExtra, RecordReader } from './key-record.js';
import { aligned, allocateSlab } from './slab-addresses.js';
import type { Stamp } from './stamps.js';
import { compareUnits } from '../../tables/sorted-tree.js';
import type { Hash64 } from '../../tables/state-checksum.js';

/** Number of a key for as long as the key is in the map. Another key can get it later. */
export type Slot = number;

/** Length of a 32-bit number: half of a hash or a stamp, a slot, the length before a text. */
const wordBytes = 4;
/** Bytes before each record: the slot of its key, its hash and its stamp. */
const headBytes = 5 * wordBytes;
const numberBytes = 8;
/** Bytes after the value: createRevision, modRevision, version. */
const numbersBytes = 3 * numberBytes;

/** Beyond this many equal bytes, decoding a key and comparing it natively is faster. */
const comparedBytesMax = 96;

/** What a slab stores with a record. */
export interface RecordHead {
  /** Slot of the key. */
  readonly slot: Slot;
  /** Hash of the key in the checksum of the state. It includes the stamp. */
  readonly hash: Hash64;
  readonly stamp: Stamp;
}

/** What the index needs to know about the record of a key. */
export interface RecordSummary {
  /** Size in its slab. */
  readonly bytes: number;
  /** What it counts towards the quota. */
  readonly cost: number;
  readonly hash: Hash64;
  readonly extra: RecordExtra | null;
}

/** A record that is about to be replaced or deleted. */
export interface HeldRecord
  extends RecordSummary, Pick<KeyRecord, 'createRevision' | 'version'>, Pick<RecordHead, 'stamp'> {
  /** In the format of key-record.ts, as a view. */
  readonly encoded: Uint8Array;
}

/** Bytes that a record takes in a slab. @param keyBytes - Length of its key in bytes of UTF-8. */
export function recordBytes({ value, extra }: KeyRecord, keyBytes: number): number {
  return bytesOf(keyHeadOf(keyBytes, extra), value.length);
}

/** Bytes that the record which a reader has just read takes in a slab. */
export function readRecordBytes({ start, end }: RecordReader): number {
  return headBytes + end - start;
}

/**
 * Memory for records outside the JavaScript heap: the garbage collector neither visits nor moves them.
 *
 * Records are appended, so a reader that knows their offsets can read them while others are added. `RecordMemory` overwrites a record,
 * or reuses the slab, only if there is no such reader.
 */
export class RecordSlab {
  private readonly bytes: Uint8Array<ArrayBuffer>;
  private readonly buffer: ArrayBuffer;
  private readonly view: DataView;
  /** For the head of each record. */
  private readonly words: Int32Array;

  constructor(readonly length: number) {
    this.bytes = allocateSlab(length);
    this.buffer = this.bytes.buffer;
    this.view = new DataView(this.buffer);
    this.words = new Int32Array(this.buffer, 0, length / wordBytes);
  }

  /** Returns the memory to the operating system without waiting for the garbage collector. All views become empty. */
  free(): void {
    if (this.buffer.resizable) {
      this.buffer.resize(0);
    }
  }

  /**
   * Writes a record at `offset`, where the caller has reserved room.
   *
   * @param keyBytes - Length of its key in bytes of UTF-8.
   */
  write(offset: number, record: KeyRecord, head: RecordHead & { readonly keyBytes: number }): void {
    const { keyBytes } = head;
    this.writeHead(offset, head);
    const keyStart = offset + headBytes + wordBytes;
    this.view.setUint32(keyStart - wordBytes, keyHeadOf(keyBytes, record.extra));
    this.writeKey(keyStart, record.key, keyBytes);
    const valueStart = keyStart + keyBytes + wordBytes;
    this.view.setUint32(valueStart - wordBytes, record.value.length);
    this.bytes.set(record.value, valueStart);
    const numbersStart = valueStart + record.value.length;
    writeU53(this.view, numbersStart, record.createRevision);
    writeU53(this.view, numbersStart + numberBytes, record.modRevision);
    writeU53(this.view, numbersStart + 2 * numberBytes, record.version);
    if (record.extra !== null) {
      writeExtra(this.view, numbersStart + numbersBytes, record.extra);
    }
  }

  /** Writes the record that a reader has just read. */
  writeRead(offset: number, { bytes, start, end }: RecordReader, head: RecordHead): void {
    this.writeHead(offset, head);
    this.bytes.set(bytes.subarray(start, end), offset + headBytes);
  }

  /** Copies `length` bytes: a record with its head. */
  copy(offset: number, from: { readonly slab: RecordSlab; readonly offset: number; readonly length: number }): void {
    this.bytes.set(from.slab.bytes.subarray(from.offset, from.offset + from.length), offset);
  }

  /** Bytes that the record at `offset` takes in the slab. */
  lengthAt(offset: number): number {
    const keyHead = this.keyHead(offset);
    return bytesOf(keyHead, this.valueLength(offset, keyHead));
  }

  /** What the record at `offset` counts towards the quota. */
  costAt(offset: number): number {
    const keyHead = this.keyHead(offset);
    return keyCost(keyLengthOf(keyHead), this.valueLength(offset, keyHead), hasExtra(keyHead));
  }

  summaryAt(offset: number): RecordSummary {
    const bytes = aligned(this.lengthAt(offset));
    return { bytes, cost: this.costAt(offset), hash: this.hashAt(offset), extra: this.extraAt(offset) };
  }

  /** Reads each field once, since it runs for each key of a write. */
  heldAt(offset: number): HeldRecord {
    const { view } = this;
    const keyHead = this.keyHead(offset);
    const valueBytes = this.valueLength(offset, keyHead);
    const length = bytesOf(keyHead, valueBytes);
    const numbersStart = valueStartOf(offset, keyHead) + valueBytes;
    return {
      bytes: aligned(length),
      cost: keyCost(keyLengthOf(keyHead), valueBytes, hasExtra(keyHead)),
      hash: this.hashAt(offset),
      stamp: this.stampAt(offset),
      extra: readExtra(view, keyHead, numbersStart + numbersBytes),
      createRevision: readU53(view, numbersStart),
      version: readU53(view, numbersStart + 2 * numberBytes),
      encoded: new Uint8Array(this.buffer, offset + headBytes, length - headBytes),
    };
  }

  /** The value is a view, valid until the record is overwritten or the slab is reused. */
  storedAt(offset: number): StoredValue {
    const { view } = this;
    const keyHead = this.keyHead(offset);
    const valueStart = valueStartOf(offset, keyHead);
    const valueBytes = this.valueLength(offset, keyHead);
    const numbersStart = valueStart + valueBytes;
    return {
      value: new Uint8Array(this.buffer, valueStart, valueBytes),
      isBytes: isBytesValue(keyHead) || undefined,
      createRevision: readU53(view, numbersStart),
      modRevision: readU53(view, numbersStart + numberBytes),
      version: readU53(view, numbersStart + 2 * numberBytes),
    };
  }

  slotAt(offset: number): Slot {
    return this.words[offset / wordBytes] ?? 0;
  }

  stampAt(offset: number): Stamp {
    const first = offset / wordBytes;
    return { high: this.words[first + 3] ?? 0, low: this.words[first + 4] ?? 0 };
  }

  private hashAt(offset: number): Hash64 {
    const first = offset / wordBytes;
    return { high: this.words[first + 1] ?? 0, low: this.words[first + 2] ?? 0 };
  }

  /** The form of the key, see key-order.ts. */
  formAt(offset: number): string {
    const from = offset + headBytes + wordBytes;
    return toOrderedForm(decodeTextAt(this.bytes, { from, until: from + keyLengthOf(this.keyHead(offset)) }));
  }

  /** Has the sign of comparing {@link formAt} with `form`. A short ASCII key is not decoded for that. */
  compareFormAt(offset: number, form: string): number {
    const from = offset + headBytes + wordBytes;
    const length = keyLengthOf(this.keyHead(offset));
    const sharedLength = Math.min(length, form.length);
    for (let index = 0; index < sharedLength; index += 1) {
      const byte = this.bytes[from + index] ?? 0;
      if (byte >= 0x80 || index === comparedBytesMax) {
        return compareUnits(this.formAt(offset), form);
      }
      if (byte !== form.charCodeAt(index)) {
        return byte - form.charCodeAt(index);
      }
    }
    return length - form.length;
  }

  modRevisionAt(offset: number): number {
    return readU53(this.view, this.numbersStart(offset) + numberBytes);
  }

  extraAt(offset: number): RecordExtra | null {
    const keyHead = this.keyHead(offset);
    return hasExtra(keyHead) ? readExtra(this.view, keyHead, this.numbersStart(offset) + numbersBytes) : null;
  }

  /** The record in the format of key-record.ts, as a view. */
  recordAt(offset: number): Uint8Array {
    return new Uint8Array(this.buffer, offset + headBytes, this.lengthAt(offset) - headBytes);
  }

  private writeHead(offset: number, { slot, hash, stamp }: RecordHead): void {
    const first = offset / wordBytes;
    this.words[first] = slot;
    this.words[first + 1] = hash.high;
    this.words[first + 2] = hash.low;
    this.words[first + 3] = stamp.high;
    this.words[first + 4] = stamp.low;
  }

  private writeKey(start: number, key: string, keyBytes: number): void {
    if (keyBytes > key.length) {
      putText(this.bytes, start, key);
    } else {
      putAscii(this.bytes, start, key);
    }
  }

  private keyHead(offset: number): number {
    return this.view.getUint32(offset + headBytes);
  }

  private valueLength(offset: number, keyHead: number): number {
    return this.view.getUint32(valueStartOf(offset, keyHead) - wordBytes);
  }

  private numbersStart(offset: number): number {
    const keyHead = this.keyHead(offset);
    return valueStartOf(offset, keyHead) + this.valueLength(offset, keyHead);
  }
}

function valueStartOf(offset: number, keyHead: number): number {
  return offset + headBytes + 2 * wordBytes + keyLengthOf(keyHead);
}

function bytesOf(keyHead: number, valueBytes: number): number {
  return headBytes + 2 * wordBytes + keyLengthOf(keyHead) + valueBytes + numbersBytes + extraBytesOf(keyHead);
}
