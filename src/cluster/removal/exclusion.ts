import type { Exclusion } from '../../consensus/reports/raft-status.js';
import { isLaterEpoch } from '../../shared/rules/cluster-epoch.js';
import type { MembershipView } from '../dto/member-views.dto.js';

/** The node that asks, and the index of the last change of the members that it knows. */
export interface Asker {
  readonly clusterId: string;
  readonly nodeId: string;
  readonly instanceId: string;
  readonly configurationIndex: number;
}

/**
 * What the view of another node says about the asker.
 *
 * It counts only if that node knows a leader, in the same epoch of the cluster or a later one. In the same epoch its members must be
 * committed and at least as new as those that the asker knows: a node that lags may not know the asker yet.
 *
 * @returns Null if there is no view, or it does not count.
 */
export function exclusionIn(view: MembershipView | null, asker: Asker): Exclusion | 'member' | null {
  if (!view?.clusterId || view.leaderId === null) {
    return null;
  }
  if (view.clusterId !== asker.clusterId) {
    return isLaterEpoch(view.clusterId, asker.clusterId) ? 'leftBehind' : null;
  }
  if (view.configurationIndex > view.commitIndex || view.configurationIndex < asker.configurationIndex) {
    return null;
  }
  const member = view.members.find(({ id }) => id === asker.nodeId);
  if (member === undefined) {
    return 'removed';
  }
  return member.instanceId === asker.instanceId ? 'member' : 'replaced';
}

/** The HTTP address of the leader; null if the view names none. */
export function leaderAddressIn(view: MembershipView | null): string | null {
  return view?.members.find(({ id }) => id === view.leaderId)?.httpAddr ?? null;
}
