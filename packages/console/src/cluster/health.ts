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

/** What the other polls have found. */
interface Signs {
  readonly status?: NodeState | null | undefined;
  readonly warningCount?: number | undefined;
  /** Why the latest `GET /probe` failed. */
  readonly probeError?: Error | undefined;
}

/** A node that is silent for so long no longer counts as working. */
export const silenceMsMax = 2500;

/** Every save begins with a consistent read, like the probe. */
const cannotSave: Health = {
  tone: 'critical',
  title: 'Cannot save',
  detail: 'The cluster has no quorum, or this node is cut off from it or lags behind.',
  isOutdated: true,
};

/** The threshold of the chart's alert `RaftdbMemberLags`. */
const lagEntriesMax = 10_000;

/**
 * The verdict at the top of the page. Only a current response can be healthy.
 *
 * @param poll - Its data are null if the token may see no more than the readiness of the node.
 */
export function healthOf({ data, error, isCurrent }: PollState<Cluster | null>, signs: Signs = {}): Health {
  const stall = hasCode(signs.probeError, 'NO_LEADER', 'TIMEOUT', 'UNREACHABLE') ? cannotSave : null;
  if (error !== undefined) {
    return stall !== null && hasCode(error, 'NOT_READY') ? stall : failure(error);
  }
  if (!isCurrent || data === undefined) {
    return { tone: 'neutral', title: 'Checking', detail: 'Waiting for the node.' };
  }
  if (data === null) {
    return stall ?? { tone: 'neutral', title: 'Connected', detail: 'The node is ready.' };
  }
  return verdictOf(data, signs, stall);
}

function failure(error: Error): Health {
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

function verdictOf(cluster: Cluster, { status = null, warningCount = 0 }: Signs, stall: Health | null): Health {
  const fault = outage(cluster, status) ?? damage(cluster, status) ?? stall ?? weakness(cluster, warningCount);
  // A graver fault gives the title, but the data of a stalled node are outdated all the same.
  return fault === null ? { tone: 'good', title: 'Healthy', detail: outlook(cluster) } : { ...stall, ...fault };
}

/** The leader calls a dead member healthy for a whole election timeout, but each probe makes a live one respond. */
export function successorsOf({ members }: Cluster): string[] {
  return members
    .filter(
      ({ role, healthy, lastContactMs }) =>
        role === 'follower' && healthy && (lastContactMs ?? Infinity) < silenceMsMax,
    )
    .map(({ id }) => id);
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
