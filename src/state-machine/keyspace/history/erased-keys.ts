import { textBytes } from '../../../shared/lib/bytes.js';
import type { ByteReader, ByteWriter } from '../../../shared/lib/bytes.js';
import { readKey } from '../../commands/value-codec.js';
import { repeatable } from '../../tables/snapshot-records.js';
import type { SnapshotRecords } from '../../tables/snapshot-records.js';
import { compareUnits, SortedTree } from '../../tables/sorted-tree.js';
import { Checksum, EntryHasher } from '../../tables/state-checksum.js';
import type { Hash64 } from '../../tables/state-checksum.js';

/** Distinguishes the hash of an erased key from those of the other parts of the state. */
const hashDomain = 15;

/** The memory of a record besides its key, in bytes. It decides what the history drops: a change needs a new feature level. */
const overheadBytes = 160;

/** What is remembered about an erase. In a snapshot: key text, oldest u53, erasedAt u53. */
export interface ErasedKey {
  readonly key: string;
  /** The revision of the key's latest change before the erase. The key is unknown below it. */
  readonly oldest: number;
  /** The revision of the store at the erase; at least {@link oldest}. */
  readonly erasedAt: number;
}

/** The latest erase of each key. The history counts them towards its size, and drops them. */
export class ErasedKeys {
  bytes = 0;
  /** Bytes of all records that were ever set. */
  writtenBytes = 0;
  private readonly byKey = new Map<string, ErasedKey>();
  private readonly byErase = new SortedTree<ErasedKey, undefined>(
    undefined,
    (left, right) => left.erasedAt - right.erasedAt || compareUnits(left.key, right.key),
  );
  private sum = new Checksum();

  /** Adds nothing to the checksum of the state while there are no records. */
  get checksum(): Hash64 {
    return this.sum.value();
  }

  /** The record of the earliest erase. */
  get first(): ErasedKey | undefined {
    return this.byErase.minKey();
  }

  get(key: string): ErasedKey | undefined {
    return this.bytes === 0 ? undefined : this.byKey.get(key);
  }

  /** Of the covered keys that are unknown at `revision`, the one that is unknown the longest. Looks only at later erases. */
  unknownAt(revision: number, covers: (key: string) => boolean): ErasedKey | undefined {
    let found: ErasedKey | undefined;
    for (const [erased] of this.byErase.entriesReversed()) {
      const floor = found?.oldest ?? revision;
      if (erased.erasedAt <= floor) {
        break;
      }
      if (erased.oldest > floor && covers(erased.key)) {
        found = erased;
      }
    }
    return found;
  }

  /** Replaces an earlier record of the same key. */
  set(erased: ErasedKey): void {
    this.delete(erased.key);
    this.byKey.set(erased.key, erased);
    this.byErase.set(erased, undefined);
    this.sum.add(hashOf(erased));
    this.bytes += bytesOf(erased);
    this.writtenBytes += bytesOf(erased);
  }

  delete(key: string): void {
    const erased = this.byKey.get(key);
    if (erased !== undefined) {
      this.byKey.delete(key);
      this.byErase.delete(erased);
      this.sum.subtract(hashOf(erased));
      this.bytes -= bytesOf(erased);
    }
  }

  clear(): void {
    this.byKey.clear();
    this.byErase.clear();
    this.sum = new Checksum();
    this.bytes = 0;
  }

  /** Takes constant time. */
  freeze(): SnapshotRecords<ErasedKey> {
    const byErase = this.byErase.clone();
    return { items: repeatable(() => byErase.keys()), write: writeErasedKey };
  }
}

/** @throws MalformedBytesError. */
export function readErasedKey(page: ByteReader): ErasedKey {
  return { key: readKey(page), oldest: page.u53(), erasedAt: page.u53() };
}

function writeErasedKey(page: ByteWriter, { key, oldest, erasedAt }: ErasedKey): void {
  page.text(key).u53(oldest).u53(erasedAt);
}

function hashOf({ key, oldest, erasedAt }: ErasedKey): Hash64 {
  return new EntryHasher(hashDomain).text(key).number(oldest).number(erasedAt).finish();
}

function bytesOf({ key }: ErasedKey): number {
  return overheadBytes + textBytes(key);
}
