import type { Slot } from '../records/record-slab.js';
import type { ChangeAddress, Links } from './change-memory.js';

/** The first page has two to this power of slots. */
const firstPageBits = 10;
/** Address, milestone and count. */
const numbersPerSlot = 3;

/**
 * The newest change of each slot with its links, 0 at first.
 *
 * The links are those in {@link ChangeMemory}: a write that had to read them there would wait for memory.
 *
 * Each page is as long as all before it together, so that scattered writes allocate only a few: V8 can mark the heap for several
 * milliseconds at each. The operating system provides the memory of a large page only where it is written.
 */
export class SlotLinks {
  private readonly pages: (Float64Array | undefined)[] = [];

  address(slot: Slot): ChangeAddress {
    return this.pages[pageOf(slot)]?.[startOf(slot)] ?? 0;
  }

  links(slot: Slot): Pick<Links, 'milestone' | 'count'> {
    const page = this.pages[pageOf(slot)];
    const start = startOf(slot);
    return { milestone: page?.[start + 1] ?? 0, count: page?.[start + 2] ?? 0 };
  }

  set(slot: Slot, address: ChangeAddress, { milestone, count }: Pick<Links, 'milestone' | 'count'>): void {
    const number = pageOf(slot);
    const page = (this.pages[number] ??= new Float64Array(slotCountOf(number) * numbersPerSlot));
    const start = startOf(slot);
    page[start] = address;
    page[start + 1] = milestone;
    page[start + 2] = count;
  }
}

function pageOf(slot: Slot): number {
  return 32 - Math.clz32(slot >>> firstPageBits);
}

function slotCountOf(page: number): number {
  return 1 << (firstPageBits + Math.max(0, page - 1));
}

function startOf(slot: Slot): number {
  return (slot & (slotCountOf(pageOf(slot)) - 1)) * numbersPerSlot;
}
