import { renameSync } from 'node:fs';
import { corrupt } from '../errors/storage.errors.js';
import { readHeader } from './data-directory.js';
import { readValue } from './sqlite-connection.js';
import type { SqliteConnection } from './sqlite-connection.js';

/** Offset of SQLite's `user_version` in the header of a database file. It has four bytes. */
const markAt = 60;

/** Offset of the page size in that header. It has two bytes. */
const pageSizeAt = 16;

/** The format of SQLite's write-ahead log: a header that starts with a magic number, then frames of a header and a page each. */
const walFormat = { magics: [0x377f0682, 0x377f0683], headerBytes: 32, frameHeaderBytes: 24 };

/**
 * Copies the write-ahead log into the database file, and leaves the file marked as one whose latest writes are in the
 * write-ahead log beside it.
 *
 * Only the file has the mark: the commit right after the checkpoint clears it, but that commit is in the write-ahead
 * log. Everything that applies the log therefore clears the mark too: a clean stop, an earlier release, any tool of
 * SQLite. So a marked file without a write-ahead log has lost it.
 *
 * During this call the commits of the connection must not be synced: the next durable commit makes them durable.
 *
 * @param mark - Number of the start, above 0.
 */
export function checkpointMarked(connection: SqliteConnection, mark: number, checkpoint: () => void): void {
  try {
    connection.pragma(`user_version = ${mark}`);
  } catch {
    // There may be no room for this write. The checkpoint makes some, and reports any other failure.
  }
  try {
    checkpoint();
  } finally {
    connection.pragma('user_version = 0');
  }
}

/** Clears a mark that the commit after a checkpoint could not clear, or that reappeared after a power cut. */
export function clearMark(connection: SqliteConnection): void {
  if (readValue(connection, 'PRAGMA user_version') !== 0) {
    connection.pragma('user_version = 0');
  }
}

/**
 * The mark of a database file whose write-ahead log is lost. Must be read before SQLite opens the file: it
 * creates a new log.
 *
 * @returns Null if there is no mark, or if there is a write-ahead log.
 */
export function markWithoutWal(path: string): number | null {
  const header = readHeader(path, markAt + 4);
  const mark = header?.readInt32BE(markAt) ?? 0;
  return header === null || mark === 0 || hasFirstFrame(`${path}-wal`, header.readUInt16BE(pageSizeAt)) ? null : mark;
}

/**
 * Whether a file is a write-ahead log with room for a frame. SQLite silently treats any other file as an empty log.
 *
 * No crash leaves less beside a marked database: the frame with the mark was synced before the checkpoint, and the log never shrinks
 * while it is open. The frame need not be valid, because a crash may interrupt the restart of the log.
 */
function hasFirstFrame(walPath: string, pageBytes: number): boolean {
  const start = readHeader(walPath, walFormat.headerBytes + walFormat.frameHeaderBytes + pageBytes);
  return start !== null && walFormat.magics.includes(start.readUInt32BE(0));
}

/**
 * Renames a write-ahead log that has frames but a wrong magic number, which SQLite would overwrite. It is for a database without a
 * mark, whose loss shows only later in the start. The caller must hold the lock of the directory.
 */
export function setDamagedWalAside(path: string, warn: (message: string) => void): void {
  const walPath = `${path}-wal`;
  const start = readHeader(walPath, walFormat.headerBytes + walFormat.frameHeaderBytes);
  if (start !== null && !walFormat.magics.includes(start.readUInt32BE(0))) {
    const kept = `${walPath}.damaged-${Date.now()}`;
    renameSync(walPath, kept);
    warn(`${walPath} is damaged and was renamed to ${kept}; delete it once the node is ready`);
  }
}

/**
 * Refuses a database whose write-ahead log is lost. A mark that is older than the last start was left by an earlier
 * release, which counts its starts too and does not clear marks.
 *
 * @throws StorageError CORRUPT if no start followed the one of the mark.
 */
export function requireLaterStart(connection: SqliteConnection, mark: number, path: string): void {
  const starts = Number(readValue(connection, 'SELECT boot_number FROM node_identity WHERE id = 1'));
  if (!(starts > mark)) {
    throw corrupt(
      `the node did not stop cleanly, and ${path}-wal, which held its latest writes, is missing or empty, or its ` +
        'beginning is truncated or damaged (put the whole file back if you have it)',
    );
  }
}
