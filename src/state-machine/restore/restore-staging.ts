import { MalformedBytesError } from '../../lib/bytes.js';
import { RecordReader } from '../keyspace/records/key-record.js';
import type { RestoreRefusal } from '../commands/results.js';
import { EntryHasher } from '../tables/state-checksum.js';
import type { Hash64 } from '../tables/state-checksum.js';
import { VersionedMap } from '../keyspace/records/versioned-map.js';

/** Distinguishes the hash of a staging area from those of the other parts of the state. */
const hashDomain = 4;

/** The restore that the staged keys belong to, and its progress. */
export interface StagingPosition {
  readonly id: string;
  /** Revision of the store from which the backup was made. */
  readonly backupRevision: number;
  /** Revision of the store when the keys become active. Each staged key already has it as `modRevision`. */
  readonly targetRevision: number;
  /** Time of the log at which the staging area is discarded. */
  readonly untilMs: number;
  /** Number of the next chunk. */
  readonly nextChunk: number;
}

/** The keys of a backup before they are active. They are part of the replicated state, but clients cannot read them. */
export class RestoreStaging {
  constructor(
    private at: StagingPosition,
    private readonly keys: VersionedMap = new VersionedMap(),
  ) {}

  get position(): StagingPosition {
    return this.at;
  }

  /** The keys that were added so far. */
  get map(): VersionedMap {
    return this.keys;
  }

  /** Covers the position and all keys. */
  get checksum(): Hash64 {
    const { id, backupRevision, targetRevision, untilMs, nextChunk } = this.at;
    const { high, low } = this.keys.checksum;
    const hasher = new EntryHasher(hashDomain).text(id).number(backupRevision).number(targetRevision);
    return hasher
      .number(untilMs)
      .number(nextChunk)
      .number(this.keys.keyCount)
      .number(high >>> 0)
      .number(low >>> 0)
      .finish();
  }

  /**
   * Adds the keys of a chunk.
   *
   * @param now - `level` is that of the state, `untilMs` the new expiry time of the staging area.
   * @returns Why the chunk is refused: the staging area must be discarded then. Null if the staging area has the keys.
   */
  add(
    { chunk, records }: { readonly chunk: number; readonly records: Uint8Array },
    now: { readonly level: number; readonly untilMs: number },
  ): RestoreRefusal | null {
    if (chunk < this.at.nextChunk) {
      return null;
    }
    if (chunk > this.at.nextChunk) {
      return 'outOfOrder';
    }
    if (!this.addRecords(records, now.level)) {
      return 'damaged';
    }
    this.at = { ...this.at, nextChunk: chunk + 1, untilMs: now.untilMs };
    return null;
  }

  private addRecords(records: Uint8Array, level: number): boolean {
    const { backupRevision, targetRevision: modRevision } = this.at;
    const reader = new RecordReader(records, { revision: backupRevision, level });
    try {
      while (!reader.isAtEnd) {
        reader.next();
        const { key, value, extra, createRevision, version } = reader;
        if (!this.keys.append({ key, value, extra, createRevision, modRevision, version })) {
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
}
