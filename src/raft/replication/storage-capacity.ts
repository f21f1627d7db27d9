import { majorityValue } from '../state/majority-quorum.js';
import type { RaftState } from '../state/raft-state.js';
import type { NodeId } from '../state/types.js';

/**
 * Whether this leader and a quorum of voters have free storage above their reserve. If not, only commands that free
 * space are appended (`CoreConfig.mayUseReserve`): the reserve is kept for them and for membership changes.
 */
export function hasStorageCapacity(state: RaftState): boolean {
  const { voterIds } = state.configuration;
  return !state.isStorageFull && majorityValue(voterIds, (id) => Number(memberHasCapacity(state, id))) === 1;
}

/** Whether the member last reported free storage above its reserve. True if it has not reported yet. */
export function memberHasCapacity(state: RaftState, id: NodeId): boolean {
  return id === state.config.nodeId ? !state.isStorageFull : state.progress.get(id)?.isStorageFull !== true;
}
