import type { RaftState } from '../state/raft-state.js';
import { majorityValue } from '../state/majority-quorum.js';
import type { NodeId } from '../state/types.js';

/** How far the log may grow for each kind of command, as a multiple of `logBytesMax`. Snapshots begin at a half. */
export const logLimits = {
  bulk: 3 / 4,
  /** For the bulk writes that pass while others are held. */
  trickle: 7 / 8,
  ordinary: 1,
  /** A holder must not lose its lease when others write too much. */
  urgent: 17 / 16,
  /** On a full disk, no snapshot shortens the log before the data are deleted. */
  purge: 35 / 32,
  /** It stops the client that fills the log. A follower ignores entries beyond this. */
  revocation: 9 / 8,
} as const;

/** The used part of this node's log. */
export function logPart({ log, config }: RaftState): number {
  return log.bytes / config.logBytesMax;
}

/** Whether the logs of this leader and of a majority have room for a command. No kind can use up the room of those after it. */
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

/** A follower with a full disk asks for a pause once only remedies fit into its log, which the leader's snapshots do not shorten. */
function isMajorityExhausted(state: RaftState): boolean {
  const hasCapacity = (id: NodeId): boolean => {
    const progress = state.progress.get(id);
    return progress?.isStorageFull !== true || progress.busySinceTick === null;
  };
  const isCounted = (id: NodeId): number => Number(hasCapacity(id) && state.isRecentlyActive(id));
  const { voterIds } = state.configuration;
  return !voterIds.every(hasCapacity) && majorityValue(voterIds, isCounted) === 0;
}
