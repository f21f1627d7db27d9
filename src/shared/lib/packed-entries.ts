import { textBytes } from './bytes.js';
import type { ByteWriter } from './bytes.js';
import { hashWith, textHash } from './text-hash.js';

/** A key with its value, which is a view of a request body or a command. */
export interface KeyValue {
  readonly key: string;
  readonly value: Uint8Array;
}

/** An array, or {@link PackedEntries}. */
export interface Entries extends Iterable<KeyValue> {
  readonly length: number;
  at(place: number): KeyValue | undefined;
  slice(from: number, until: number): readonly KeyValue[];
}

/** Up to this many entries an array is faster, and its memory does not matter. */
export const unpackedEntriesMax = 256;

/** Offsets in the bytes. */
export interface Span {
  readonly from: number;
  readonly until: number;
}

/** Lengths in UTF-8. */
export interface EntrySizes {
  keyBytes: number;
  valueBytes: number;
}

/** The offsets of the key and of the value, and the hash of the key. */
const numbersPerEntry = 5;

/** Bounds the memory that is reserved in vain if large values follow many small ones. */
const growthMax = 32;

const backslash = 0x5c;

/** Whether all keys are known to be plain, and no key or value is longer than this. Such entries need not be checked one by one. */
export function arePlainWithin(entries: Entries, { keyBytes, valueBytes }: EntrySizes): boolean {
  return (
    entries instanceof PackedEntries &&
    entries.areKeysPlain &&
    entries.longest.keyBytes <= keyBytes &&
    entries.longest.valueBytes <= valueBytes
  );
}

/** The sums of the lengths. Takes constant time for packed entries. */
export function sizesOf(entries: Entries): Readonly<EntrySizes> {
  if (entries instanceof PackedEntries) {
    return entries.sizes;
  }
  const sizes = { keyBytes: 0, valueBytes: 0 };
  for (const { key, value } of entries) {
    sizes.keyBytes += textBytes(key);
    sizes.valueBytes += value.length;
  }
  return sizes;
}

/**
 * Entries that are decoded each time they are read. As objects, small entries take twenty times their bytes, and live long enough
 * to reach the old generation of the heap, which is collected late.
 */
export class PackedEntries implements Entries {
  length = 0;
  readonly sizes: EntrySizes = { keyBytes: 0, valueBytes: 0 };
  readonly longest: EntrySizes = { keyBytes: 0, valueBytes: 0 };
  /** A plain key is ASCII without NUL or a backslash, and not empty. `decodeKey` must return its bytes as they are. */
  areKeysPlain = true;
  /** Whether the bytes of each key are above those of the one before. */
  private isAscending = true;
  /** V8 allocates a typed array of up to 64 bytes on the heap, which is much faster. */
  private numbers = new Int32Array(3 * numbersPerEntry);
  private readonly buffer: ArrayBufferLike;
  private readonly offset: number;

  constructor(
    readonly bytes: Uint8Array,
    private readonly decodeKey: (bytes: Uint8Array, span: Span) => string,
  ) {
    this.buffer = bytes.buffer;
    this.offset = bytes.byteOffset;
  }

  /** @throws What `decodeKey` throws. */
  add(key: Span, value: Span): void {
    const start = this.length * numbersPerEntry;
    if (start === this.numbers.length) {
      this.grow(key.from);
    }
    this.numbers[start] = key.from;
    this.numbers[start + 1] = key.until;
    this.numbers[start + 2] = value.from;
    this.numbers[start + 3] = value.until;
    this.numbers[start + 4] = this.measureKey(key);
    this.isAscending &&= start === 0 || isBelow(this.bytes, this.keySpanAt(this.length - 1), key);
    this.length += 1;
    this.sizes.valueBytes += value.until - value.from;
    this.longest.keyBytes = Math.max(this.longest.keyBytes, key.until - key.from);
    this.longest.valueBytes = Math.max(this.longest.valueBytes, value.until - value.from);
  }

  /** Whether the keys are known to differ. */
  get areKeysDistinct(): boolean {
    return this.areKeysPlain && this.isAscending;
  }

  /** Writes each key and value as a block, without decoding them. All keys must be plain. */
  copyTo(writer: ByteWriter): void {
    const { bytes, numbers } = this;
    for (let start = 0; start < this.length * numbersPerEntry; start += numbersPerEntry) {
      writer.blockAt(bytes, numbers[start] ?? 0, numbers[start + 1] ?? 0);
      writer.blockAt(bytes, numbers[start + 2] ?? 0, numbers[start + 3] ?? 0);
    }
  }

  keyAt(place: number): string {
    return this.decodeKey(this.bytes, this.keySpanAt(place));
  }

  private valueAt(place: number): Uint8Array {
    const from = this.numbers[place * numbersPerEntry + 2] ?? 0;
    const until = this.numbers[place * numbersPerEntry + 3] ?? 0;
    // `subarray` takes twice as long.
    return new Uint8Array(this.buffer, this.offset + from, until - from);
  }

  private keySpanAt(place: number): Span {
    const start = place * numbersPerEntry;
    return { from: this.numbers[start] ?? 0, until: this.numbers[start + 1] ?? 0 };
  }

  at(place: number): KeyValue | undefined {
    return place < this.length ? this.read(place) : undefined;
  }

  /** The `textHash` of a key. */
  hashAt(place: number): number {
    return this.numbers[place * numbersPerEntry + 4] ?? 0;
  }

  slice(from: number, until: number): KeyValue[] {
    const entries: KeyValue[] = [];
    for (let place = from; place < Math.min(until, this.length); place += 1) {
      entries.push(this.read(place));
    }
    return entries;
  }

  *[Symbol.iterator](): Generator<KeyValue, void> {
    for (let place = 0; place < this.length; place += 1) {
      yield this.read(place);
    }
  }

  /** These entries, as an array if they are few. */
  finish(): Entries {
    return this.length <= unpackedEntriesMax ? this.slice(0, this.length) : this;
  }

  /** Counts its bytes. @returns Its `textHash`. */
  private measureKey({ from, until }: Span): number {
    let isPlain = from < until;
    let hash = 0;
    for (let offset = from; offset < until && isPlain; offset += 1) {
      const byte = this.bytes[offset] ?? 0;
      isPlain = byte > 0 && byte < 0x80 && byte !== backslash;
      hash = hashWith(hash, byte);
    }
    if (isPlain) {
      this.sizes.keyBytes += until - from;
      return hash;
    }
    const key = this.decodeKey(this.bytes, { from, until });
    this.areKeysPlain = false;
    this.sizes.keyBytes += textBytes(key);
    return textHash(key);
  }

  /** Many entries get room for all that the remaining bytes seem to hold, since each copy is garbage outside the heap. */
  private grow(readBytes: number): void {
    const factor = this.length < unpackedEntriesMax ? 2 : Math.min(this.bytes.length / readBytes + 1 / 8, growthMax);
    const grown = new Int32Array(Math.ceil(this.length * factor) * numbersPerEntry);
    grown.set(this.numbers);
    this.numbers = grown;
  }

  private read(place: number): KeyValue {
    return { key: this.keyAt(place), value: this.valueAt(place) };
  }
}

function isBelow(bytes: Uint8Array, left: Span, right: Span): boolean {
  const length = Math.min(left.until - left.from, right.until - right.from);
  for (let index = 0; index < length; index += 1) {
    const difference = (bytes[left.from + index] ?? 0) - (bytes[right.from + index] ?? 0);
    if (difference !== 0) {
      return difference < 0;
    }
  }
  return length < right.until - right.from;
}
