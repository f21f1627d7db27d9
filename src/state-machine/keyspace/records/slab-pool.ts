import { RecordSlab } from './record-slab.js';
import { slabBytesMax, spareSlabsMax } from './slab-addresses.js';

/** Empty slabs. They are reused or freed a few at a time, because freeing hundreds at once would stall the node. */
export class SlabPool {
  private readonly empty: RecordSlab[] = [];

  /** A slab of this length. Takes no further memory while the pool has enough. */
  take(length: number): RecordSlab {
    for (let freedBytes = 0; freedBytes < length;) {
      const slab = this.empty.pop();
      if (slab === undefined) {
        break;
      }
      if (slab.length === length) {
        return slab;
      }
      slab.free();
      freedBytes += slab.length;
    }
    return new RecordSlab(length);
  }

  add(slab: RecordSlab): void {
    this.empty.push(slab);
  }

  /** Frees one slab unless only a few spare ones are left. @returns Whether it did. */
  maybeFree(): boolean {
    const hasSurplus = this.empty.length > spareSlabsMax || this.empty.some(({ length }) => length > slabBytesMax);
    if (hasSurplus) {
      this.empty.pop()?.free();
    }
    return hasSurplus;
  }
}
