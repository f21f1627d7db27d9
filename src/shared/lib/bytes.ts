import { isUtf8 } from 'node:buffer';

/** Bytes from a disk or the network do not follow their format. Reading them has changed nothing. */
export class MalformedBytesError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'MalformedBytesError';
  }
}

/** Bytes of a format that only a later version of this program writes. */
export class NewerFormatError extends MalformedBytesError {
  constructor(message: string) {
    super(message);
    this.name = 'NewerFormatError';
  }
}

export const textEncoder = new TextEncoder();
const textDecoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
const TWO_TO_32 = 0x1_0000_0000;
/** ASCII texts up to this length are converted in JavaScript, because a call of native code takes longer. */
const SHORT_TEXT_BYTES_MAX = 48;
/** Arrays for the UTF-16 units of a short text, by its length. They are reused. */
const unitLists: (number[] | undefined)[] = [];

/** The UTF-8 bytes of `text`; lone surrogates become U+FFFD, so callers refuse them before. */
export function encodeText(text: string): Uint8Array {
  return textEncoder.encode(text);
}

/**
 * Writes the UTF-8 bytes of `text` where there is room for them.
 *
 * `encodeInto` is no substitute: it can leave out the last character even though that fits (nodejs/node#65994).
 */
export function putText(bytes: Uint8Array, offset: number, text: string): void {
  bytes.set(encodeText(text), offset);
}

/**
 * The text of UTF-8 bytes, a leading U+FEFF kept.
 *
 * @throws MalformedBytesError if they are not UTF-8.
 */
export function decodeText(bytes: Uint8Array): string {
  return decodeTextAt(bytes, { from: 0, until: bytes.length });
}

/** Like {@link decodeText} for the bytes from `from` to before `until`. */
export function decodeTextAt(
  bytes: Uint8Array,
  { from, until }: { readonly from: number; readonly until: number },
): string {
  const text = until - from <= SHORT_TEXT_BYTES_MAX ? shortAscii(bytes, from, until) : null;
  if (text !== null) {
    return text;
  }
  try {
    return textDecoder.decode(bytes.subarray(from, until));
  } catch {
    throw new MalformedBytesError('not UTF-8');
  }
}

/** Null if not all bytes are ASCII. */
function shortAscii(bytes: Uint8Array, from: number, until: number): string | null {
  const length = until - from;
  const units = (unitLists[length] ??= new Array<number>(length).fill(0));
  let seen = 0;
  for (let index = 0; index < length; index += 1) {
    const unit = bytes[from + index] ?? 0;
    units[index] = unit;
    seen |= unit;
  }
  return seen < 0x80 ? String.fromCharCode.apply(null, units) : null;
}

/**
 * Checks that the bytes are UTF-8.
 *
 * @throws MalformedBytesError if they are not.
 */
export function requireUtf8(bytes: Uint8Array): void {
  if (!isUtf8(bytes)) {
    throw new MalformedBytesError('not UTF-8');
  }
}

/** Like {@link requireUtf8} for a part of the bytes. */
export function requireUtf8At(bytes: Uint8Array, from: number, until: number): void {
  let seen = until - from <= SHORT_TEXT_BYTES_MAX ? 0 : 0x80;
  for (let index = from; index < until && seen < 0x80; index += 1) {
    seen |= bytes[index] ?? 0;
  }
  if (seen >= 0x80) {
    requireUtf8(bytes.subarray(from, until));
  }
}

/** How many bytes `text` takes in UTF-8. */
export function textBytes(text: string): number {
  let bytes = text.length;
  for (let index = 0; index < text.length; index += 1) {
    const unit = text.charCodeAt(index);
    // A surrogate is one of two units that take 4 bytes together.
    bytes += unit < 0x80 ? 0 : unit < 0x800 || (unit >= 0xd800 && unit <= 0xdfff) ? 1 : 2;
  }
  return bytes;
}

/** Writes a safe integer from 0 to 2^53 - 1 in 8 bytes. */
export function writeU53(view: DataView, offset: number, value: number): void {
  view.setUint32(offset, Math.floor(value / TWO_TO_32));
  view.setUint32(offset + 4, value >>> 0);
}

/** Reads what {@link writeU53} wrote. @returns A number above 2^53 - 1 if the bytes are damaged. */
export function readU53(view: DataView, offset: number): number {
  const high = view.getUint32(offset);
  const low = view.getUint32(offset + 4);
  // A product is a floating-point number for V8, which then allocates every field that stores it.
  return high === 0 ? low : high * TWO_TO_32 + low;
}

/**
 * Writes `text` at `start` if it is ASCII. For a short text this is faster than a call of native code. There must be
 * room for one byte per UTF-16 unit.
 *
 * @returns False if the text is not ASCII: the written bytes are useless then.
 */
export function putAscii(bytes: Uint8Array, start: number, text: string): boolean {
  let seen = 0;
  for (let index = 0; index < text.length; index += 1) {
    const unit = text.charCodeAt(index);
    bytes[start + index] = unit;
    seen |= unit;
  }
  return seen < 0x80;
}

/** Big-endian. It uses no DataView: native code would have to create one for each run of bytes, and most runs have few numbers. */
export function putU32(bytes: Uint8Array, start: number, value: number): void {
  bytes[start] = value >>> 24;
  bytes[start + 1] = value >>> 16;
  bytes[start + 2] = value >>> 8;
  bytes[start + 3] = value;
}

function getU32(bytes: Uint8Array, start: number): number {
  const low = ((bytes[start + 1] ?? 0) << 16) | ((bytes[start + 2] ?? 0) << 8) | (bytes[start + 3] ?? 0);
  return (bytes[start] ?? 0) * 0x100_0000 + low;
}

export function equalBytes(left: Uint8Array, right: Uint8Array): boolean {
  return left.length === right.length && left.every((byte, index) => byte === right[index]);
}

/**
 * Allocates short runs of bytes from larger pieces of memory: a separate allocation takes longer than filling the run.
 * A run keeps its whole piece in memory, so the runs of one pool should be of about the same age.
 */
export class BytePool {
  private piece = new ArrayBuffer(0);
  private used = 0;

  /** @param pieceBytes - Length of a piece. A run longer than an eighth of it has its own memory. */
  constructor(private readonly pieceBytes: number) {}

  /** Memory filled with zeros, which no other run shares. */
  take(length: number): Uint8Array {
    if (length > this.pieceBytes / 8) {
      return new Uint8Array(length);
    }
    if (this.used + length > this.piece.byteLength) {
      this.piece = new ArrayBuffer(this.pieceBytes);
      this.used = 0;
    }
    const run = new Uint8Array(this.piece, this.used, length);
    this.used += length;
    return run;
  }
}

/** Builds a run of bytes; numbers are big-endian. Grows as needed. */
export class ByteWriter {
  private bytes: Uint8Array;
  private length = 0;

  /**
   * @param capacity - Expected length in bytes.
   * @param pool - Provides the memory of that length.
   */
  constructor(capacity = 256, pool?: BytePool) {
    this.bytes = pool === undefined ? new Uint8Array(capacity) : pool.take(capacity);
  }

  u8(value: number): this {
    this.reserve(1);
    this.bytes[this.length] = value;
    this.length += 1;
    return this;
  }

  u32(value: number): this {
    this.reserve(4);
    putU32(this.bytes, this.length, value);
    this.length += 4;
    return this;
  }

  /** A safe integer from 0 to 2^53 - 1, in 8 bytes. */
  u53(value: number): this {
    this.reserve(8);
    putU32(this.bytes, this.length, Math.floor(value / TWO_TO_32));
    putU32(this.bytes, this.length + 4, value >>> 0);
    this.length += 8;
    return this;
  }

  /** A safe integer of either sign, in 8 bytes of two's complement. */
  i53(value: number): this {
    return this.u32(Math.floor(value / TWO_TO_32) >>> 0).u32(value >>> 0);
  }

  /** The bytes as they are, without their length. */
  raw(bytes: Uint8Array): this {
    this.reserve(bytes.length);
    this.bytes.set(bytes, this.length);
    this.length += bytes.length;
    return this;
  }

  /** The length as a u32, then the bytes. */
  block(bytes: Uint8Array): this {
    return this.u32(bytes.length).raw(bytes);
  }

  /** Like {@link block} for a part of the bytes. A short one is copied without a view. */
  blockAt(bytes: Uint8Array, from: number, until: number): this {
    if (until - from > SHORT_TEXT_BYTES_MAX) {
      return this.block(bytes.subarray(from, until));
    }
    this.u32(until - from).reserve(until - from);
    for (let index = from; index < until; index += 1) {
      this.bytes[this.length + index - from] = bytes[index] ?? 0;
    }
    this.length += until - from;
    return this;
  }

  /** The length of the UTF-8 form as a u32, then that form. */
  text(text: string): this {
    const start = this.length;
    this.u32(0).rawText(text);
    putU32(this.bytes, start, this.length - start - 4);
    return this;
  }

  /** The UTF-8 form, without its length. */
  rawText(text: string): this {
    this.reserve(text.length);
    if (text.length <= SHORT_TEXT_BYTES_MAX && putAscii(this.bytes, this.length, text)) {
      this.length += text.length;
      return this;
    }
    let encoded = textEncoder.encodeInto(text, this.bytes.subarray(this.length));
    if (encoded.read < text.length) {
      this.reserve(text.length * 3);
      encoded = textEncoder.encodeInto(text, this.bytes.subarray(this.length));
    }
    this.length += encoded.written;
    return this;
  }

  /** Number of bytes so far. */
  get size(): number {
    return this.length;
  }

  /** Discards the written bytes and reuses their memory: the next ones overwrite what {@link finish} returned. */
  clear(): this {
    this.length = 0;
    return this;
  }

  /** The written bytes as a view. The writer must not be used as long as the view is read. */
  finish(): Uint8Array {
    return this.bytes.subarray(0, this.length);
  }

  /** The written bytes. The writer must not be used afterwards. Copies nothing if the capacity was exact. */
  take(): Uint8Array {
    return this.length === this.bytes.length ? this.bytes : this.bytes.slice(0, this.length);
  }

  private reserve(more: number): void {
    const needed = this.length + more;
    if (needed <= this.bytes.length) {
      return;
    }
    const grown = new Uint8Array(Math.max(needed, this.bytes.length * 2));
    grown.set(this.bytes.subarray(0, this.length));
    this.bytes = grown;
  }
}

/** Reads what a {@link ByteWriter} wrote; every method throws {@link MalformedBytesError} past the end. */
export class ByteReader {
  private offset = 0;

  constructor(private readonly bytes: Uint8Array) {}

  u8(): number {
    return this.bytes[this.advance(1)] ?? 0;
  }

  /** Reads 0 or 1. */
  flag(): boolean {
    const byte = this.u8();
    if (byte > 1) {
      throw new MalformedBytesError('a flag is neither 0 nor 1');
    }
    return byte === 1;
  }

  u32(): number {
    return getU32(this.bytes, this.advance(4));
  }

  u53(): number {
    const start = this.advance(8);
    const value = getU32(this.bytes, start) * TWO_TO_32 + getU32(this.bytes, start + 4);
    if (!Number.isSafeInteger(value)) {
      throw new MalformedBytesError('a number is above 2^53 - 1');
    }
    return value;
  }

  i53(): number {
    const value = (this.u32() | 0) * TWO_TO_32 + this.u32();
    if (!Number.isSafeInteger(value)) {
      throw new MalformedBytesError('a number is not a safe integer');
    }
    return value;
  }

  /** `length` bytes as a view of the input. The caller copies them if it keeps them. */
  raw(length: number): Uint8Array {
    const start = this.advance(length);
    return this.bytes.subarray(start, start + length);
  }

  /** A block as a view of the input. The caller copies it if it keeps it. */
  block(): Uint8Array {
    return this.raw(this.u32());
  }

  /** Also throws if the text is longer than `bytesMax` or not UTF-8. */
  text(bytesMax = Infinity): string {
    const length = this.u32();
    const from = this.advance(length);
    if (length > bytesMax) {
      throw new MalformedBytesError(`a text has ${length} bytes, at most ${bytesMax} are allowed`);
    }
    return decodeTextAt(this.bytes, { from, until: this.offset });
  }

  get remaining(): number {
    return this.bytes.length - this.offset;
  }

  /** Checks that everything was read. */
  end(): void {
    if (this.remaining !== 0) {
      throw new MalformedBytesError(`${this.remaining} bytes follow the end`);
    }
  }

  private advance(length: number): number {
    if (length > this.remaining) {
      throw new MalformedBytesError(`${length} bytes wanted, ${this.remaining} left`);
    }
    const start = this.offset;
    this.offset += length;
    return start;
  }
}
