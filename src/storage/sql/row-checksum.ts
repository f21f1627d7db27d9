import { crc32 } from 'node:zlib';
import type { HardState } from '../../raft/index.js';
import type { StoredIdentity } from '../../consensus/ports/log-store.port.js';
import type { LogBase } from './log-position.js';
import { corrupt } from '../errors/storage.errors.js';

// Three small rows have checksums of their own, because SQLite keeps none of its pages, and Postgres only if it was set
// up with them. A flipped bit in a vote or a term can make a node vote twice in one term, which can lead to two
// leaders. Such a row is read only at a start, and contradicts the log only by chance.
//
// The statement that writes a row also writes its checksum. Whoever edits a row by hand must set the checksum to null.

/** Checksum of the `hard_state` row. */
export function hardStateChecksum({ currentTerm, votedFor, commitIndex }: HardState): number {
  return rowChecksum([currentTerm, votedFor, commitIndex]);
}

/** Checksum of the `log_base` row. */
export function baseChecksum({ index, term }: LogBase): number {
  return rowChecksum([index, term]);
}

/** Checksum of the `node_identity` row. */
export function identityChecksum({ nodeId, instanceId, clusterId, bootNumber }: StoredIdentity): number {
  return rowChecksum([nodeId, instanceId, clusterId, bootNumber]);
}

/**
 * Verifies a row against the checksum in it. A start does this before it changes anything, and treats a mismatch like
 * any other damage: the node exits with code 5 and must be replaced.
 *
 * @param stored - Null in a row that was last written before rows had checksums: such a row is not verified.
 * @param what - Names the row to an operator.
 * @throws StorageError CORRUPT.
 */
export function requireRowChecksum(stored: number | null, computed: number, what: string): void {
  if (stored !== null && stored !== computed) {
    throw corrupt(`${what} does not match its checksum`);
  }
}

/**
 * CRC-32 of the values as a JSON array, which keeps them apart from each other and null from "null". The values are in
 * the order of the columns, which is part of the stored format.
 */
function rowChecksum(values: readonly (string | number | null)[]): number {
  return crc32(JSON.stringify(values));
}
