/** A request body or a command of more bytes is a bulk write (ADR 29). */
export const smallWriteBytesMax = 4 * 1024;

/** The cost of the bulk writes that may be in progress together: about a tenth of a second of applying. */
export const bulkCostMax = 8 * 2 ** 20;

/** The cost of the bulk writes that may be in the log unapplied. A small write waits until they are sent, stored and applied. */
export const unappliedCostMax = bulkCostMax / 2;

/** A key takes about as much time to apply, and as much memory while it is decoded, as this many bytes of a value. */
const keyCostBytes = 400;

/** The time and memory that a write takes, in bytes of a single value. */
export function writeCost({ bytes, keys }: { readonly bytes: number; readonly keys: number }): number {
  return bytes + keys * keyCostBytes;
}
