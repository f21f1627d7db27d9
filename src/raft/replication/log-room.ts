import type { RaftState } from '../facts/raft-state.js';

/** How far a full log may grow for each kind of command, as a multiple of its limit. Followers accept 9/8. */
const limits = { urgent: 17 / 16, freeing: 35 / 32, revocation: 9 / 8 } as const;

/**
 * Whether the log has room for a command. Each kind has room that the kinds before it cannot use up:
 *
 * - urgent commands, because a holder must not lose its lease when others write too much;
 * - deletes on a full disk, because no snapshot shortens the log before they are applied;
 * - revocations of tokens, because they stop the client that fills the log.
 */
export function hasLogRoom({ log, config }: RaftState, command: Uint8Array, hasStorageRoom: boolean): boolean {
  const part = (log.bytes + command.length) / config.logBytesMax;
  return (
    part <= 1 ||
    (config.isUrgent(command)
      ? part <= limits.urgent
      : part <= limits.freeing && !hasStorageRoom && config.mayUseReserve(command)) ||
    (part <= limits.revocation && config.isRevocation(command))
  );
}
