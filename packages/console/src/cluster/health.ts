import { hasCode } from 'raftdb-client';
import type { Cluster, NodeStatus } from 'raftdb-client';
import { describeError } from '../lib/errors.js';
import { plural } from '../lib/format.js';
import type { PollState } from '../session/use-poll.js';
import type { Tone } from '../ui/notice.js';

export interface Health {
  readonly tone: Tone;
  readonly title: string;
  readonly detail: string;
  /** The serving node may lack recent writes. */
  readonly isOutdated?: boolean;
}

type NodeState = Pick<NodeStatus, 'node' | 'storage'>;

/** The threshold of the chart's alert `RaftdbMemberLags`. */
const lagEntriesMax = 10_000;

/**
 * The verdict at the top of the page. Only a current response can be healthy.
 *
 * @param poll - Its data are null if the token may see no more than the readiness of the node.
 */
export function healthOf(
  { data, error, isCurrent }: PollState<Cluster | null>,
  status: NodeState | null = null,
  warningCount = 0,
): Health {
  if (error !== undefined) {
    const { title, detail } = describeError(error);
    const isLost = hasCode(error, 'UNREACHABLE', 'UNEXPECTED_ANSWER');
    const verdict = hasCode(error, 'NOT_READY') ? 'Node not ready' : 'Health unknown';
    return {
      tone: 'critical',
      title: isLost ? 'No connection' : verdict,
      detail: `${title}. ${detail}`,
      isOutdated: true,
    };
  }
  if (!isCurrent || data === undefined) {
    return { tone: 'neutral', title: 'Checking', detail: 'Waiting for the node.' };
  }
  if (data === null) {
    return { tone: 'neutral', title: 'Connected', detail: 'The node is ready.' };
  }
  return verdictOf(data, status, warningCount);
}

function verdictOf(cluster: Cluster, status: NodeState | null, warningCount: number): Health {
  return (
    outage(cluster, status) ??
    damage(cluster, status) ??
    weakness(cluster, warningCount) ?? { tone: 'good', title: 'Healthy', detail: outlook(cluster) }
  );
}

export function quorumOf({ members }: Cluster): { readonly voters: number; readonly quorum: number } {
  const voters = members.filter(({ voter }) => voter).length;
  return { voters, quorum: Math.floor(voters / 2) + 1 };
}

function outage(cluster: Cluster, status: NodeState | null): Health | null {
  const { members, nodeId, leaderId, failuresTolerated } = cluster;
  const { voters, quorum } = quorumOf(cluster);
  const critical = (title: string, detail: string): Health => ({ tone: 'critical', title, detail, isOutdated: true });
  // The status is polled less often, so its failure may be over.
  if (members.length === 0 && typeof status?.node.failure === 'string') {
    return critical('Storage unavailable', `${nodeId} is waiting for its storage: ${status.node.failure}`);
  }
  if (!members.some(({ id }) => id === nodeId)) {
    return critical('Not a member', `${nodeId} has not joined a cluster yet, or was removed.`);
  }
  if (
    hasAlarm(cluster, 'QUORUM_LOST') ||
    members.filter(({ voter, healthy }) => voter && healthy !== false).length < quorum
  ) {
    return critical('Quorum lost', `${nodeId} accepts no writes until ${quorum} of ${voters} voters are in contact.`);
  }
  if (leaderId === null) {
    return critical('No leader', 'Writes wait until a leader is elected.');
  }
  return failuresTolerated === null ? critical('Leader silent', `${leaderId} does not respond to ${nodeId}.`) : null;
}

function damage(cluster: Cluster, status: NodeState | null): Health | null {
  if (hasAlarm(cluster, 'STATE_DIVERGED')) {
    return { tone: 'critical', title: 'Data diverged', detail: 'Members hold different data.' };
  }
  const detail = `The disk of ${cluster.nodeId} is full. Delete keys or enlarge the volume.`;
  return status?.storage.isFull ? { tone: 'critical', title: 'Disk full', detail } : null;
}

function weakness(cluster: Cluster, warningCount: number): Health | null {
  const weak = cluster.members.filter(
    ({ healthy, lagEntries }) => healthy !== true || (lagEntries ?? 0) > lagEntriesMax,
  );
  if (weak.length > 0) {
    const causes = weak.map(({ id, healthy }) => `${id} ${healthy ? 'lags behind' : 'is unreachable'}`).join(', ');
    const isOutdated = weak.some(({ id }) => id === cluster.nodeId);
    return { tone: 'warning', title: 'Degraded', detail: `${causes}. ${outlook(cluster)}`, isOutdated };
  }
  const { length } = cluster.alarms;
  const cause = length > 0 ? plural(length, 'active alarm') : plural(warningCount, 'warning');
  return length + warningCount === 0
    ? null
    : { tone: 'warning', title: 'Needs attention', detail: `${cause}. ${outlook(cluster)}` };
}

function outlook({ failuresTolerated }: Cluster): string {
  return failuresTolerated
    ? `The cluster survives ${plural(failuresTolerated, 'more failure')}.`
    : 'One more failure would stop all writes.';
}

function hasAlarm({ alarms }: Cluster, code: string): boolean {
  return alarms.some((alarm) => alarm.code === code);
}
