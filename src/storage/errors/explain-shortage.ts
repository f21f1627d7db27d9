import { dirname } from 'node:path';
import type { DataSourceOptions } from 'typeorm';
import { nativeError } from './classify-error.js';
import { hasDiskSpace } from './disk-space-probe.js';

/** Codes of SQLite for a file that could not be created or could not grow. */
const possibleShortage = /^SQLITE_(?:CANTOPEN|IOERR$|IOERR_(?:WRITE|TRUNCATE|SHM))/;

/**
 * SQLite recognises only one system error as a lack of space. It reports a full quota, or no room for a file beside the
 * database, as a disk error. This function then tries whether there is room.
 *
 * A failed sync stays a disk error: the data that it lost stay lost, whatever the reason was.
 *
 * @returns The error, or one with the system's code for a lack of space.
 */
export async function explainShortage({ database }: DataSourceOptions, thrown: unknown): Promise<unknown> {
  const { code, message } = nativeError(thrown);
  if (!mayBeShortage(thrown) || typeof database !== 'string' || (await hasDiskSpace(dirname(database)))) {
    return thrown;
  }
  return Object.assign(new Error(`${code}: ${message}`, { cause: thrown }), { code: 'ENOSPC' });
}

export function mayBeShortage(thrown: unknown): boolean {
  return possibleShortage.test(nativeError(thrown).code);
}
