import {
  closeSync,
  constants,
  accessSync,
  chmodSync,
  existsSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readSync,
  statSync,
} from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { toStorageError } from '../errors/classify-error.js';
import { StorageError, corrupt } from '../errors/storage.errors.js';

/** Whether files have owners and modes on this platform. */
const hasModes = process.platform !== 'win32';
const directoryMode = 0o700;
export const fileMode = 0o600;
const writableByAll = 0o002;

/** The start of a SQLite file, and the offset of its write version: 1 for a rollback journal, 2 for a WAL. */
const sqliteHeader = { length: 20, magic: 'SQLite format 3\0', formAt: 18, formMax: 2 };

/** SQLite's default page size. The first page is durable before a database gets a WAL. */
const firstPageBytes = 4096;

/**
 * Creates the directory and the database files in it if they are missing, accessible to their owner alone.
 *
 * An existing directory keeps its mode: it may be a mount or shared on purpose.
 *
 * @param files - Names of the databases in the directory. Each gets its first data after those of the one before it are
 *   durable, so an empty or missing one before a database with data was lost.
 * @param warn - Called if every user may write to the directory.
 * @throws StorageError UNUSABLE if the directory cannot be created or written; CORRUPT if a database is missing but its
 *   WAL or a later database is not, or if its header was changed. No database is changed then.
 */
export function prepareDataDirectory(dataDir: string, files: readonly string[], warn: (message: string) => void): void {
  const directory = resolve(dataDir);
  try {
    makeDirectory(directory);
    requireWritable(directory, warn);
    const paths = files.map((file) => join(directory, file));
    paths.forEach((path, place) => {
      requireWholeDatabase(path, paths.slice(place + 1));
    });
    paths.forEach(requireKnownForm);
    paths.forEach(makePrivateFile);
    syncDirectory(directory);
  } catch (error) {
    throw toStorageError(error);
  }
}

function makeDirectory(directory: string): void {
  const missing: string[] = [];
  for (let path = directory; !existsSync(path) && path !== dirname(path); path = dirname(path)) {
    missing.unshift(path);
  }
  missing.forEach(makeLevel);
}

/**
 * Creates one directory durably, if it does not exist. It never creates several at once: Node would retry for ever if
 * an existing parent accepts no directory, as /proc does.
 */
export function makeLevel(directory: string): void {
  try {
    mkdirSync(directory, { mode: directoryMode });
  } catch (error) {
    // Another process may have created it meanwhile. If something else has this name, the next step fails.
    if (!existsSync(directory)) {
      throw error;
    }
  }
  // A name is durable once the directory that holds it is synced.
  syncDirectory(dirname(directory));
}

function requireWritable(directory: string, warn: (message: string) => void): void {
  const stats = statSync(directory);
  if (!stats.isDirectory()) {
    throw new StorageError('UNUSABLE', `${directory} is not a directory; use another data directory`);
  }
  accessSync(directory, constants.R_OK | constants.W_OK | constants.X_OK);
  if (hasModes && (stats.mode & writableByAll) !== 0) {
    warn(`every user may write to the data directory ${directory}: chmod o-w`);
  }
}

/**
 * Refuses what SQLite would accept: it would delete the WAL of an empty or truncated database, which may be the only copy of the
 * log, and create a new database in place of a lost one.
 */
function requireWholeDatabase(path: string, later: readonly string[]): void {
  const bytes = sizeOf(path);
  if (bytes >= firstPageBytes) {
    return;
  }
  const fault = bytes === 0 ? 'missing or empty' : 'truncated (not a database)';
  if (sizeOf(`${path}-wal`) > 0) {
    throw corrupt(`${path} is ${fault}, but its write-ahead log is not`);
  }
  const other = later.find((each) => sizeOf(each) > 0);
  if (other !== undefined) {
    throw corrupt(`${path} is ${fault}, but ${other} is not`);
  }
}

/** SQLite opens a file with a later write version read-only. That is damage of the file, not a lack of rights. */
function requireKnownForm(path: string): void {
  const header = readHeader(path, sqliteHeader.length);
  const form = header?.[sqliteHeader.formAt] ?? 0;
  if (header?.toString('latin1', 0, sqliteHeader.magic.length) === sqliteHeader.magic && form > sqliteHeader.formMax) {
    throw corrupt(`the header of ${path} says that its form is ${form}`);
  }
}

function makePrivateFile(path: string): void {
  closeSync(openSync(path, 'a', fileMode));
  if (hasModes && (statSync(path).mode & 0o777) !== fileMode) {
    chmodSync(path, fileMode);
  }
}

/** Bytes of a file; 0 if it is missing. */
export function sizeOf(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.size ?? 0;
}

/** The first bytes of a file; null if it has fewer. */
export function readHeader(path: string, length: number): Buffer | null {
  if (sizeOf(path) < length) {
    return null;
  }
  const header = Buffer.alloc(length);
  const descriptor = openSync(path, constants.O_RDONLY);
  try {
    readSync(descriptor, header, 0, length, 0);
  } finally {
    closeSync(descriptor);
  }
  return header;
}

/** Makes the names in a directory durable. */
export function syncDirectory(path: string): void {
  if (!hasModes) {
    return;
  }
  const descriptor = openSync(path, constants.O_RDONLY);
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
