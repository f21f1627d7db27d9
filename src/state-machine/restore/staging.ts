import type { ByteReader, ByteWriter } from '../../shared/lib/bytes.js';
import { isRestoreId } from '../commands/restore-codec.js';
import type { StagedKeys } from '../keyspace/index.js';
import { requireIntact } from '../tables/snapshot-records.js';
import { EntryHasher } from '../tables/state-checksum.js';
import type { Hash64 } from '../tables/state-checksum.js';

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
export interface Staging {
  position: StagingPosition;
  readonly keys: StagedKeys;
}

/** Covers the position and all keys. */
export function hashStaging({ position, keys }: Staging): Hash64 {
  const { id, backupRevision, targetRevision, untilMs, nextChunk } = position;
  const { high, low } = keys.checksum;
  const hasher = new EntryHasher(hashDomain).text(id).number(backupRevision).number(targetRevision);
  return hasher
    .number(untilMs)
    .number(nextChunk)
    .number(keys.keyCount)
    .number(high >>> 0)
    .number(low >>> 0)
    .finish();
}

/** In a snapshot: id text, backupRevision u53, targetRevision u53, expiry time u53, next chunk u53, number of keys u53. */
export interface StagingRecord extends StagingPosition {
  readonly keyCount: number;
}

export function writeStaging(page: ByteWriter, record: StagingRecord): void {
  const { id, backupRevision, targetRevision, untilMs, nextChunk, keyCount } = record;
  page.text(id).u53(backupRevision).u53(targetRevision).u53(untilMs).u53(nextChunk).u53(keyCount);
}

/** @throws MalformedBytesError. */
export function readStaging(page: ByteReader): StagingRecord {
  const id = page.text();
  requireIntact(isRestoreId(id), 'the id of a restore is invalid');
  const [backupRevision, targetRevision] = [page.u53(), page.u53()];
  requireIntact(backupRevision < targetRevision, 'the revision of a restore is not above that of its backup');
  return { id, backupRevision, targetRevision, untilMs: page.u53(), nextChunk: page.u53(), keyCount: page.u53() };
}
