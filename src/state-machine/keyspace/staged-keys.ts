import { MalformedBytesError } from '../../shared/lib/bytes.js';
import { requireIntact } from '../tables/snapshot-records.js';
import type { SnapshotRecords } from '../tables/snapshot-records.js';
import type { Hash64 } from '../tables/state-checksum.js';
import { keyRecords } from './keyspace-records.js';
import { RecordReader } from './records/key-record.js';
import type { VersionedMap } from './records/versioned-map.js';

/** The revision and the level of the store that wrote some records. */
interface Source {
  readonly revision: number;
  readonly level: number;
}

/** Keys that are collected in byte order, to replace all keys of a `Keyspace` at once. */
export class StagedKeys {
  /** @param records - Must be empty. Only `Keyspace` reads it. */
  constructor(readonly records: VersionedMap) {}

  get keyCount(): number {
    return this.records.keyCount;
  }

  /** What the keys count towards the quota. */
  get usedBytes(): number {
    return this.records.usedBytes;
  }

  get checksum(): Hash64 {
    return this.records.checksum;
  }

  /** Adds the records of a backup with a new `modRevision`. @returns False if one is invalid or out of order; earlier ones stay. */
  addBackup(block: Uint8Array, source: Source, modRevision: number): boolean {
    const reader = new RecordReader(block, source);
    try {
      while (!reader.isAtEnd) {
        reader.next();
        const { key, value, extra, createRevision, version } = reader;
        if (!this.records.append({ key, value, extra, createRevision, modRevision, version })) {
          return false;
        }
      }
      return true;
    } catch (error) {
      if (error instanceof MalformedBytesError) {
        return false;
      }
      throw error;
    }
  }

  /** For a snapshot. The memory of the records is kept until `release`. */
  freeze(): SnapshotRecords & { readonly release: () => void } {
    const keys = this.records.freeze();
    return { ...keyRecords(keys), release: keys.release };
  }

  /** Adds a page of a snapshot. @throws MalformedBytesError. */
  load(page: Uint8Array, source: Source): void {
    const reader = new RecordReader(page, source);
    do {
      reader.next();
      requireIntact(this.records.appendRead(reader), 'staged keys are not in order');
    } while (!reader.isAtEnd);
  }
}
