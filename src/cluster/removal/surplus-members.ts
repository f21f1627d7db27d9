import type { MemberProgress, RaftStatus } from '../../consensus/reports/raft-status.js';
import { parseOrdinalName } from '../../shared/rules/ordinal-name.js';

/** More members than this are a mistake in the file. */
export const MEMBER_COUNT_MAX = 99;

/** The id of this node, and how many members are wanted. */
interface Wanted {
  readonly nodeId: string;
  readonly count: number;
}

/** One look of the leader at its members. */
export interface SurplusCheck {
  readonly status: Pick<RaftStatus, 'nodeId' | 'configuration' | 'configurationIndex' | 'commitIndex'>;
  readonly progress: readonly MemberProgress[];
  readonly count: number;
}

/**
 * What the leader does about members that are not wanted.
 *
 * - `wait`: there is one, and something else comes first.
 * - `transferLeadership`: only the leader itself is left to go: `to` leads from then on.
 */
export type SurplusStep =
  | { readonly kind: 'none' }
  | { readonly kind: 'wait'; readonly reason: string }
  | { readonly kind: 'remove'; readonly id: string }
  | { readonly kind: 'transferLeadership'; readonly to: string };

/** The number in the file; null if there is none. */
export function parseMemberCount(text: string): number | null {
  const digits = /^\s*([1-9]\d?)\s*$/.exec(text)?.[1];
  const count = Number(digits);
  return digits === undefined || count > MEMBER_COUNT_MAX ? null : count;
}

/**
 * Whether `id` has the name of this node with an ordinal at or above the number of members. Members with other names stay, and so do all
 * members if this node has no ordinal.
 */
export function isSurplus(id: string, { nodeId, count }: Wanted): boolean {
  const [own, other] = [parseOrdinalName(nodeId), parseOrdinalName(id)];
  return own !== null && other?.family === own.family && other.ordinal >= count;
}

/** The next step of the leader: the highest ordinal goes first, the leader itself last, by way of another leader. */
export function nextSurplusStep({ status, progress, count }: SurplusCheck): SurplusStep {
  const { nodeId, configuration, configurationIndex, commitIndex } = status;
  const goes = ({ id }: { readonly id: string }): boolean => isSurplus(id, { nodeId, count });
  const surplus = configuration.members.filter(goes).sort((left, right) => ordinalOf(right.id) - ordinalOf(left.id));
  const [first] = [...surplus.filter(({ id }) => id !== nodeId), ...surplus];
  if (first === undefined) {
    return { kind: 'none' };
  }
  if (configurationIndex > commitIndex) {
    return { kind: 'wait', reason: 'another membership change is in progress' };
  }
  const learner = configuration.members.find((member) => !goes(member) && member.role === 'learner' && member.promote);
  if (learner !== undefined) {
    return { kind: 'wait', reason: `${learner.id} is not promoted yet` };
  }
  if (first.id !== nodeId) {
    return { kind: 'remove', id: first.id };
  }
  const [heir] = progress
    .filter((member) => member.healthy && configuration.isVoter(member.id) && member.id !== nodeId && !goes(member))
    .sort((left, right) => right.matchIndex - left.matchIndex);
  return heir === undefined
    ? { kind: 'wait', reason: 'no healthy voter that stays can lead' }
    : { kind: 'transferLeadership', to: heir.id };
}

function ordinalOf(id: string): number {
  return parseOrdinalName(id)?.ordinal ?? 0;
}
