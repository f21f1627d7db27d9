import type { InvariantViolation } from '../../shared/lib/assert.js';
import { nativeError, toStorageError } from '../errors/classify-error.js';
import type { NativeError } from '../errors/classify-error.js';
import { StorageError, corrupt } from '../errors/storage.errors.js';
import type { StorageErrorCode } from '../errors/storage.errors.js';

/** Names of the errors with which Node, the driver and TypeORM report on a server or a connection. Others are our own. */
const driverErrors = /^(?:Error|error|AggregateError|QueryRunnerAlreadyReleasedError)$/;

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

/** The session is gone after these, whichever code an extension or a proxy gives. */
const endingSeverities = ['FATAL', 'PANIC'];

/** Codes of Node for a certificate whose CA it does not know. */
const unknownCa = /^(?:DEPTH_ZERO|SELF_SIGNED|UNABLE_TO)/;

/** Codes and messages about other settings of TLS that do not fit. Any other failure of TLS concerns one connection. */
const unfitTls =
  /^(?:ERR_TLS|ERR_OSSL|CERT_|ERR_SSL_.*(?:CERTIFICATE|UNKNOWN_CA|KEY_TOO_SMALL|TOO_WEAK))|does not support SSL/;

const advice: Partial<Record<StorageErrorCode, string>> = {
  FULL: 'no space is left at the Postgres server; free some',
  DISCONNECTED: 'the Postgres server is unavailable',
  LOCKED: 'a table of this node stays locked at the Postgres server, as by VACUUM FULL or a long transaction',
  UNUSABLE: 'Postgres refuses this node; check --postgres-url, the role and its privileges',
  IO: 'the Postgres server failed; check its log',
};

/**
 * Converts what a connection or a statement threw into an error with a code. Every error of the server or the connection
 * is an outage, unless it reports damage or refuses this node: a new session always finds out what is durable.
 */
export function toPostgresError(cause: unknown): StorageError | InvariantViolation {
  const native = nativeError(cause);
  if (!driverErrors.test(native.name)) {
    return toStorageError(cause);
  }
  const code = codeOf(native);
  if (code === null) {
    return connectionError(native, cause);
  }
  return code === 'CORRUPT'
    ? corrupt(`${native.code}: ${native.message}`, { cause })
    : new StorageError(code, `${advice[code] ?? ''} (${native.message})`, { cause, isOutage: code !== 'UNUSABLE' });
}

/** Whether the certificates or the settings of TLS prevent a connection. */
export function isTlsRefusal({ code, message }: NativeError): boolean {
  return unknownCa.test(code) || unfitTls.test(code === '' ? message : code);
}

/** @returns Null if the error is not a response of the server. */
function codeOf({ code, severity, message }: NativeError): StorageErrorCode | null {
  const isSqlState = /^[0-9A-Z]{5}$/.test(code) && !/^E[A-Z]+$/.test(code);
  if (!isSqlState) {
    return message.startsWith('SASL:') ? 'UNUSABLE' : null;
  }
  // For a statement this code is a fault such as a missing replica identity. A translated severity tells nothing.
  if (code === '55000' && severity === 'ERROR') {
    return 'IO';
  }
  const listed = serverClasses.find(([, prefixes]) => prefixes.some((prefix) => code.startsWith(prefix)));
  return listed?.[0] ?? (endingSeverities.includes(severity) ? 'DISCONNECTED' : 'IO');
}

function connectionError(native: NativeError, cause: unknown): StorageError {
  const { code, message } = native;
  if (unknownCa.test(code)) {
    const text = `the certificate of the Postgres server is not trusted; name its CA with sslrootcert in the URL (${message})`;
    return new StorageError('UNUSABLE', text, { cause });
  }
  if (message.includes('does not support SSL')) {
    const text =
      'the Postgres server has no TLS; make it offer TLS, or accept clear text with sslmode=disable in the URL';
    return new StorageError('UNUSABLE', text, { cause });
  }
  if (isTlsRefusal(native)) {
    const text = `TLS with the Postgres server failed; check the certificates, and the host and sslmode in the URL (${message})`;
    return new StorageError('UNUSABLE', text, { cause });
  }
  if (message === 'Query read timeout') {
    const text = 'the Postgres server does not respond in time; check it, its synchronous standby and the network';
    return new StorageError('DISCONNECTED', text, { cause });
  }
  return new StorageError('DISCONNECTED', `the Postgres server cannot be reached (${message})`, { cause });
}
