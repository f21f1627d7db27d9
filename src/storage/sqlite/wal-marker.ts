import { copyFileSync, linkSync, renameSync } from 'node:fs';
import { readHeader, sizeOf } from './data-directory.js';
import { readValue } from './sqlite-connection.js';
import type { SqliteConnection } from './sqlite-connection.js';

/** Offset of SQLite's `user_version` in the header of a database file. It has four bytes. */
const markAt = 60;

/** Offset of the page size in that header. It has two bytes. */
const pageSizeAt = 16;

/** SQLite's WAL format: a header that starts with a magic number, then frames, each a frame header and one page. */
const walFormat = { magics: [0x377f0682, 0x377f0683], headerBytes: 32, frameHeaderBytes: 24 };

/**
 * Checkpoints the write-ahead log (WAL), and leaves a mark in the database file to show that the latest writes are in
 * the WAL.
 *
 * Only the database file has the mark: the commit right after the checkpoint clears it, but that commit is in the WAL.
 * Anything that checkpoints the WAL therefore clears the mark too: a clean shutdown, an earlier release, any SQLite
 * tool. So a marked database file without a WAL has lost its WAL.
 *
 * The connection must not sync its commits during this call: the next durable commit makes them durable.
 *
 * @param mark - The boot number, above 0.
 */
export function checkpointMarked(connection: SqliteConnection, mark: number, checkpoint: () => void): void {
  try {
    connection.pragma(`user_version = ${mark}`);
  } catch {
    // The disk may be too full for this write. The checkpoint frees space, and reports any other failure.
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
 * Whether a file has a WAL magic number and is long enough for one frame. SQLite silently treats any other file as an
 * empty WAL.
 *
 * A crash cannot leave a shorter WAL beside a marked database: the frame with the mark was synced before the
 * checkpoint, and the WAL shrinks only after a checkpoint has cleared the mark. The frame need not be valid, because a
 * crash may interrupt a WAL restart.
 */
function hasFirstFrame(walPath: string, pageBytes: number): boolean {
  const start = readHeader(walPath, walFormat.headerBytes + walFormat.frameHeaderBytes + pageBytes);
  return start !== null && walFormat.magics.includes(start.readUInt32BE(0));
}

/**
 * Renames a WAL that has frames but a wrong magic number, which SQLite would overwrite. Meant for a database without a
 * mark, where the loss is detected only later during startup. The caller must hold the lock on the data directory.
 */
export function setDamagedWalAside(path: string, warn: (message: string) => void): void {
  const walPath = `${path}-wal`;
  const start = readHeader(walPath, walFormat.headerBytes + walFormat.frameHeaderBytes);
  if (start !== null && !walFormat.magics.includes(start.readUInt32BE(0))) {
    const kept = keptName(walPath);
    renameSync(walPath, kept);
    warn(`${walPath} is damaged and was renamed to ${kept}; delete it once the node is ready`);
  }
}

/** Copies a WAL of which SQLite could not read everything, since closing the database deletes it. */
export function keepWal(path: string, warn: (message: string) => void): void {
  const walPath = `${path}-wal`;
  if (sizeOf(walPath) > 0) {
    const kept = keptName(walPath);
    try {
      copyFileSync(walPath, kept);
    } catch {
      // On a full disk. A link would not outlast the writes of a recovery.
      linkSync(walPath, kept);
    }
    warn(`${walPath} was copied to ${kept}; delete that once the node is ready`);
  }
}

function keptName(walPath: string): string {
  return `${walPath}.damaged-${Date.now()}`;
}

/**
 * Whether the node has started since a mark was set. Such a mark shows no loss: it was left over by an earlier release,
 * which increments the boot number too but does not clear marks.
 */
export function hasLaterStart(connection: SqliteConnection, mark: number): boolean {
  return Number(readValue(connection, 'SELECT boot_number FROM node_identity WHERE id = 1')) > mark;
}
