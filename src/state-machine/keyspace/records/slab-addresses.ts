/** What is stored in slabs begins at multiples of this number of bytes. */
const unitBytes = 8;
/** Length of a slab in bytes. Something longer has a slab of its own, of its length. */
export const slabBytesMax = 1024 * 1024;
/**
 * Length of the first slab in bytes. Each further slab is as long as all before it together, up to
 * {@link slabBytesMax}: a small store needs little memory.
 */
const slabBytesMin = 16 * 1024;
const unitsPerSlab = slabBytesMax / unitBytes;
/** Maximum number of empty slabs that are kept for reuse. */
export const spareSlabsMax = 4;

/** Slabs above this length get pages of their own from the operating system. */
const mappedBytesMin = 128 * 1024;

/** The number of a slab and of the first unit in it, in one integer. */
export type SlabAddress = number;

export function addressOf(slabNumber: number, offset: number): SlabAddress {
  return slabNumber * unitsPerSlab + offset / unitBytes;
}

export function slabNumberOf(address: SlabAddress): number {
  return Math.floor(address / unitsPerSlab);
}

/** In bytes from the start of the slab. */
export function offsetOf(address: SlabAddress): number {
  return (address % unitsPerSlab) * unitBytes;
}

/** Bytes up to where the next thing can begin. */
export function aligned(length: number): number {
  return (length + unitBytes - 1) & -unitBytes;
}

/** Length of the next slab. @param heldBytes - Length of all slabs so far. */
export function nextSlabBytes(heldBytes: number): number {
  return Math.min(slabBytesMax, Math.max(slabBytesMin, heldBytes));
}

/**
 * Memory for a slab. V8 maps a resizable buffer directly and unmaps it when it is collected. A plain one comes from malloc, which
 * keeps freed memory in the process.
 *
 * On Node.js 20 each `DataView` call on a resizable buffer takes 10 ns, three times as long as an element of a typed array. So code
 * that runs for each key reads a field only once, and fields that never leave the process are in the byte order of the machine.
 */
export function allocateSlab(length: number): Uint8Array<ArrayBuffer> {
  return new Uint8Array(new ArrayBuffer(length, length > mappedBytesMin ? { maxByteLength: length } : {}), 0, length);
}
