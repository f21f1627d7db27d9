import type { StateMachine } from './ports/state-machine.port.js';
import type { RaftNode } from './raft-node.js';
import type { RaftStatus } from './reports/raft-status.js';

/** The part of the status that does not come from the lifecycle. */
export type NodeStatus = Omit<RaftStatus, 'phase' | 'clusterId' | 'failure' | 'exclusion' | 'isMembershipConfirmed'>;

/** The present state of a node. */
export function nodeStatus({ core, loop }: RaftNode, stateMachine: StateMachine): NodeStatus {
  const { state } = core;
  const { revision, checksum } = loop.digest;
  return {
    nodeId: state.config.nodeId,
    instanceId: state.config.instanceId,
    role: state.role,
    term: state.currentTerm,
    leaderId: state.leaderId,
    commitIndex: state.commitIndex,
    appliedIndex: state.applyingIndex,
    lagEntries: state.lagEntries,
    firstLogIndex: state.log.firstIndex,
    lastLogIndex: state.log.lastIndex,
    durableIndex: state.log.writes.durableIndex,
    durableTerm: state.log.termAt(state.log.writes.durableIndex) ?? 0,
    snapshotIndex: state.log.snapshotIndex,
    logBytes: state.log.bytes,
    level: stateMachine.level,
    revision,
    checksum,
    lastContactMs: lastContactMs(core),
    configuration: state.configuration,
    configurationIndex: state.log.configurationIndex,
    isStorageStalled: state.isStorageStalled,
    isStorageFull: state.isStorageFull,
    hasSnapshotFailed: loop.hasSnapshotFailed,
    fullMemberIds: [...state.progress].flatMap(([id, { isStorageFull }]) =>
      isStorageFull && state.isHealthy(id) ? [id] : [],
    ),
    isReceivingSnapshot: state.receiving !== null && state.receiving.metadata.lastIncludedIndex > state.commitIndex,
    findings: loop.comparison.alarms.findings,
  };
}

/** Milliseconds since the last contact with the leader; 0 on the leader, null if there was none. */
export function lastContactMs(core: RaftNode['core']): number | null {
  const { state } = core;
  if (state.isLeader) {
    return 0;
  }
  return state.leaderHeardTick === null ? null : (state.now - state.leaderHeardTick) * state.config.tickMs;
}
