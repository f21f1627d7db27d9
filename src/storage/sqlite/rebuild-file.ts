import { dirname } from 'node:path';
import type { SqliteConnection } from './sqlite-connection.js';
import { clearMark } from './wal-marker.js';

/**
 * Rewrites a database file without its free pages, and empties its write-ahead log. It takes free space of twice the
 * rows: for a nameless copy, and for the log.
 */
export function rebuildFile(connection: SqliteConnection, path: string): void {
  emptyWal(connection);
  // The copy would not fit into memory, and other folders may be small, read-only or less protected.
  connection.pragma(`temp_store_directory = '${dirname(path).replaceAll("'", "''")}'`);
  connection.pragma('temp_store = FILE');
  try {
    connection.prepare('VACUUM').run();
  } finally {
    connection.pragma('temp_store = MEMORY');
    emptyWal(connection);
  }
}

/** The checkpoint takes the cleared mark into the file before it truncates the log, which would otherwise count as lost. */
function emptyWal(connection: SqliteConnection): void {
  clearMark(connection);
  connection.pragma('wal_checkpoint(TRUNCATE)');
}
