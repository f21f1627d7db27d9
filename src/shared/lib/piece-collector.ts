/**
 * Reassembles a stream of pieces, such as length prefixes and their blocks, from chunks that were split anywhere.
 *
 * Only the caller knows the length of the next piece, so it must supply a buffer after each one:
 *
 * ```ts
 * for (const piece of collector.add(chunk)) {
 *   collector.expect(new Uint8Array(lengthAfter(piece)));
 * }
 * ```
 */
export class PieceCollector {
  /** How many bytes of `buffer` have arrived. */
  private filled = 0;

  /** @param buffer - Receives the first piece, and has exactly its length. */
  constructor(private buffer: Uint8Array) {}

  /** @param buffer - Receives the next piece, and has exactly its length. */
  expect(buffer: Uint8Array): void {
    this.buffer = buffer;
    this.filled = 0;
  }

  /** Whether no byte of the next piece has arrived. */
  get isEmpty(): boolean {
    return this.filled === 0;
  }

  /** Copies a chunk into the buffers, and yields each one that becomes full. The generator must be run to its end. */
  *add(chunk: Uint8Array): Generator<Uint8Array, void> {
    for (let offset = 0; offset < chunk.length;) {
      const missing = this.buffer.length - this.filled;
      const part = chunk.subarray(offset, offset + missing);
      this.buffer.set(part, this.filled);
      this.filled += part.length;
      offset += part.length;
      if (part.length === missing) {
        yield this.buffer;
      }
    }
  }
}
