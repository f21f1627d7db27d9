import type { PackedEntries } from '../../../lib/packed-entries.js';
import type { ChangeObserver } from './change-observer.js';
import type { KeyCursor, KeyIndex } from './key-index.js';
import type { KeyLeaf } from './key-leaf.js';
import { toOrderedForm } from './key-order.js';
import type { RecordCollector } from './record-collector.js';
import type { RecordAddress, RecordMemory } from './record-memory.js';
import { fitsRun, RecordRun, runRecordBytes, runRecordsMax } from './record-run.js';
import { addressAfter } from './slab-addresses.js';
import type { SlotTable } from './slot-table.js';

interface MapParts {
  readonly index: KeyIndex;
  readonly slots: SlotTable;
  readonly memory: RecordMemory;
  readonly garbage: RecordCollector;
  readonly observer: ChangeObserver | null;
  /** The ordinary write of one key. */
  readonly write: (cursor: KeyCursor, value: Uint8Array, revision: number) => void;
}

/** Records of a run by their numbers, with the address and the leaf of the first. */
interface Piece {
  readonly address: RecordAddress;
  readonly leaf: KeyLeaf;
  readonly from: number;
  readonly until: number;
}

/**
 * Applies the entries of a decoded wide put, while small writes wait. Short records are replaced in runs, with the same result as one by one.
 *
 * Keys that were created in the order of these entries are neighbors in a slab. They need no search, and are copied as one piece.
 */
export class PackedWrites {
  /** What the keys that {@link measureFrom} has found count towards the quota. */
  replacedCost = 0;
  private readonly former = new RecordRun();
  private readonly written = new RecordRun();
  /** The parts of {@link former} that are adjacent in a slab. */
  private pieces: Piece[] = [];
  /** Follows the length of the pieces, so that little is copied in vain. */
  private loadBytes = runRecordBytes;

  constructor(
    private readonly parts: MapParts,
    private readonly entries: PackedEntries,
  ) {}

  /** Adds one or more entries to {@link replacedCost}. @returns Their number. */
  measureFrom(first: number, until: number): number {
    const { former } = this;
    const { memory, slots } = this.parts;
    const other = this.loadRun(first, until);
    this.replacedCost +=
      former.costOf(0, former.count) + (other?.slot === undefined ? 0 : memory.cost(slots.get(other.slot)));
    return former.count + (other === null ? 0 : 1);
  }

  /** Writes one or more entries, without a lifetime. @returns Their number. */
  writeFrom(first: number, until: number, revision: number): number {
    const other = this.loadRun(first, until);
    const { count } = this.former;
    if (count > 0) {
      this.replaceRun(first, revision);
    }
    if (other !== null) {
      this.parts.write(other, this.entries.valueAt(first + count), revision);
    }
    return count + (other === null ? 0 : 1);
  }

  /** Fills {@link former} with the records that the entries from `first` on replace. @returns The next key, if it cannot be in this run. */
  private loadRun(first: number, untilMax: number): KeyCursor | null {
    const { former, entries } = this;
    const until = Math.min(first + runRecordsMax, untilMax);
    former.clear();
    this.pieces = [];
    for (let place = first; place < until; place = first + former.count) {
      const cursor = this.parts.index.find(toOrderedForm(entries.keyAt(place)));
      if (cursor.slot === undefined || !fitsRun(entries.bytesAt(place)) || !this.loadPiece(cursor, place, until)) {
        return cursor;
      }
    }
    return null;
  }

  /** Adds the record of an entry, and its neighbors while they are those of the next entries. @returns Whether it added any. */
  private loadPiece({ slot = 0, leaf }: KeyCursor, first: number, until: number): boolean {
    const { former, entries } = this;
    const { slots, memory, garbage } = this.parts;
    const { count: from, length: start } = former;
    const address = slots.get(slot);
    former.load(memory.bytesFrom(address, Math.min(this.loadBytes, former.bytes.length - start)));
    // The records of a deleted prefix keep their slots for a while, and only the index tells them apart.
    const end = garbage.hasUnlinked ? first + 1 : until;
    let place = first;
    while (place < end && fitsRun(entries.bytesAt(place)) && former.extend(entries.bytes, entries.keySpanAt(place))) {
      place += 1;
      if (!slots.holds(former.nextSlot, addressAfter(address, former.length - start))) {
        break;
      }
    }
    this.loadBytes = 2 * (former.length - start) + runRecordBytes;
    if (place > first) {
      this.pieces.push({ address, leaf, from, until: former.count });
    }
    return place > first;
  }

  private replaceRun(first: number, revision: number): void {
    const { former, written, entries, parts } = this;
    parts.observer?.noteRunReplaced(former);
    const source = { entries, first };
    written.clear();
    while (written.count < former.count) {
      written.addSuccessor(former, source, revision);
    }
    for (const piece of this.pieces) {
      this.store(piece);
      this.updateTotals(piece, first);
    }
    parts.garbage.noteChange(Math.max(former.length, written.length), revision);
  }

  private store({ address: old, from, until }: Piece): void {
    const { former, written } = this;
    const { slots, memory } = this.parts;
    const address = memory.replaceAll(old, former.lengthOf(from, until), written.bytesOf(from, until));
    for (let number = from; number < until; number += 1) {
      const offset = written.lengthOf(from, number);
      if (address !== old || offset !== former.lengthOf(from, number)) {
        slots.set(written.slotOf(number), addressAfter(address, offset));
      }
    }
  }

  /** Once for consecutive keys of one leaf. */
  private updateTotals(piece: Piece, first: number): void {
    const { former, written } = this;
    let { from, leaf } = piece;
    for (let until = from + 1; until <= piece.until; until += 1) {
      const next = until < piece.until ? this.leafOf(first + until) : null;
      if (next !== leaf) {
        this.parts.index.replaceTotals(leaf, former.summaryOf(from, until), written.summaryOf(from, until));
        from = until;
        leaf = next ?? leaf;
      }
    }
  }

  private leafOf(place: number): KeyLeaf {
    const { entries } = this;
    const { index } = this.parts;
    return entries.areKeysPlain
      ? index.leafOfAscii(entries.bytes, entries.keySpanAt(place))
      : index.leafOf(toOrderedForm(entries.keyAt(place)));
  }
}
