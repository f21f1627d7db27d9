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

const boundsPerEntry = 4;

/**
 * Entries that are decoded each time they are read. As objects, small entries take twenty times their bytes, and live long enough
 * to reach the old generation of the heap, which is collected late.
 */
export class PackedEntries implements Entries {
  length = 0;
  /** V8 allocates a typed array of up to 64 bytes on the heap, which is much faster. */
  private bounds = new Uint32Array(4 * boundsPerEntry);

  /** @param decodeKey - Gets only keys that the caller of {@link add} has validated. */
  constructor(
    private readonly bytes: Uint8Array,
    private readonly decodeKey: (bytes: Uint8Array, span: Span) => string,
  ) {}

  add(key: Span, value: Span): void {
    const start = this.length * boundsPerEntry;
    if (start === this.bounds.length) {
      const grown = new Uint32Array(2 * start);
      grown.set(this.bounds);
      this.bounds = grown;
    }
    this.bounds[start] = key.from;
    this.bounds[start + 1] = key.until;
    this.bounds[start + 2] = value.from;
    this.bounds[start + 3] = value.until;
    this.length += 1;
  }

  at(place: number): KeyValue | undefined {
    return place < this.length ? this.read(place) : undefined;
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

  private read(place: number): KeyValue {
    const { bytes, bounds } = this;
    const start = place * boundsPerEntry;
    return {
      key: this.decodeKey(bytes, { from: bounds[start] ?? 0, until: bounds[start + 1] ?? 0 }),
      value: bytes.subarray(bounds[start + 2], bounds[start + 3]),
    };
  }
}
