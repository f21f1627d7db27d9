import { randomBytes } from 'node:crypto';
import type { PostgresSession } from './postgres-session.js';

/** One full batch of entries. */
const triedBytes = 2 ** 20;

/** No log gets this far. */
const unusedIndex = Number.MAX_SAFE_INTEGER;

/**
 * Tries a write to the log, and rolls it back. The server reports its free space in no other way. A node that loaded its
 * data without space would fail again at once, and serve no stale reads meanwhile: its state begins at the last snapshot.
 *
 * @throws StorageError FULL. The session must be closed then.
 */
export function requireSpace(session: PostgresSession): Promise<void> {
  const position = { firstIndex: unusedIndex, lastIndex: unusedIndex, lastTerm: 0 };
  return session.run(async () => {
    await session.query('BEGIN');
    // Random bytes are not compressed.
    await session.insert({ ...position, checksum: 0, formatVersion: 0, payload: randomBytes(triedBytes) }, null);
    await session.query('ROLLBACK');
  });
}
