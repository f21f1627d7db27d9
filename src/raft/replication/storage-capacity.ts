import { majorityValue } from '../state/majority-quorum.js';
import type { RaftState } from '../state/raft-state.js';
import type { NodeId } from '../state/types.js';

/**
 * Whether this leader has storage to spare, and so have enough voters for a quorum. Without it only what frees space
 * goes into the log (`CoreConfig.mayUseReserve`): the reserve is kept for that, and for changes of the members.
 */
export function hasStorageCapacity(state: RaftState): boolean {
  const { voterIds } = state.configuration;
  return !state.isStorageFull && majorityValue(voterIds, (id) => Number(memberHasCapacity(state, id))) === 1;
}

/** Whether the member last reported free storage; one that has reported nothing counts as one with room. */
export function memberHasCapacity(state: RaftState, id: NodeId): boolean {
  return id === state.config.nodeId ? !state.isStorageFull : state.progress.get(id)?.isStorageFull !== true;
}
