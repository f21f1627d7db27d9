import type { RecoveryView } from './recovery.dto.js';

/**
 * An operator's consent to recover one cluster from one survivor (ADR 9). It cannot apply twice: a recovery changes the cluster id, and
 * any entry that the survivor receives from a leader changes the end of its log.
 */
export interface RecoveryTicket {
  readonly survivorId: string;
  /** The term and index of the last entry in the survivor's log. */
  readonly lastTerm: number;
  readonly lastIndex: number;
  readonly clusterId: string;
}

export type RecoveryStep =
  | { readonly kind: 'recover' | 'rejoin' | 'invalidate' | 'wait' }
  | { readonly kind: 'refuse'; readonly reason: string };

export function formatTicket({ survivorId, lastTerm, lastIndex, clusterId }: RecoveryTicket): string {
  return `${survivorId}:${lastTerm}:${lastIndex}:${clusterId}`;
}

export function parseTicket(text: string): RecoveryTicket | null {
  const [, survivorId, term, index, clusterId] = /^([\w.-]+):(\d+):(\d+):([\w.-]+)$/.exec(text.trim()) ?? [];
  return survivorId === undefined || clusterId === undefined
    ? null
    : { survivorId, lastTerm: Number(term), lastIndex: Number(index), clusterId };
}

/**
 * Decides the next step of a node in the ticket's cluster. Nodes other than the survivor keep their data until the
 * survivor runs in the new epoch.
 */
export function nextRecoveryStep(
  { survivorId, lastTerm, lastIndex }: RecoveryTicket,
  view: Pick<
    RecoveryView,
    'nodeId' | 'leaderId' | 'quorum' | 'lastTerm' | 'lastIndex' | 'isQuorumLost' | 'choose' | 'members'
  >,
): RecoveryStep {
  if (view.nodeId !== survivorId) {
    const isRecovered = view.members.some(({ id, state }) => id === survivorId && state === 'rescued');
    // A majority that was only cut off may have acknowledged newer writes.
    const voters = view.members.filter(({ voter, state }) => voter && (state === 'present' || state === 'unclear'));
    if (view.leaderId !== null || voters.length >= view.quorum) {
      return { kind: 'refuse', reason: 'this node is part of a majority' };
    }
    return { kind: isRecovered ? 'rejoin' : 'wait' };
  }
  if (view.lastTerm !== lastTerm || view.lastIndex !== lastIndex) {
    return { kind: 'refuse', reason: 'the cluster has had a leader since the ticket was issued' };
  }
  if (view.leaderId !== null) {
    return { kind: 'invalidate' };
  }
  if (!view.isQuorumLost) {
    return { kind: 'refuse', reason: 'the quorum is not lost' };
  }
  if (view.choose === null) {
    return { kind: 'refuse', reason: 'another member is still loading its data' };
  }
  return view.choose === survivorId
    ? { kind: 'recover' }
    : { kind: 'refuse', reason: `${view.choose} is the better survivor` };
}
