import { bootstrapClusterId } from '../../consensus/start/bootstrap.js';
import type { InitialMember } from '../../consensus/start/bootstrap.js';
import type { PeerReport } from '../dto/bootstrap.dto.js';

/** What an empty node learns from one poll of all its join addresses. */
export interface BootstrapView {
  readonly own: { readonly id: string; readonly instanceId: string };
  /** Number of nodes that bootstrap the cluster together, itself included. */
  readonly expect: number;
  /** Number of addresses that were polled. */
  readonly addressCount: number;
  readonly reports: readonly PeerReport[];
}

/**
 * What an empty node does next.
 *
 * - `found`: bootstrap, by storing the initial members as the first log entry. If another initial member has already
 *   stored a list that includes this node, that list is used.
 * - `adopt`: a cluster lists this instance, and its members have changed since: the node waits for the leader.
 * - `join`: there is a cluster that does not list this instance.
 */
export type BootstrapStep =
  | { readonly kind: 'wait'; readonly reason: string }
  | { readonly kind: 'adopt'; readonly clusterId: string }
  | { readonly kind: 'join' }
  | { readonly kind: 'found'; readonly founders: readonly InitialMember[] };

/** Identifies a node in `PeerReport.sees`. */
export function nameOf({ nodeId, instanceId }: Pick<PeerReport, 'nodeId' | 'instanceId'>): string {
  return `${nodeId} ${instanceId}`;
}

/** The empty nodes among those that responded, deduplicated and sorted by name. */
export function emptyNodes(reports: readonly PeerReport[]): PeerReport[] {
  const byName = new Map(reports.filter(({ clusterId }) => clusterId === null).map((each) => [nameOf(each), each]));
  return [...byName].sort(([left], [right]) => (left < right ? -1 : 1)).map(([, report]) => report);
}

/**
 * Decides the next step of an empty node.
 *
 * It bootstraps a new cluster only if every address responded, the responses come from exactly the expected number of
 * distinct nodes, all of them are empty, and each has seen exactly this set. A node that reports a set has stored
 * nothing, and stores a different set only after it has reported a different one. ADR 8 explains why this cannot create
 * two clusters.
 */
export function nextStep(view: BootstrapView): BootstrapStep {
  const { own, reports } = view;
  const clusters = new Set(reports.map(({ clusterId }) => clusterId).filter((clusterId) => clusterId !== null));
  if (clusters.size > 1) {
    return { kind: 'wait', reason: `the addresses lead to several clusters: ${[...clusters].sort().join(', ')}` };
  }
  const [clusterId] = clusters;
  if (clusterId === undefined) {
    return stepOfEmpty(view);
  }
  const listing = reports.filter(({ members }) =>
    members.some(({ id, instanceId }) => id === own.id && instanceId === own.instanceId),
  );
  const initialMembers = listing.find(({ isFounding }) => isFounding)?.members;
  if (initialMembers !== undefined && bootstrapClusterId(initialMembers) === clusterId) {
    return { kind: 'found', founders: initialMembers };
  }
  return listing.length > 0 ? { kind: 'adopt', clusterId } : { kind: 'join' };
}

function stepOfEmpty({ own, expect, addressCount, reports }: BootstrapView): BootstrapStep {
  const initialMembers = emptyNodes(reports);
  const names = initialMembers.map(nameOf);
  const problem =
    countProblem(initialMembers.length, expect) ??
    (reports.length < addressCount ? `${reports.length} of ${addressCount} addresses respond` : null) ??
    likenessProblem(initialMembers, expect) ??
    (names.includes(nameOf({ nodeId: own.id, instanceId: own.instanceId }))
      ? null
      : 'none of the addresses leads to this node itself');
  if (problem !== null) {
    return { kind: 'wait', reason: problem };
  }
  const blind = initialMembers.filter(({ sees }) => sees.join('\n') !== names.join('\n')).map(({ nodeId }) => nodeId);
  return blind.length === 0
    ? { kind: 'found', founders: initialMembers.map(asInitialMember) }
    : { kind: 'wait', reason: `${blind.join(', ')} must first see the others` };
}

function asInitialMember({ nodeId: id, instanceId, httpAddr, raftAddr }: PeerReport): InitialMember {
  return { id, instanceId, httpAddr, raftAddr };
}

function countProblem(count: number, expect: number): string | null {
  if (count < expect) {
    return `${count} of ${expect} nodes respond${count === 1 ? 's' : ''}`;
  }
  return count > expect ? `${count} empty nodes respond, but ${expect} are to bootstrap the cluster` : null;
}

/** Initial members must have distinct ids and addresses, and expect the same number of nodes. */
function likenessProblem(initialMembers: readonly PeerReport[], expect: number): string | null {
  const other = initialMembers.find((member) => member.expect !== expect);
  if (other !== undefined) {
    return `${other.nodeId} expects ${other.expect} nodes and this one ${expect}`;
  }
  for (const [what, read] of distinctFields) {
    if (new Set(initialMembers.map(read)).size < initialMembers.length) {
      return `two nodes have the same ${what}`;
    }
  }
  return null;
}

const distinctFields: readonly (readonly [what: string, read: (report: PeerReport) => string])[] = [
  ['id', ({ nodeId }) => nodeId],
  ['HTTP address', ({ httpAddr }) => httpAddr],
  ['peer address', ({ raftAddr }) => raftAddr],
];
