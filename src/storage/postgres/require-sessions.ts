import { StorageError } from '../errors/storage.errors.js';
import type { PostgresSession } from './postgres-session.js';

/**
 * Refuses a pooler that assigns a session to each transaction, because locks have no effect behind it. Such a pooler
 * does not reset its sessions, so this check must pass before any setting of the server is changed.
 *
 * @throws StorageError UNUSABLE.
 */
export async function requireSessions(first: PostgresSession, second: PostgresSession): Promise<void> {
  for (const session of [first, second]) {
    // Some proxies dedicate a session to a connection once it runs SET. This statement affects no other client.
    await session.query('SET raftdb.session TO DEFAULT');
  }
  if (!(await haveOwnSessions(first, second))) {
    throw new StorageError(
      'UNUSABLE',
      'a proxy between this node and Postgres pools transactions; connect to the server, or pool sessions',
    );
  }
}

async function haveOwnSessions(first: PostgresSession, second: PostgresSession): Promise<boolean> {
  const id = await first.backendId();
  // A pool hands out either the session that has been idle longest, or the one that was used last.
  if ((await first.backendId()) !== id || (await second.backendId()) === id) {
    return false;
  }
  // Other clients of the pool may have hidden that. An open transaction keeps its session from the first connection.
  await second.query('BEGIN');
  const isKept = (await second.backendId()) !== id && (await first.backendId()) === id;
  await second.query('ROLLBACK');
  return isKept;
}
