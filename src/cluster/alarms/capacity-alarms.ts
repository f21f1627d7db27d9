import { logLimits } from '../../consensus/reports/raft-status.js';
import type { RaftStatus } from '../../consensus/reports/raft-status.js';
import { sizeText } from '../../shared/lib/size-text.js';

/**
 * The fraction of `logBytesMax` that raises `LOG_FULL`. It is slightly below the limit for bulk writes: a write that
 * would exceed that limit is refused, so the log may never reach it.
 */
const fullLogPart = logLimits.trickle - 1 / 32;

export interface CapacityAlarm {
  readonly code: 'DISK_FULL' | 'LOG_FULL';
  readonly members: string[];
  /** The impact and the remedy. */
  readonly detail: string;
}

/** Alarms for the full disks that this node knows of, and for its own log if that is full. */
export function capacityAlarms(status: RaftStatus, logBytesMax: number): CapacityAlarm[] {
  const isDiskShort = status.isStorageFull || status.hasSnapshotFailed;
  const members = [...(isDiskShort ? [status.nodeId] : []), ...status.fullMemberIds];
  return [
    ...(members.length > 0 ? [fullDisk(status, members)] : []),
    ...(status.logBytes >= logBytesMax * fullLogPart ? [fullLog(status, isDiskShort)] : []),
  ];
}

function fullDisk({ phase, nodeId }: RaftStatus, members: string[]): CapacityAlarm {
  const detail =
    phase === 'storageUnavailable'
      ? `the disk of ${nodeId} has no space even for deletes, and the node waits. Remove other files or enlarge the volume.`
      : `disk space on ${members.join(', ')} is below the reserve or too little for a snapshot; writes need a majority with space. Delete keys, best by prefix, or enlarge the volume. Deleted values take space while they fit into --history-bytes-max.`;
  return { code: 'DISK_FULL', members, detail };
}

function fullLog({ nodeId, logBytes }: RaftStatus, isDiskShort: boolean): CapacityAlarm {
  const remedy = isDiskShort
    ? 'The snapshot does not fit on the disk: delete keys by prefix, or enlarge the volume.'
    : 'Write less, or give the nodes more memory or a higher --log-bytes-max.';
  const detail = `the log of ${nodeId} is nearly full at ${sizeText(logBytes)}: large writes, and then all, are refused until a snapshot shortens it. ${remedy}`;
  return { code: 'LOG_FULL', members: [nodeId], detail };
}
