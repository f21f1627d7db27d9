import { at } from '../../../shared/lib/assert.js';
import type { KeyLeaf } from './key-leaf.js';
import type { KeyLifetimes } from './key-lifetimes.js';
import type { RecordMemory } from './record-memory.js';
import type { SlotTable } from './slot-table.js';
import type { Stamps } from './stamps.js';

/** Bytes of records that are checked for garbage per byte that was written or freed. */
const checkedPerByte = 4;

/** The work of one step, in bytes of records. */
const stepBytes = 256 * 1024;

/** Returns the memory of replaced and deleted records in short steps. Nodes differ in their progress, so no result may show it. */
export class RecordCollector {
  /** Keys that were deleted by prefix and still have their slots and records. */
  private readonly unlinked: KeyLeaf[] = [];
  /** Bytes of records that are still to be checked. */
  private owedBytes = 0;
  /** The revision of the latest step, and the bytes that it has changed since. */
  private revision: number | undefined;
  private changedBytes = 0;

  constructor(
    private readonly memory: RecordMemory,
    private readonly slots: SlotTable,
    private readonly tables: { readonly lifetimes: KeyLifetimes; readonly stamps: Stamps },
  ) {}

  get hasUnlinked(): boolean {
    return this.unlinked.length > 0;
  }

  addUnlinked(leaf: KeyLeaf): void {
    this.unlinked.push(leaf);
  }

  /**
   * Collects in proportion to a change, one step at most.
   *
   * @param bytes - What the change wrote or freed.
   * @param revision - Of a write. The writes of one revision share their steps, or a wide one would pay off all that is owed.
   */
  trackChange(bytes: number, revision?: number): void {
    this.owedBytes += bytes * checkedPerByte;
    this.changedBytes += bytes;
    if (revision === undefined || revision !== this.revision || this.changedBytes * checkedPerByte >= stepBytes) {
      this.revision = revision;
      this.changedBytes = 0;
      this.step(Math.min(this.owedBytes, stepBytes));
    }
  }

  /** @returns Whether there may be more to do. */
  step(bytesMax = stepBytes): boolean {
    // Unlinked records go first, since compaction would copy them.
    let releasedBytes = 0;
    while (releasedBytes < bytesMax && this.hasUnlinked) {
      releasedBytes += this.releaseLeaf();
    }
    const hasMore = this.hasUnlinked || this.memory.tidy(bytesMax, this.slots);
    this.owedBytes = hasMore ? Math.max(0, this.owedBytes - bytesMax) : 0;
    return hasMore;
  }

  /** @returns The size of its records. */
  private releaseLeaf(): number {
    const { slots, totals } = at(this.unlinked, this.unlinked.length - 1);
    for (const slot of slots) {
      const address = this.slots.get(slot);
      const extra = this.memory.extra(address);
      if (extra !== null) {
        this.tables.lifetimes.delete(slot, extra);
      }
      this.tables.stamps.release(this.memory.stamp(address));
      this.memory.remove(address);
      this.slots.free(slot);
    }
    this.unlinked.pop();
    return totals.bytes;
  }
}
