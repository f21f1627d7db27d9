import { InvariantViolation } from '../../shared/lib/assert.js';
import { MalformedBytesError } from '../../shared/lib/bytes.js';
import { noSpaceCodes } from './disk-space-probe.js';
import { StorageError, corrupt } from './storage.errors.js';
import type { StorageErrorCode } from './storage.errors.js';

/** An error as a driver or the operating system reported it. Unknown properties are empty. */
export interface NativeError {
  readonly name: string;
  readonly code: string;
  /** The severity that Postgres reported, in the language of the server. */
  readonly severity: string;
  readonly message: string;
}

/** Error codes of SQLite and of the operating system, by prefix. Any other code means `IO`, see {@link diskCodes}. */
const classes: readonly (readonly [StorageErrorCode, readonly string[]])[] = [
  ['FULL', ['SQLITE_FULL', ...noSpaceCodes]],
  ['LOCKED', ['SQLITE_BUSY', 'SQLITE_LOCKED']],
  ['CORRUPT', ['SQLITE_CORRUPT', 'SQLITE_NOTADB']],
  [
    'UNUSABLE',
    [
      'SQLITE_READONLY',
      'SQLITE_CANTOPEN',
      'SQLITE_PERM',
      'SQLITE_AUTH',
      'EACCES',
      'EPERM',
      'EROFS',
      'ENOENT',
      'ENOTDIR',
      'EEXIST',
      'EISDIR',
      'ENAMETOOLONG',
      'ELOOP',
    ],
  ],
];

/** Codes of `IO` errors that come from the disk. Other errors are reported as unexpected. */
const diskCodes = ['SQLITE_IOERR', 'EIO', 'ENXIO', 'ENODEV', 'ESTALE', 'EREMOTEIO', 'EUCLEAN', 'EBADMSG'];

/** Messages of SQLite about a schema that differs from that of the migrations. SQLite has no code for it. */
const damagedSchema = /^no such (?:table|column)|^table \S+ has (?:\d+ columns|no column)|^unsupported file format/;

const advice: Partial<Record<StorageErrorCode, string>> = {
  FULL: 'no space is left for the data; free some',
  LOCKED: 'another process uses this data directory; stop it, or give this node a directory of its own',
  UNUSABLE: 'the data directory cannot be used; make it a directory that this user may read and write',
  IO: 'the storage failed; check the disk, then run this command again',
};

/**
 * Converts an error of SQLite, a file system or this program into one with a code. An {@link InvariantViolation} is returned as
 * it is: it is a bug in this program, not an error of the disk.
 */
export function toStorageError(cause: unknown): StorageError | InvariantViolation {
  if (cause instanceof StorageError || cause instanceof InvariantViolation) {
    return cause;
  }
  const native = nativeError(cause);
  return cause instanceof MalformedBytesError ? corrupt(native.message, { cause }) : fileError(native, cause);
}

/** The error of the database or the system, without TypeORM's wrapper. */
export function nativeError(thrown: unknown): NativeError {
  const error = thrownByDriver(thrown) ?? thrown;
  return {
    name: textOf(error, 'name') ?? '',
    code: textOf(error, 'code') ?? '',
    severity: textOf(error, 'severity') ?? '',
    message: messageOf(error),
  };
}

function fileError({ code: nativeCode, message }: NativeError, cause: unknown): StorageError {
  const code = damagedSchema.test(message) ? 'CORRUPT' : classOf(nativeCode);
  const suffix = nativeCode === '' || message.includes(nativeCode) ? '' : `${nativeCode}: `;
  if (code === 'CORRUPT') {
    return corrupt(`${suffix}${message}`, { cause });
  }
  if (code === 'IO' && !diskCodes.some((each) => nativeCode.startsWith(each))) {
    const text = `the storage failed unexpectedly; check the cause, then run this command again (${suffix}${message})`;
    return new StorageError('IO', text, { cause });
  }
  return new StorageError(code, `${advice[code] ?? 'the storage failed'} (${suffix}${message})`, { cause });
}

function classOf(nativeCode: string): StorageErrorCode {
  return classes.find(([, prefixes]) => prefixes.some((prefix) => nativeCode.startsWith(prefix)))?.[0] ?? 'IO';
}

/**
 * The error of the driver in a QueryFailedError of TypeORM, which is recognised by its properties: importing its class
 * would load three hundred modules that the main thread does not need.
 */
function thrownByDriver(error: unknown): unknown {
  return error instanceof Error && 'driverError' in error ? error.driverError : null;
}

/** If a host has several addresses, Node reports the failed attempts in an AggregateError without a message. */
function messageOf(error: unknown): string {
  const errors = propertyOf(error, 'errors');
  return Array.isArray(errors) ? errors.map(messageOf).join(', ') : (textOf(error, 'message') ?? String(error));
}

function textOf(error: unknown, name: keyof NativeError): string | null {
  const value = propertyOf(error, name);
  return typeof value === 'string' ? value : null;
}

/** An error of a native module may be no `Error` of this realm, so only its properties are read. */
function propertyOf(error: unknown, name: string): unknown {
  return typeof error === 'object' && error !== null ? Reflect.get(error, name) : null;
}
