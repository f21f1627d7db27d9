import { statfs } from 'node:fs/promises';
import { dirname } from 'node:path';
import { isFull } from '../../consensus/ports/outage.js';
import { toStorageError } from '../errors/classify-error.js';
import { readValue } from './sqlite-connection.js';
import type { SqliteConnection } from './sqlite-connection.js';

/** Fewer unused bytes are not worth the work. */
const unusedBytesMin = 1024 * 1024;

/** Unused pages beyond this part of the volume's free space are given back. The others are kept for the next writes. */
const keptPart = 1 / 4;

/** Pages that one step moves and cuts off: about a MiB. */
const pagesPerStep = 256;

/**
 * Cuts some unused pages off a database file, if they are many compared with the free space of its volume.
 *
 * A file without `auto_vacuum`, made by an earlier release, stays as it is.
 *
 * @param checkpoint - Copies the write-ahead log into the file.
 * @returns Whether there are more pages to give back.
 */
export async function giveBackPages(
  connection: SqliteConnection,
  path: string,
  checkpoint: () => Promise<void>,
): Promise<boolean> {
  const countUnused = (): number => Number(readValue(connection, 'PRAGMA freelist_count'));
  const unused = countUnused();
  const unusedBytes = unused * Number(readValue(connection, 'PRAGMA page_size'));
  if (unusedBytes < unusedBytesMin) {
    return false;
  }
  const { bavail, bsize } = await statfs(dirname(path));
  if (unusedBytes <= bavail * bsize * keptPart) {
    return false;
  }
  connection.pragma(`incremental_vacuum(${pagesPerStep})`);
  try {
    await checkpoint();
  } catch (error) {
    // The WAL may hold pages for which the file would have to grow. It need not grow once more pages are cut off.
    if (!isFull(toStorageError(error))) {
      throw error;
    }
  }
  return countUnused() < unused;
}
