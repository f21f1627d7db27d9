import { StorageError, corrupt } from './storage.errors.js';
import type { StorageErrorCode } from './storage.errors.js';

/** An error as a driver or the operating system reported it. */
export interface NativeError {
  readonly error: unknown;
  readonly code: string;
  /** The system call that failed; empty if it is unknown. */
  readonly syscall: string;
  /** The severity that Postgres reported, in the language of the server; empty for other errors. */
  readonly severity: string;
  readonly message: string;
}

/** Codes with which Postgres ends a session, refuses a new one or aborts a statement, for a reason that can pass. */
const transientCodes = [
  '08', // connection_exception, and every error of PgBouncer
  '25006', // read_only_sql_transaction: the server has become a standby
  '25P03', // idle_in_transaction_session_timeout
  '25P04', // transaction_timeout
  '40', // transaction_rollback, also by a conflict with recovery
  '53', // insufficient_resources: memory, connections, configured limits
  '55000', // object_not_in_prerequisite_state: the database does not allow connections
  '55006', // object_in_use
  '57', // operator_intervention: cancellation, shutdown, crash, startup, dropped database, idle_session_timeout
];

/**
 * Error codes of Postgres, by prefix (appendix A of its manual); the first match counts. Any other code means `IO`, a
 * fault of the server, unless it has one of the {@link endingSeverities}.
 */
const serverClasses: readonly (readonly [StorageErrorCode, readonly string[]])[] = [
  ['FULL', ['53100']],
  ['DISCONNECTED', transientCodes],
  ['LOCKED', ['55P03']],
  ['CORRUPT', ['XX001', 'XX002', '23', '42P01', '42703']],
  ['UNUSABLE', ['28', '3D000', '3F000', '42501', '0LP01', '22023', '42704']],
];

/** The session is gone after these, whichever code an extension or a proxy gives. A new one reads what is durable. */
const endingSeverities = ['FATAL', 'PANIC'];

/**
 * System calls of Node that connect to a server. Their errors are always temporary: while the server restarts, the file
 * of its Unix socket is missing or belongs to another process.
 */
const networkCalls = ['connect', 'getaddrinfo'];

/** Codes of Node for a connection that broke or could not be made, also after several attempts. */
const networkCodes = [
  'ECONNREFUSED',
  'ECONNRESET',
  'ECONNABORTED',
  'EPIPE',
  'ETIMEDOUT',
  'ENOTFOUND',
  'EAI_AGAIN',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'ENETDOWN',
];

/** Messages of the drivers about a lost connection, for which they have no code. */
const lostConnection =
  /^(?:Connection terminated|Query read timeout|timeout expired|timeout exceeded when trying to connect|Client has encountered a connection error|Client was closed|Query runner already released|Cannot use a pool after|There was an error establishing an SSL connection)/;

/** Codes for a failure of the TLS protocol, such as a damaged record. Unlike a refused certificate, it concerns one connection. */
const brokenTls = /^(?:EPROTO$|ERR_SSL_(?!.*(?:CERTIFICATE|UNKNOWN_CA|KEY_TOO_SMALL|TOO_WEAK)))/;

/** Codes and messages about a connection that cannot be made with the given settings. */
const refusedConnection = /^(?:ERR_TLS|ERR_SSL|CERT_|DEPTH_ZERO|SELF_SIGNED|UNABLE_TO)|does not support SSL|^SASL:/;

const serverAdvice: Partial<Record<StorageErrorCode, string>> = {
  FULL: 'no space is left at the Postgres server; free some',
  DISCONNECTED: 'the Postgres server cannot be reached',
  LOCKED: 'another process holds a lock in the schema of this node; stop it',
  UNUSABLE: 'Postgres refuses this node; check --postgres-url, the role and its privileges',
  IO: 'the Postgres server failed; check its log, then run this command again',
};

/**
 * Converts an error of a database server, or of the connection to it, into one with a code.
 *
 * @returns Null if it is neither.
 */
export function serverError(native: NativeError, cause: unknown): StorageError | null {
  const { code: nativeCode, message } = native;
  const code = codeFor(native);
  if (code === null) {
    return null;
  }
  if (code === 'CORRUPT') {
    return corrupt(`${nativeCode}: ${message}`, { cause });
  }
  return new StorageError(code, `${serverAdvice[code] ?? 'the storage failed'} (${message})`, { cause });
}

function codeFor({ code, syscall, severity, message }: NativeError): StorageErrorCode | null {
  if (
    networkCalls.includes(syscall) ||
    networkCodes.includes(code) ||
    brokenTls.test(code) ||
    lostConnection.test(message)
  ) {
    return 'DISCONNECTED';
  }
  if (refusedConnection.test(code) || refusedConnection.test(message)) {
    return 'UNUSABLE';
  }
  if (!/^[0-9A-Z]{5}$/.test(code) || /^E[A-Z]+$/.test(code)) {
    return null;
  }
  return codeForSqlState(code, severity);
}

function codeForSqlState(code: string, severity: string): StorageErrorCode {
  // For a statement this code is a lasting fault, such as a missing replica identity. A translated severity tells nothing.
  if (code === '55000' && severity === 'ERROR') {
    return 'IO';
  }
  const listed = serverClasses.find(([, prefixes]) => prefixes.some((prefix) => code.startsWith(prefix)));
  return listed?.[0] ?? (endingSeverities.includes(severity) ? 'DISCONNECTED' : 'IO');
}
