import { decodeTextAt, MalformedBytesError, requireUtf8, requireUtf8At } from '../../shared/lib/bytes.js';
import type { ByteReader, ByteWriter } from '../../shared/lib/bytes.js';
import { arePlainWithin, PackedEntries, unpackedEntriesMax } from '../../shared/lib/packed-entries.js';
import type { Entries, KeyValue } from '../../shared/lib/packed-entries.js';
import { valueBytesMax } from '../../shared/rules/limits.js';
import { keyBytesMax, validateKey, validatePrefix } from '../../shared/rules/keys.js';
import type { KeyCheck } from '../../shared/rules/keys.js';

/** Bytes of the length before a key or a value. */
const lengthBytes = 4;

/** Reads a key of 1 to 1,024 bytes. @throws MalformedBytesError if it is invalid. */
export function readKey(reader: ByteReader): string {
  return requireValid(reader.text(), validateKey);
}

/** Reads a prefix, which may be empty. @throws MalformedBytesError if it is invalid. */
export function readPrefix(reader: ByteReader): string {
  return requireValid(reader.text(), validatePrefix);
}

/**
 * Reads the text of a value as UTF-8 bytes. They are a view of the input.
 *
 * @throws MalformedBytesError if the text is empty, longer than {@link valueBytesMax} or not UTF-8.
 */
export function readValue(reader: ByteReader): Uint8Array {
  const length = reader.u32();
  requireValueLength(length);
  const value = reader.raw(length);
  requireUtf8(value);
  return value;
}

/** Reads a bytes value as a view of the input. @throws MalformedBytesError if it is longer than {@link valueBytesMax}. */
export function readBytesValue(reader: ByteReader): Uint8Array {
  const length = reader.u32();
  requireValueLength(length, true);
  return reader.raw(length);
}

export function writeEntries(writer: ByteWriter, entries: Entries): void {
  if (entries instanceof PackedEntries && entries.areKeysPlain) {
    entries.copyTo(writer);
    return;
  }
  for (const { key, value } of entries) {
    writer.text(key).block(value);
  }
}

/** Reads keys, each with its value, which must be all that is left. @throws MalformedBytesError. */
export function readEntries(reader: ByteReader, count: number): Entries {
  if (count > unpackedEntriesMax) {
    return packEntries(reader.raw(reader.remaining), count);
  }
  const entries: KeyValue[] = [];
  while (entries.length < count) {
    entries.push({ key: readKey(reader), value: readValue(reader) });
  }
  return entries;
}

function packEntries(bytes: Uint8Array, count: number): Entries {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const entries = new PackedEntries(bytes, decodeTextAt);
  let offset = 0;
  while (entries.length < count) {
    offset = packEntry(entries, view, offset);
  }
  if (offset < bytes.length) {
    throw new MalformedBytesError(`${bytes.length - offset} bytes follow the end`);
  }
  if (!arePlainWithin(entries, { keyBytes: keyBytesMax, valueBytes: valueBytesMax })) {
    for (let place = 0; place < count; place += 1) {
      requireValid(entries.keyAt(place), validateKey);
    }
  }
  return entries;
}

/** @returns The offset of the next entry. */
function packEntry(entries: PackedEntries, view: DataView, offset: number): number {
  const { bytes } = entries;
  const keyEnd = blockEnd(view, offset, bytes.length);
  const from = keyEnd + lengthBytes;
  const until = blockEnd(view, keyEnd, bytes.length);
  requireValueLength(until - from);
  requireUtf8At(bytes, from, until);
  entries.add({ from: offset + lengthBytes, until: keyEnd }, { from, until });
  return until;
}

function blockEnd(view: DataView, offset: number, endMax: number): number {
  const start = offset + lengthBytes;
  const end = start > endMax ? start : start + view.getUint32(offset);
  if (end > endMax) {
    throw new MalformedBytesError('an entry of a put is incomplete');
  }
  return end;
}

/** @throws MalformedBytesError if a value cannot have this length. Only a value that is not JSON may be empty. */
export function requireValueLength(length: number, mayBeEmpty = false): void {
  if ((length === 0 && !mayBeEmpty) || length > valueBytesMax) {
    throw new MalformedBytesError(`a value has ${length} bytes`);
  }
}

/** @throws MalformedBytesError if `validate` refuses the text. */
export function requireValid(text: string, validate: (text: string) => KeyCheck): string {
  const check = validate(text);
  if (check.kind === 'invalid') {
    throw new MalformedBytesError(check.reason);
  }
  return text;
}
