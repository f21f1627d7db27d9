import { valueBytesMax } from '../commands/commands.js';
import { keyBytesMax } from '../commands/keys.js';

/*
 * A snapshot is one stream of bytes. It is split into chunks anywhere.
 *
 *   preamble   8 bytes: the magic, then the format version
 *   pages      u32 length, then that many bytes: kind u8, then records until the end of the page
 *
 * The first page holds the header record. Then follow pages of keys in byte order, and pages of idempotency entries by
 * expiry time and key. If a restore is in progress, a page that describes it and pages of its staged keys come last.
 * Each page holds at least one record. Because of the pages a reader can wait for a whole page, however the stream is
 * split, and writer and reader handle hundreds of records at a time.
 *
 *   header        revision u53, time u53, number of keys u53, number of idempotency entries u53, checksum text; in
 *                 format 2 then the level u53
 *   key           see key-record.ts
 *   idempotency   key text, fingerprint text, expiry time u53, kind u8 (1 written, 2 deleted, 3 conditionFailed),
 *                 revision u53, for 2 the number of deleted keys u53, for 3 u8 0, or 1 and modRevision u53, for 4 (transaction)
 *                 succeeded u8, then u8 0, or 1 and the results text, for 5 (leased) the lease u53 and ttlMs u53
 *   staging       id text, backupRevision u53, targetRevision u53, expiry time u53, number of the next chunk u53,
 *                 number of keys u53
 *   stagedKey     as key
 *   history       from level 2 on: bytesMax u53, oldest revision u53, number of changes u53, number of clocks u32, and for
 *                 each sinceRevision u53 and epochMs u53
 *   change        see change-format.ts; oldest first
 *   lease         from level 3 on: id u53, ttlMs u53, end u53, owner text, isForLock u8; by id
 *   place         from level 3 on: name text, lease u53, ttlMs u53, value text, time of the renewal u53, number u53, asker
 *                 u53, phase u8, idempotency key text, and from level 4 on the name of the token text; from level 5 on
 *                 the number of earlier attempts u8, and for each asker u53 and time of the renewal u53
 *   rights        from level 4 on: required u8, number of tokens u53
 *   token         from level 4 on: see rights-codec.ts; by id
 *   capacity      from level 5 on: see quota-codec.ts; by id
 *
 * The checksum is that of the state and covers every record. A reader computes it again from what it has read, and so
 * finds any damage.
 */

/** Versions of the format above: `plain` for a state at level 0, `levelled` for others. A reader refuses newer ones. */
export const snapshotFormats = { plain: 1, levelled: 2 } as const;

/** "RAFTDBS" in ASCII. */
export const snapshotMagic: readonly number[] = [0x52, 0x41, 0x46, 0x54, 0x44, 0x42, 0x53];
export const snapshotPreambleBytes = snapshotMagic.length + 1;

/** Longest chunk that is read, in bytes. */
export const snapshotChunkBytesMax = 256 * 1024;

/** Longest piece that is written at a time, in bytes: it takes half a millisecond, and other work can run after it. */
export const snapshotPieceBytesMax = 64 * 1024;

/** A page ends with the record that makes it this long, in bytes. */
export const snapshotPageBytes = 64 * 1024;

/** Longest page in bytes: one record of the longest kind after an almost full page. */
export const snapshotPageBytesMax = snapshotPageBytes + keyBytesMax + valueBytesMax + 256;

export const pageKinds = {
  header: 1,
  keys: 2,
  idempotency: 3,
  staging: 4,
  stagedKeys: 5,
  history: 6,
  changes: 7,
  leases: 8,
  places: 9,
  rights: 10,
  tokens: 11,
  capacities: 12,
} as const;
export const resultBytes = { written: 1, deleted: 2, conditionFailed: 3, transaction: 4, leased: 5 } as const;
