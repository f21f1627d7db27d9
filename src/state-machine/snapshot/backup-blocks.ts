import { ByteReader, ByteWriter, encodeText, MalformedBytesError, requireUtf8 } from '../../shared/lib/bytes.js';
import type { PrefixLimit } from '../commands/limits.js';
import { bytesLevel } from '../commands/levels.js';
import { readSchemas, writeSchemas } from '../commands/schema-codec.js';
import type { Schema } from '../commands/schemas.js';
import { ttlMsMax, valueBytesMax, valueDepthMax } from '../../shared/rules/limits.js';
import { scanValue } from '../../shared/lib/json/json-scanner.js';
import { isForGood, recordCost, RecordReader, shiftExpiries } from '../keyspace/index.js';
import { keyBytesMax } from '../../shared/rules/keys.js';
import type { FrozenKeys } from '../keyspace/index.js';

/** A block ends with the record that makes it this long, in bytes. */
const blockBytes = 64 * 1024;

/** Longest block: one record of the longest kind after an almost full block. */
export const backupBlockBytesMax = blockBytes + keyBytesMax + valueBytesMax + 64;

/** All keys, schemas and limits of a store at one revision. */
export interface BackupContents {
  readonly revision: number;
  /** Level of the store. From 1 on keys can have more than a JSON value. */
  readonly level: number;
  readonly keyCount: number;
  /** The keys in byte order, as records of key-record.ts. Each block owns its memory. */
  readonly blocks: Iterable<Uint8Array>;
  readonly schemas: readonly Schema[];
  readonly limits: readonly PrefixLimit[];
}

/** Writes all keys into blocks, and adds `epochMs` to their expiries. Each block is created when the caller takes it. */
export function* keyBlocks(keys: FrozenKeys, epochMs: number): Generator<Uint8Array, void> {
  let writer: ByteWriter | null = null;
  for (const record of keys.records()) {
    writer ??= new ByteWriter(2 * blockBytes);
    writer.raw(record);
    if (writer.size >= blockBytes) {
      yield shiftExpiries(writer.finish(), epochMs);
      writer = null;
    }
  }
  if (writer !== null) {
    yield shiftExpiries(writer.finish(), epochMs);
  }
}

/** What a restore takes of a block. */
export interface RestorableBlock {
  /** Records of the keys to restore. An expiry is replaced by the time that is left until it. */
  readonly records: Uint8Array;
  readonly keyCount: number;
  /** How many of them are left out: they had a lease, or have no time left. */
  readonly leftOut: number;
  /** What `records` count towards the quota. */
  readonly usedBytes: number;
}

interface RestoreMoment {
  /** By the clock of the block's expiries. */
  readonly nowMs: number;
  /** Called with each key that is not restored. */
  readonly onLeftOut?: ((key: string) => void) | undefined;
}

/**
 * Reads a block and verifies each key: its format, its revisions, and that its value is a JSON text unless it is marked as
 * bytes. Responses embed such a text unchecked.
 *
 * @param store - Revision and level of the store that the block was written from.
 * @throws MalformedBytesError if the block holds anything else.
 */
export function restorableOf(
  block: Uint8Array,
  store: { readonly revision: number; readonly level: number },
  { nowMs, onLeftOut }: RestoreMoment,
): RestorableBlock {
  const reader = new RecordReader(block, store);
  const kept = new ByteWriter(block.length);
  let [keyCount, leftOut, usedBytes] = [0, 0, 0];
  while (!reader.isAtEnd) {
    reader.next();
    if (reader.extra?.isBytes !== true) {
      requireJson(reader.value);
    } else if (store.level < bytesLevel) {
      throw new MalformedBytesError(`a value is not valid JSON, which level ${store.level} requires`);
    }
    if (reader.extra?.isHolder === true && reader.extra.lease === null) {
      // It would outlive the next grant, and could replace the real holder when a snapshot is loaded.
      throw new MalformedBytesError('a lock holder has no lease');
    }
    keyCount += 1;
    if (isForGood(reader.extra) || hasTimeLeft(reader, nowMs)) {
      usedBytes += recordCost(reader);
      kept.raw(block.subarray(reader.start, reader.end));
    } else {
      leftOut += 1;
      onLeftOut?.(reader.key);
    }
  }
  return { records: shiftExpiries(kept.finish(), -nowMs), keyCount, leftOut, usedBytes };
}

export function schemaBlock(schemas: readonly Schema[]): Uint8Array {
  const writer = new ByteWriter();
  writeSchemas(writer, schemas);
  return writer.finish();
}

/** Reads a {@link schemaBlock}. @throws MalformedBytesError, also for a schema that is no JSON text. */
export function restorableSchemas(block: Uint8Array): Schema[] {
  const reader = new ByteReader(block);
  const schemas = readSchemas(reader);
  reader.end();
  for (const { text } of schemas) {
    requireJson(encodeText(text));
  }
  return schemas;
}

/** No store writes an expiry beyond the longest TTL, and one could overflow in log time. */
function hasTimeLeft({ extra }: RecordReader, nowMs: number): boolean {
  const leftMs = (extra?.expiresMs ?? 0) - nowMs;
  return extra?.lease === null && leftMs > 0 && leftMs <= ttlMsMax;
}

function requireJson(value: Uint8Array): void {
  requireUtf8(value);
  const scanned = scanValue(value, { depthMax: valueDepthMax });
  if (scanned.kind !== 'value' || scanned.value.length !== value.length) {
    throw new MalformedBytesError('a value is not valid JSON');
  }
}
