import { decodeTextAt, MalformedBytesError, readU53, writeU53 } from '../../../shared/lib/bytes.js';
import { validateKey } from '../../../shared/rules/keys.js';
import { requireValid, requireValueLength } from '../../commands/value-codec.js';

/*
 * The record of a key in a snapshot, in a backup and in memory: key text, value, createRevision u53, modRevision u53,
 * version u53. A text and a value are written as their length in bytes (u32), then their bytes.
 *
 * The length of a key needs 11 bits of its u32. From level 1 on the highest four are flags: the value is bytes, not a JSON
 * text; a lease u53 follows; an expiry u53 follows; the key holds a lock. A record without flags has the same bytes at every level.
 */

const valueIsBytes = 0x8000_0000;
const hasLease = 0x4000_0000;
const hasExpiry = 0x2000_0000;
const holdsLock = 0x1000_0000;
const keyLengthMask = 0x0fff_ffff;

/** What a key can have besides a JSON value. */
export interface RecordExtra {
  /** The value is arbitrary bytes instead of JSON, and may be empty. */
  readonly isBytes: boolean;
  /** The key is deleted when this lease ends; null if it has none. */
  readonly lease: number | null;
  /** Time of the log at which the key expires, in milliseconds; null if it does not expire. */
  readonly expiresMs: number | null;
  /** Whether the key holds the lock of its name: see lock-holders.ts. */
  readonly isHolder?: boolean;
}

/** Whether a key stays until somebody deletes it. */
export function isForGood(extra: RecordExtra | null): boolean {
  return extra === null || (extra.lease === null && extra.expiresMs === null);
}

/** A key as it is stored. */
export interface KeyRecord {
  readonly key: string;
  /** The JSON text in UTF-8, as it was given; arbitrary bytes if {@link extra} says so. */
  readonly value: Uint8Array;
  /** Null for nearly every key. */
  readonly extra: RecordExtra | null;
  readonly createRevision: number;
  readonly modRevision: number;
  /** Number of writes since the key was created, from 1. */
  readonly version: number;
}

const lengthBytes = 4;
const numberBytes = 8;

/**
 * Reads consecutive records, one at a time. The fields are those of the record that was read last: so a million records
 * are read without an object or a view for each.
 */
export class RecordReader implements KeyRecord {
  key = '';
  extra: RecordExtra | null = null;
  createRevision = 0;
  modRevision = 0;
  version = 0;
  /** The record is from `start` to before {@link end}, its value from {@link valueStart} to before {@link valueEnd}. */
  start = 0;
  valueStart = 0;
  valueEnd = 0;
  end = 0;
  private readonly view: DataView;

  /**
   * @param store - Revision and level of the store that the records were written from. At level 0 a record with
   *   {@link RecordExtra} is damaged, as it is in versions that know no other level.
   * @param from - Offset of the first record.
   */
  constructor(
    readonly bytes: Uint8Array,
    private readonly store: { readonly revision: number; readonly level: number },
    from = 0,
  ) {
    this.end = from;
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  get isAtEnd(): boolean {
    return this.end === this.bytes.length;
  }

  /** A view of the input. The caller copies it if it keeps it. */
  get value(): Uint8Array {
    return this.bytes.subarray(this.valueStart, this.valueEnd);
  }

  /**
   * Reads the next record. The caller checks whether the value is UTF-8.
   *
   * @throws MalformedBytesError if the record cannot come from that store.
   */
  next(): void {
    this.start = this.end;
    const keyStart = this.start + lengthBytes;
    const keyHead = this.lengthAt(this.start);
    if (hasExtra(keyHead) && this.store.level === 0) {
      throw new MalformedBytesError(`a key has ${keyHead} bytes`);
    }
    const keyEnd = keyStart + keyLengthOf(keyHead);
    this.valueStart = keyEnd + lengthBytes;
    this.valueEnd = this.valueStart + this.lengthAt(keyEnd);
    this.end = this.valueEnd + 3 * numberBytes + extraBytesOf(keyHead);
    this.requireCapacity(this.end);
    this.key = requireValid(decodeTextAt(this.bytes, { from: keyStart, until: keyEnd }), validateKey);
    this.extra = readExtra(this.view, keyHead, this.valueEnd + 3 * numberBytes);
    requireValueLength(this.valueEnd - this.valueStart, this.extra?.isBytes);
    this.createRevision = this.numberAt(this.valueEnd);
    this.modRevision = this.numberAt(this.valueEnd + numberBytes);
    this.version = this.numberAt(this.valueEnd + 2 * numberBytes);
    if (this.createRevision < 1 || this.createRevision > this.modRevision || this.modRevision > this.store.revision) {
      throw new MalformedBytesError('revisions are not in order');
    }
    if (this.version < 1 || this.version > this.modRevision - this.createRevision + 1) {
      throw new MalformedBytesError('a version is invalid');
    }
  }

  /** Reads a u32 that is stored between two records. @throws MalformedBytesError. */
  takeWord(): number {
    const word = this.lengthAt(this.end);
    this.end += lengthBytes;
    return word;
  }

  private lengthAt(offset: number): number {
    this.requireCapacity(offset + lengthBytes);
    return this.view.getUint32(offset);
  }

  private numberAt(offset: number): number {
    const value = readU53(this.view, offset);
    if (!Number.isSafeInteger(value)) {
      throw new MalformedBytesError('a number is above 2^53 - 1');
    }
    return value;
  }

  private requireCapacity(end: number): void {
    if (end > this.bytes.length) {
      throw new MalformedBytesError(`a record ends at byte ${end} of ${this.bytes.length}`);
    }
  }
}

/** Length in bytes of the record that begins at `offset`. */
export function recordLengthAt(view: DataView, offset: number): number {
  const keyHead = view.getUint32(offset);
  const valueStart = offset + 2 * lengthBytes + keyLengthOf(keyHead);
  return valueStart - offset + view.getUint32(valueStart - lengthBytes) + 3 * numberBytes + extraBytesOf(keyHead);
}

/** Moves the expiries of valid, consecutive records in place, but not below 0. @returns `records`. */
export function shiftExpiries(records: Uint8Array, byMs: number): Uint8Array {
  const view = new DataView(records.buffer, records.byteOffset, records.byteLength);
  for (let start = 0; start < records.length;) {
    const end = start + recordLengthAt(view, start);
    if (flagOf(view.getUint32(start), hasExpiry) === 1) {
      writeU53(view, end - numberBytes, Math.max(0, readU53(view, end - numberBytes) + byMs));
    }
    start = end;
  }
  return records;
}

/** Length of a key in bytes, from the u32 before it. */
export function keyLengthOf(keyHead: number): number {
  return keyHead & keyLengthMask;
}

/** Whether a record has {@link RecordExtra}, from the u32 before its key. */
export function hasExtra(keyHead: number): boolean {
  return keyHead > keyLengthMask;
}

/** Whether the value is bytes instead of JSON, from the u32 before the key. */
export function isBytesValue(keyHead: number): boolean {
  return keyHead >= valueIsBytes;
}

/** Number of bytes after the version, from the u32 before the key. */
export function extraBytesOf(keyHead: number): number {
  return !hasExtra(keyHead) ? 0 : (flagOf(keyHead, hasLease) + flagOf(keyHead, hasExpiry)) * numberBytes;
}

/** The u32 before a key: its length and the flags of {@link RecordExtra}. */
export function keyHeadOf(keyBytes: number, extra: RecordExtra | null): number {
  if (extra === null) {
    return keyBytes;
  }
  const { isBytes, lease, expiresMs, isHolder } = extra;
  const flags = (isBytes ? valueIsBytes : 0) + (isHolder === true ? holdsLock : 0);
  return keyBytes + flags + (lease === null ? 0 : hasLease) + (expiresMs === null ? 0 : hasExpiry);
}

/** Writes the lease and the expiry, which follow the version. */
export function writeExtra(view: DataView, offset: number, { lease, expiresMs }: RecordExtra): void {
  let next = offset;
  for (const number of [lease, expiresMs]) {
    if (number !== null) {
      writeU53(view, next, number);
      next += numberBytes;
    }
  }
}

/** @param offset - Where the version ends. @throws MalformedBytesError if a number is too large. */
export function readExtra(view: DataView, keyHead: number, offset: number): RecordExtra | null {
  if (!hasExtra(keyHead)) {
    return null;
  }
  const lease = flagOf(keyHead, hasLease) === 1 ? readU53(view, offset) : null;
  const expiresAt = offset + (lease === null ? 0 : numberBytes);
  const expiresMs = flagOf(keyHead, hasExpiry) === 1 ? readU53(view, expiresAt) : null;
  if (!Number.isSafeInteger(lease ?? 0) || !Number.isSafeInteger(expiresMs ?? 0)) {
    throw new MalformedBytesError('a number is above 2^53 - 1');
  }
  const extra = { isBytes: flagOf(keyHead, valueIsBytes) === 1, lease, expiresMs };
  return flagOf(keyHead, holdsLock) === 1 ? { ...extra, isHolder: true } : extra;
}

function flagOf(keyHead: number, flag: number): 0 | 1 {
  return (keyHead & flag) === 0 ? 0 : 1;
}
