import { RaftdbError } from '../../client/src/index.js';
import { messageOf } from '../../client/src/message-of.js';
import { isTransient } from '../../client/src/requests/verdict.js';
import { inCommands } from './server-texts.js';

/** What a script can tell apart. */
export const exitCodes = {
  done: 0,
  /** Something else went wrong, such as a file that cannot be read. */
  failed: 1,
  wrongUse: 2,
  notFound: 3,
  refused: 4,
  notReached: 5,
  /** A write may have happened, or only some of a command's writes have. */
  unclear: 6,
} as const;

export type ExitCode = (typeof exitCodes)[keyof typeof exitCodes];

/** Ends a command. */
export class CommandFailure extends Error {
  constructor(
    message: string,
    readonly exitCode: ExitCode = exitCodes.failed,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

/**
 * The failure of a command that has applied some of its writes. The exit code of `cause` would tell a script that nothing changed.
 *
 * @param summary - Says what was applied.
 */
export function partialFailure(summary: string, cause: unknown): CommandFailure {
  // The node speaks of the last request only.
  const reason = failureOf(cause).message.replace(' Nothing was changed.', '');
  return new CommandFailure(`${summary}: ${reason}`, exitCodes.unclear);
}

/** What to type after an error that the node explains without knowing this program. */
const remedies: Readonly<Partial<Record<string, string>>> = {
  UNREACHABLE: 'Check the nodes and the network, or set the addresses with --endpoints or RAFTDB_ENDPOINTS.',
  UNAUTHENTICATED:
    'Pass a valid token with --token-file or RAFTDB_TOKEN. The current one may have expired or been revoked.',
  FORBIDDEN: '`raftctl token show` lists the permissions of this token.',
  NO_LEADER: '`raftctl status` shows the cause.',
  OUTCOME_UNKNOWN: '`raftctl status` shows the cause. Read the key before you write it again.',
  SCHEMA_VIOLATION: '`raftctl schema list` shows the schemas.',
  STORAGE_FULL: 'Delete keys with `raftctl del`, or enlarge the volumes.',
  VALUE_TOO_LARGE: 'To allow larger values, raise --value-bytes-max on every node.',
};

/** @returns The message for people, and the exit code. */
export function failureOf(error: unknown): { readonly message: string; readonly exitCode: ExitCode } {
  if (error instanceof CommandFailure) {
    return error;
  }
  if (error instanceof TypeError) {
    return { message: error.message, exitCode: exitCodes.wrongUse };
  }
  if (!(error instanceof RaftdbError)) {
    return { message: messageOf(error), exitCode: exitCodes.failed };
  }
  // Messages of OpenSSL end with a line end.
  const message = inCommands(error.message.trimEnd());
  const remedy = remedyOf(error);
  return { message: remedy === undefined ? message : `${message}\n${remedy}`, exitCode: exitCodeOf(error) };
}

function remedyOf({ code, status, message, details }: RaftdbError): string | undefined {
  if (code === 'STORAGE_FULL' && 'prefix' in details) {
    return '`raftctl du PREFIX` shows what takes the room, as far as the token may read it.';
  }
  if (code === 'STORAGE_FULL' && 'limitBytes' in details) {
    return '`raftctl status` shows the quota usage. Reads and `raftctl del` still work, and writes resume once there is room.';
  }
  if (code === 'FORBIDDEN' && 'address' in details) {
    return undefined;
  }
  return (status === null ? tlsRemedy(message) : null) ?? remedies[code];
}

/** Neither OpenSSL nor the client knows the flags. */
function tlsRemedy(message: string): string | null {
  if (/certificate/i.test(message)) {
    return 'Check the CA certificate in --cacert or RAFTDB_CACERT, and any client certificate in --cert and --key.';
  }
  return message.includes('serves plain HTTP') ? 'With http://, leave out --cacert, --cert and --key.' : null;
}

function exitCodeOf(error: RaftdbError): ExitCode {
  const { code, status, mayHaveHappened } = error;
  if (mayHaveHappened) {
    return exitCodes.unclear;
  }
  if (code === 'INVALID_PARAMETER' || code === 'INVALID_KEY' || code === 'INVALID_SCHEMA') {
    return exitCodes.wrongUse;
  }
  // What a proxy says is not the word of a node.
  if (code === 'UNEXPECTED_ANSWER' || isTransient(error)) {
    return exitCodes.notReached;
  }
  return status === 404 ? exitCodes.notFound : exitCodes.refused;
}
