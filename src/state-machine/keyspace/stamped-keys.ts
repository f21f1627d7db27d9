import { ByteReader } from '../../shared/lib/bytes.js';
import type { ByteWriter } from '../../shared/lib/bytes.js';
import { isVisibleAscii, tokenTextLengthMax } from '../commands/visible-ascii.js';
import { repeatable, requireIntact } from '../tables/snapshot-records.js';
import type { SnapshotRecords } from '../tables/snapshot-records.js';
import type { RecordReader } from './records/key-record.js';
import { authorIdOf, withAuthorId } from './records/stamps.js';
import type { Stamp, Stamps } from './records/stamps.js';
import type { FrozenKeys } from './records/versioned-map.js';

/*
 * A key in a snapshot from `stampLevel` on: its stamp as two u32, the name of the author as a text if this is the author's
 * first key, and the record of key-record.ts. Authors are numbered from 1 in the order of their first keys, so all nodes write
 * the same bytes.
 */

interface StampedKey {
  /** It has the number of the author in place of the id. */
  readonly stamp: Stamp;
  /** Undefined unless this is the first key of its author. */
  readonly name: string | undefined;
  readonly record: Uint8Array;
}

export function stampedKeyRecords(keys: FrozenKeys): SnapshotRecords<StampedKey> {
  return { items: repeatable(() => renumbered(keys)), write: writeStampedKey };
}

function* renumbered(keys: FrozenKeys): Generator<StampedKey, void> {
  const numbers = new Uint32Array(keys.authors.length);
  let authorCount = 0;
  for (const address of keys.addresses()) {
    const stamp = keys.memory.stamp(address);
    const authorId = authorIdOf(stamp);
    const name = numbers[authorId] === 0 ? keys.authors[authorId]?.name : undefined;
    if (name !== undefined) {
      authorCount += 1;
      numbers[authorId] = authorCount;
    }
    yield { stamp: withAuthorId(stamp, numbers[authorId] ?? 0), name, record: keys.memory.record(address) };
  }
}

function writeStampedKey(page: ByteWriter, { stamp, name, record }: StampedKey): void {
  page.u32(stamp.high >>> 0).u32(stamp.low >>> 0);
  if (name !== undefined) {
    page.text(name);
  }
  page.raw(record);
}

/** Reads the stamps of one snapshot into an empty table, whose ids thus become the numbers in the snapshot. */
export class StampReader {
  private authorCount = 0;

  constructor(private readonly stamps: Stamps) {}

  /** Reads what precedes the next record, and moves `records` past it. @throws MalformedBytesError. */
  next(records: RecordReader): Stamp {
    const stamp = { high: records.takeWord() | 0, low: records.takeWord() | 0 };
    const authorId = authorIdOf(stamp);
    requireIntact(authorId > 0 || (stamp.high === 0 && stamp.low === 0), 'a stamp has no author');
    if (authorId > this.authorCount) {
      const rest = new ByteReader(records.bytes.subarray(records.end));
      const name = rest.text();
      requireIntact(name === '' || isVisibleAscii(name, tokenTextLengthMax), 'an author is invalid');
      requireIntact(this.stamps.loadAuthor(name) === authorId, 'authors are not in order');
      this.authorCount += 1;
      records.end = records.bytes.length - rest.remaining;
    }
    this.stamps.load(stamp);
    return stamp;
  }
}
