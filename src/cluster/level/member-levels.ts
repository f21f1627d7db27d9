import type { RaftStatus } from '../../consensus/reports/raft-status.js';
import { levelMax } from '../../state-machine/index.js';

/** The releases that added levels. */
const releases = [
  { firstLevel: 1, version: '0.2.0' },
  { firstLevel: 5, version: '0.3.0' },
  { firstLevel: 6, version: '0.4.0' },
  { firstLevel: 7, version: '0.5.0' },
  { firstLevel: 8, version: '0.6.0' },
  { firstLevel: 9, version: '0.8.0' },
  { firstLevel: 10, version: '0.9.0' },
];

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

/** The first release of raftdb that supports a level, for messages that ask for an upgrade. */
export function versionOfLevel(level: number): string {
  return releases.findLast(({ firstLevel }) => firstLevel <= level)?.version ?? '0.1.0';
}

/** A member that is not connected counts as level 0. Learners count too, since they apply the same commands. */
function peerLevels({ status, readableLevel }: MemberLevels): { readonly id: string; readonly level: number }[] {
  return status.configuration.members
    .filter(({ id }) => id !== status.nodeId)
    .map(({ id, instanceId }) => ({ id, level: readableLevel(id, instanceId) ?? 0 }));
}
