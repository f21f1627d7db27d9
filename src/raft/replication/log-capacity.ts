import type { RaftState } from '../state/raft-state.js';
import { majorityValue } from '../state/majority-quorum.js';
import type { NodeId } from '../state/types.js';

/** Maximum size of the log for each kind of command, as a multiple of `logBytesMax`. A snapshot starts at 1/2. */
export const logLimits = {
  bulk: 3 / 4,
  /** For the few bulk writes that are admitted while bulk writes are being held back. */
  trickle: 7 / 8,
  ordinary: 1,
  /** A lease holder must not lose its lease because other clients write too much. */
  urgent: 17 / 16,
  /** On a full disk, no snapshot can compact the log until data is deleted. */
  purge: 35 / 32,
  /** A revocation stops the client that is filling the log. A follower ignores entries beyond this limit. */
  revocation: 9 / 8,
} as const;

/** Size of this node's log as a fraction of `logBytesMax`. */
export function logPart({ log, config }: RaftState): number {
  return log.bytes / config.logBytesMax;
}

/**
 * Whether the logs of this leader and of a majority have capacity for a command. No kind of command can use up the
 * capacity reserved for the kinds after it in {@link logLimits}.
 */
export function hasLogCapacity(state: RaftState, command: Uint8Array, hasStorageCapacity: boolean): boolean {
  const { config } = state;
  const ownPart = logPart(state) + command.length / config.logBytesMax;
  const part = hasStorageCapacity || !isMajorityExhausted(state) ? ownPart : Math.max(ownPart, logLimits.purge);
  if (part <= logLimits.ordinary || (part <= logLimits.urgent && config.isUrgent(command))) {
    return true;
  }
  const remedy = config.remedyOf(command);
  return remedy !== null && part <= logLimits[remedy] && (remedy === 'revocation' || !hasStorageCapacity);
}

/**
 * Whether followers with exhausted logs leave no active majority. A follower with a full disk requests a pause once its
 * log has capacity only for purges and revocations. The leader's snapshots do not compact that log.
 */
function isMajorityExhausted(state: RaftState): boolean {
  const hasCapacity = (id: NodeId): boolean => {
    const progress = state.progress.get(id);
    return progress?.isStorageFull !== true || progress.busySinceTick === null;
  };
  const isCounted = (id: NodeId): number => Number(hasCapacity(id) && state.isRecentlyActive(id));
  const { voterIds } = state.configuration;
  return !voterIds.every(hasCapacity) && majorityValue(voterIds, isCounted) === 0;
}
