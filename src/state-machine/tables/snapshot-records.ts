import { MalformedBytesError } from '../../shared/lib/bytes.js';
import type { ByteWriter } from '../../shared/lib/bytes.js';

/** The records of one kind in a snapshot. Later commands do not change them. */
export interface SnapshotRecords<Item = unknown> {
  readonly items: Iterable<Item>;
  write(page: ByteWriter, item: Item): void;
}

/** An iterable that starts again each time, unlike the iterator of a tree. */
export function repeatable<Item>(iterate: () => Iterator<Item>): Iterable<Item> {
  return { [Symbol.iterator]: iterate };
}

/** @throws MalformedBytesError unless the condition holds. */
export function requireIntact(condition: boolean, problem: string): asserts condition {
  if (!condition) {
    throw new MalformedBytesError(`a snapshot is damaged: ${problem}`);
  }
}
