import { CorruptStateError, FoundingRefusedError, RescueRefusedError } from '../consensus/callers/consensus.errors.js';
import { MalformedBytesError } from '../shared/lib/bytes.js';
import { WrongClockError } from '../shared/rules/revision-bump.js';
import { SettingsError } from '../platform/config/values/messages.js';
import { ListenError } from './process/listen-error.js';
import { JoinRefusedError } from '../cluster/joining/joiner.js';
import { StorageError } from '../storage/errors/storage.errors.js';
import { CertificateError } from '../platform/tls/read-pem.js';
import type { StorageErrorCode } from '../storage/errors/storage.errors.js';

/** The exit codes of a node that cannot continue, see docs/reference/settings.md. */
export const exitCodes = {
  /** Any error that no other code covers, such as a broken invariant. */
  failure: 1,
  /** The settings, the certificates or the clock are refused, or the key of the data is missing. */
  settingsRefused: 2,
  /** The data directory or the Postgres server cannot be used: missing, not writable, or in use by another process. */
  dataUnusable: 3,
  /** A port is in use, or the address does not belong to this machine or does not resolve. */
  portInUse: 4,
  /** The data or the backup are damaged, belong to another node, or come from a newer version. Nothing was changed. */
  dataRefused: 5,
  /** The cluster refuses this node, or it would begin or serve a second cluster. */
  refused: 6,
  /** The disk failed, or the Postgres server during a start. Only the next start finds out whether the last write is stored. */
  storageFailed: 7,
} as const;

/** The code and the one line for an error that ends the process. */
export function exitCodeOf(error: unknown): { readonly exitCode: number; readonly line: string } {
  const line = error instanceof Error ? error.message : String(error);
  return { exitCode: codeOf(error), line: line.replace(/\s+/g, ' ').slice(0, 1000) };
}

function codeOf(error: unknown): number {
  if (error instanceof StorageError) {
    return storageCodes[error.code];
  }
  if (error instanceof CorruptStateError || error instanceof MalformedBytesError) {
    return exitCodes.dataRefused;
  }
  if (error instanceof FoundingRefusedError || error instanceof JoinRefusedError) {
    return exitCodes.refused;
  }
  if (error instanceof RescueRefusedError) {
    return exitCodes.dataUnusable;
  }
  if ([SettingsError, CertificateError, WrongClockError].some((kind) => error instanceof kind)) {
    return exitCodes.settingsRefused;
  }
  return error instanceof ListenError ? exitCodes.portInUse : exitCodes.failure;
}

const storageCodes: Readonly<Record<StorageErrorCode, number>> = {
  UNUSABLE: exitCodes.dataUnusable,
  LOCKED: exitCodes.dataUnusable,
  DISCONNECTED: exitCodes.dataUnusable,
  CORRUPT: exitCodes.dataRefused,
  NEWER_VERSION: exitCodes.dataRefused,
  FOREIGN: exitCodes.dataRefused,
  KEY: exitCodes.settingsRefused,
  IO: exitCodes.storageFailed,
  FULL: exitCodes.failure,
  CLOSED: exitCodes.failure,
};
