import { assert, at } from '../../../shared/lib/assert.js';
import type { RecordAddress } from './record-memory.js';
import type { Slot } from './record-slab.js';

/**
 * Pages are small plain arrays, because scattered writes after a freeze copy one page each. With typed arrays, each copy could make V8
 * mark the heap for several milliseconds, and one step of a command would add them up to a whole collection.
 */
const pageBits = 9;
const slotsPerPage = 1 << pageBits;
/** Ends the list of free slots. */
const none = -1;

/** The address of the record of each slot, at one moment. */
export interface FrozenSlots {
  get(slot: Slot): RecordAddress;
}

/** The address of the record of each slot, in pages. A page that a frozen table shares is copied before it changes. */
export class SlotTable implements FrozenSlots {
  private readonly pages: number[][] = [];
  /** For each page, whether no frozen table shares it. */
  private readonly owned: boolean[] = [];
  /** Free slots form a list without extra memory: each holds the next one, see {@link flipLink}. */
  private firstFree: Slot = none;
  private slotCount = 0;

  get(slot: Slot): RecordAddress {
    return addressIn(this.pages, slot);
  }

  /** Returns a free slot. It has no address until {@link set} is called. */
  add(): Slot {
    const slot = this.firstFree;
    if (slot !== none) {
      this.firstFree = flipLink(entryIn(this.pages, slot));
      return slot;
    }
    this.slotCount += 1;
    return this.slotCount - 1;
  }

  /** Whether the record of a slot is at `address`. */
  holds(slot: Slot, address: RecordAddress): boolean {
    return this.pages[slot >> pageBits]?.[slot & (slotsPerPage - 1)] === address;
  }

  set(slot: Slot, address: RecordAddress): void {
    this.pageToChange(slot)[slot & (slotsPerPage - 1)] = address;
  }

  /** Frees the slot of a removed key. Another key can get it later. */
  free(slot: Slot): void {
    this.pageToChange(slot)[slot & (slotsPerPage - 1)] = flipLink(this.firstFree);
    this.firstFree = slot;
  }

  /** Takes time in proportion to the number of pages, one per {@link slotsPerPage} keys. */
  freeze(): FrozenSlots {
    this.owned.fill(false);
    const pages = [...this.pages];
    return { get: (slot) => addressIn(pages, slot) };
  }

  private pageToChange(slot: Slot): number[] {
    const number = slot >> pageBits;
    if (this.owned[number] !== true) {
      this.pages[number] = this.pages[number]?.slice() ?? new Array<number>(slotsPerPage).fill(none);
      this.owned[number] = true;
    }
    return at(this.pages, number);
  }
}

function addressIn(pages: readonly (readonly number[])[], slot: Slot): RecordAddress {
  const address = entryIn(pages, slot);
  assert(address >= 0, 'a slot stands for a key');
  return address;
}

function entryIn(pages: readonly (readonly number[])[], slot: Slot): number {
  return pages[slot >> pageBits]?.[slot & (slotsPerPage - 1)] ?? none;
}

/** Turns a slot or {@link none} into a negative number, which is no address, and back. */
function flipLink(link: number): number {
  return (-2 - link) | 0;
}
