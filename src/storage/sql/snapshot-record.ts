import { crc32 } from 'node:zlib';
import { ByteWriter } from '../../shared/lib/bytes.js';
import { decodeConfiguration, encodeConfiguration } from '../../raft/index.js';
import type { SnapshotMetadata } from '../../raft/index.js';
import type { SnapshotChunkEntity } from '../entities/snapshot-chunk.entity.js';
import type { SnapshotEntity } from '../entities/snapshot.entity.js';
import { toStorageError } from '../errors/classify-error.js';
import { corrupt, newerVersion } from '../errors/storage.errors.js';
import type { RowCipher } from './row-cipher.js';

/** Version of the format of a row; a newer one is refused. */
const snapshotFormatVersion = 1;

/** Metadata with encoded members, in the form in which a row stores them and the storage worker receives them. */
export type EncodedMetadata = Omit<SnapshotMetadata, 'configuration'> & { readonly configuration: Uint8Array };

/** The columns of a snapshot besides its id and its state. */
type SnapshotColumns = Omit<SnapshotEntity, 'id' | 'state'>;

/** The columns of a draft have no meaning. */
export const draftColumns: SnapshotColumns = {
  lastIncludedIndex: 0,
  lastIncludedTerm: 0,
  lastIncludedTimeMs: 0,
  configuration: Buffer.alloc(0),
  chunkCount: 0,
  byteCount: 0,
  checksum: 0,
  formatVersion: snapshotFormatVersion,
};

export function encodeMetadata(metadata: SnapshotMetadata): EncodedMetadata {
  return { ...metadata, configuration: encodeConfiguration(metadata.configuration) };
}

/** @throws StorageError CORRUPT if the members cannot be read. */
export function decodeMetadata(metadata: EncodedMetadata): SnapshotMetadata {
  try {
    return { ...metadata, configuration: decodeConfiguration(metadata.configuration) };
  } catch (error) {
    throw toStorageError(error);
  }
}

/** The columns of the complete snapshot `id`. */
export function toColumns(id: number, metadata: EncodedMetadata): SnapshotColumns {
  const { lastIncludedIndex, lastIncludedTerm, lastIncludedTimeMs, chunkCount, byteCount } = metadata;
  const columns: SnapshotColumns = {
    lastIncludedIndex,
    lastIncludedTerm,
    lastIncludedTimeMs,
    configuration: Buffer.from(metadata.configuration),
    chunkCount,
    byteCount,
    checksum: 0,
    formatVersion: snapshotFormatVersion,
  };
  return { ...columns, checksum: checksumOf(id, columns) };
}

/**
 * The metadata in a row.
 *
 * @throws StorageError CORRUPT if it does not match its checksum, NEWER_VERSION if its format is unknown.
 */
export function toMetadata(row: SnapshotEntity): EncodedMetadata {
  requireKnownFormat(row);
  if (checksumOf(row.id, row) !== row.checksum) {
    throw corrupt(`the snapshot at entry ${row.lastIncludedIndex} does not match its checksum`);
  }
  const { lastIncludedIndex, lastIncludedTerm, lastIncludedTimeMs, configuration, chunkCount, byteCount } = row;
  return { lastIncludedIndex, lastIncludedTerm, lastIncludedTimeMs, configuration, chunkCount, byteCount };
}

/** @throws StorageError NEWER_VERSION if a later version of this program wrote the row. */
export function requireKnownFormat(row: SnapshotEntity): void {
  if (row.formatVersion > snapshotFormatVersion) {
    throw newerVersion(`the snapshot at entry ${row.lastIncludedIndex} (format ${row.formatVersion})`);
  }
}

type ChunkPlace = Pick<SnapshotChunkEntity, 'snapshotId' | 'chunk'>;

export function sealChunk(cipher: RowCipher, place: ChunkPlace, plain: Uint8Array): Readonly<SnapshotChunkEntity> {
  const sealed = cipher.seal(plain, placeText(place));
  const data = Buffer.from(sealed.buffer, sealed.byteOffset, sealed.length);
  return { ...place, checksum: chunkChecksum(place, data), data };
}

/** Verifies and decrypts the row of a chunk. @throws StorageError CORRUPT, also if there is none. */
export function openChunk(
  cipher: RowCipher,
  { snapshot, chunk }: { readonly snapshot: SnapshotEntity; readonly chunk: number },
  found: SnapshotChunkEntity | null,
): Uint8Array {
  const name = `chunk ${chunk} of the snapshot at entry ${snapshot.lastIncludedIndex}`;
  if (found === null) {
    throw corrupt(`${name} is missing`);
  }
  const place = { snapshotId: snapshot.id, chunk };
  if (chunkChecksum(place, found.data) !== found.checksum) {
    throw corrupt(`${name} does not match its checksum`);
  }
  return cipher.open(new Uint8Array(found.data.buffer, found.data.byteOffset, found.data.length), placeText(place));
}

function placeText({ snapshotId, chunk }: ChunkPlace): string {
  return `chunk ${chunk} of snapshot ${snapshotId}`;
}

/** CRC-32 of a chunk's stored data, the id of its snapshot and its number. */
function chunkChecksum(place: ChunkPlace, data: Uint8Array): number {
  return crc32(data, crc32(new ByteWriter(16).u53(place.snapshotId).u53(place.chunk).finish()));
}

function checksumOf(id: number, columns: SnapshotColumns): number {
  const writer = new ByteWriter(64 + columns.configuration.length);
  writer.u53(id).u53(columns.formatVersion);
  writer.u53(columns.lastIncludedIndex).u53(columns.lastIncludedTerm).u53(columns.lastIncludedTimeMs);
  writer.u53(columns.chunkCount).u53(columns.byteCount).block(columns.configuration);
  return crc32(writer.finish());
}
