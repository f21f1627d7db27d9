import {
  decodeTextAt,
  MalformedBytesError,
  putAscii,
  putText,
  readU53,
  textBytes,
  writeU53,
} from '../../../shared/lib/bytes.js';
import { validateKey } from '../../../shared/rules/keys.js';
import type { DeletionReason } from '../../commands/results.js';
import { requireValid } from '../../commands/value-codec.js';
import { isVisibleAscii, tokenTextLengthMax } from '../../commands/visible-ascii.js';
import { keyLengthOf, recordLengthAt, RecordReader } from '../records/key-record.js';
import type { KeyRecord } from '../records/key-record.js';

/*
 * A change in memory and in a snapshot: revision u53, time of the log in milliseconds u53, kind u8, name of the token (its
 * length u8, then ASCII), then the record that the change replaced or deleted (see key-record.ts), or for a new key its
 * text.
 *
 * So each value is stored once: with its key, or with the change that ended it.
 */

/** What happened to a key. The last two are deletions too: its time was over, or its lease was revoked. */
export const changeKinds = { created: 1, replaced: 2, deleted: 3, expired: 4, revoked: 5 } as const;

export type ChangeKind = (typeof changeKinds)[keyof typeof changeKinds];
export type DeletionKind = 3 | 4 | 5;

export const deletionReasons: Readonly<Record<DeletionKind, DeletionReason>> = {
  3: 'deleted',
  4: 'expired',
  5: 'revoked',
};

/** Null if the change deleted nothing. */
export function deletionReasonOf(kind: ChangeKind): DeletionReason | null {
  return isDeletion(kind) ? deletionReasons[kind] : null;
}

export function isDeletion(kind: ChangeKind): kind is DeletionKind {
  return kind >= changeKinds.deleted;
}

const timeOffset = 8;
const kindOffset = 16;
const nameOffset = 17;
const lengthBytes = 4;

/** What all changes of one command share. */
export interface ChangeHead {
  readonly revision: number;
  readonly timeMs: number;
  /** Name of the token that authenticated the request; empty if it is not known. */
  readonly tokenName: string;
}

export interface Change extends ChangeHead {
  readonly kind: ChangeKind;
  readonly key: string;
  /** What the key had before; null for a new key. */
  readonly former: KeyRecord | null;
  /** Where the former record begins, or the text of a new key, and where the change ends. */
  readonly recordStart: number;
  readonly end: number;
}

/** Bytes with a view of the same memory. */
export interface Memory {
  readonly bytes: Uint8Array;
  readonly view: DataView;
}

/** Bytes of a change in a snapshot, as a view. */
export function changeAt({ bytes, view }: Memory, offset: number): Uint8Array {
  const recordStart = recordStartOf(bytes, offset);
  const isNew = kindAt(bytes, offset) === changeKinds.created;
  const recordLength = isNew ? lengthBytes + view.getUint32(recordStart) : recordLengthAt(view, recordStart);
  return bytes.subarray(offset, recordStart + recordLength);
}

/** @param record - The former record; the key if it is new. */
export function changeBytes({ tokenName }: ChangeHead, record: Uint8Array | string): number {
  const recordBytes = typeof record === 'string' ? lengthBytes + textBytes(record) : record.length;
  return nameOffset + 1 + tokenName.length + recordBytes;
}

/** Writes a change where there is room for {@link changeBytes}. */
export function writeChange(
  { bytes, view }: Memory,
  offset: number,
  {
    head,
    kind,
    record,
  }: { readonly head: ChangeHead; readonly kind: ChangeKind; readonly record: Uint8Array | string },
): void {
  writeU53(view, offset, head.revision);
  writeU53(view, offset + timeOffset, head.timeMs);
  bytes[offset + kindOffset] = kind;
  bytes[offset + nameOffset] = head.tokenName.length;
  putAscii(bytes, offset + nameOffset + 1, head.tokenName);
  const recordStart = offset + nameOffset + 1 + head.tokenName.length;
  if (typeof record === 'string') {
    view.setUint32(recordStart, textBytes(record));
    if (!putAscii(bytes, recordStart + lengthBytes, record)) {
      putText(bytes, recordStart + lengthBytes, record);
    }
  } else {
    bytes.set(record, recordStart);
  }
}

export function revisionAt(view: DataView, offset: number): number {
  return readU53(view, offset);
}

export function kindAt(bytes: Uint8Array, offset: number): ChangeKind {
  return bytes[offset + kindOffset] as ChangeKind;
}

/** The key of a change that the history holds. */
export function keyAt({ bytes, view }: Memory, offset: number): string {
  const from = recordStartOf(bytes, offset) + lengthBytes;
  return decodeTextAt(bytes, { from, until: from + keyLengthOf(view.getUint32(from - lengthBytes)) });
}

/** Whether the key of a change begins with these bytes. */
export function hasPrefixAt({ bytes, view }: Memory, offset: number, prefix: Uint8Array): boolean {
  const recordStart = recordStartOf(bytes, offset);
  let matched = 0;
  while (matched < prefix.length && bytes[recordStart + lengthBytes + matched] === prefix[matched]) {
    matched += 1;
  }
  return matched === prefix.length && keyLengthOf(view.getUint32(recordStart)) >= prefix.length;
}

/**
 * Reads a change. Its value is a view of the memory.
 *
 * @param store - See {@link RecordReader}.
 * @throws MalformedBytesError if the bytes are no change of that store.
 */
export function readChange(
  { bytes, view }: Memory,
  offset: number,
  store: { readonly revision: number; readonly level: number },
): Change {
  requireCapacity(bytes, offset + nameOffset + 1);
  const kind = kindAt(bytes, offset);
  const recordStart = recordStartOf(bytes, offset);
  requireCapacity(bytes, recordStart + lengthBytes);
  const revision = revisionAt(view, offset);
  const timeMs = readU53(view, offset + timeOffset);
  const nameStart = offset + nameOffset + 1;
  const tokenName = nameStart === recordStart ? '' : readName(bytes, nameStart, recordStart);
  if (kind < changeKinds.created || kind > changeKinds.revoked || !areSafe(revision, timeMs)) {
    throw new MalformedBytesError('a change is invalid');
  }
  if (kind === changeKinds.created) {
    const end = recordStart + lengthBytes + view.getUint32(recordStart);
    requireCapacity(bytes, end);
    const key = requireValid(decodeTextAt(bytes, { from: recordStart + lengthBytes, until: end }), validateKey);
    return { revision, timeMs, tokenName, kind, key, former: null, recordStart, end };
  }
  const reader = new RecordReader(bytes, store, recordStart);
  reader.next();
  const { key, value, extra, createRevision, modRevision, version, end } = reader;
  const former = { key, value, extra, createRevision, modRevision, version };
  return { revision, timeMs, tokenName, kind, key, former, recordStart, end };
}

function readName(bytes: Uint8Array, from: number, until: number): string {
  const name = decodeTextAt(bytes, { from, until });
  if (!isVisibleAscii(name, tokenTextLengthMax)) {
    throw new MalformedBytesError('a change has an invalid token');
  }
  return name;
}

function areSafe(revision: number, timeMs: number): boolean {
  return Number.isSafeInteger(revision) && Number.isSafeInteger(timeMs);
}

function recordStartOf(bytes: Uint8Array, offset: number): number {
  return offset + nameOffset + 1 + (bytes[offset + nameOffset] ?? 0);
}

function requireCapacity(bytes: Uint8Array, end: number): void {
  if (end > bytes.length) {
    throw new MalformedBytesError(`a change ends at byte ${end} of ${bytes.length}`);
  }
}
