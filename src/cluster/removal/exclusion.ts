import { z } from 'zod';
import type { Exclusion } from '../../consensus/reports/raft-status.js';
import { isLaterEpoch } from '../../lib/cluster-epoch.js';
import { parseAnswer } from '../asking/ask-member.js';

/** The part of a member's `GET /cluster` that is read. */
const viewSchema = z.object({
  clusterId: z.string().nullable(),
  leaderId: z.string().nullable(),
  commitIndex: z.int(),
  configurationIndex: z.int(),
  members: z.array(z.object({ id: z.string(), instanceId: z.string(), httpAddr: z.string().optional() })),
});

/** The node that asks, and the index of the last change of the members that it knows. */
export interface Asker {
  readonly clusterId: string;
  readonly nodeId: string;
  readonly instanceId: string;
  readonly configurationIndex: number;
}

/**
 * What the answer of another node to `GET /cluster` says about the asker.
 *
 * It counts only if that node knows a leader, in the same epoch of the cluster or a later one. In the same epoch its members must be
 * committed and at least as new as those that the asker knows: a node that lags may not know the asker yet.
 *
 * @param text - The body of the answer.
 * @returns Null if the answer does not count.
 */
export function exclusionIn(text: string, asker: Asker): Exclusion | 'member' | null {
  const view = parseAnswer(viewSchema, text);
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

/** The HTTP address of the leader in a response to `GET /cluster`; null if it names none. */
export function leaderAddressIn(text: string | null): string | null {
  const view = parseAnswer(viewSchema, text);
  return view?.members.find(({ id }) => id === view.leaderId)?.httpAddr ?? null;
}
