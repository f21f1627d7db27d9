import type { RaftStatus } from '../../consensus/reports/raft-status.js';
import { levelMin } from '../../shared/rules/minimum-level.js';
import { levelMax } from '../../state-machine/index.js';

/** What a node knows about the levels that the members' versions support. */
export interface MemberLevels {
  readonly status: Pick<RaftStatus, 'nodeId' | 'configuration'>;
  /** See `RaftService.readableLevel`. */
  readonly readableLevel: (id: string, instanceId: string) => number | null;
}

/** The members that prevent the cluster from reaching {@link levelMax}. */
export function membersBelow(levels: MemberLevels): string[] {
  return peerLevels(levels)
    .filter(({ level }) => level < levelMax)
    .map(({ id }) => id);
}

/** The highest level that every member is known to support. */
export function commonLevel(levels: MemberLevels): number {
  return Math.min(levelMax, ...peerLevels(levels).map(({ level }) => level));
}

/** The first release that can be a member at this level, for messages that ask for an upgrade. */
export function versionOfLevel(level: number): string {
  return level > levelMin ? '0.9.0' : '0.8.0';
}

/** A member that is not connected counts as `levelMin`, since no lower one can connect. Learners count too. */
function peerLevels({ status, readableLevel }: MemberLevels): { readonly id: string; readonly level: number }[] {
  return status.configuration.members
    .filter(({ id }) => id !== status.nodeId)
    .map(({ id, instanceId }) => ({ id, level: Math.max(levelMin, readableLevel(id, instanceId) ?? 0) }));
}
