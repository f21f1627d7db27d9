import type { RescueView } from './rescue.dto.js';

/**
 * An operator's consent to recover one cluster from one survivor (ADR 9). It cannot apply twice: a recovery changes the cluster id, and
 * a quorum that comes back by itself appends an entry of a later term.
 */
export interface RecoveryTicket {
  readonly survivorId: string;
  /** Of the last entry in the survivor's log. */
  readonly lastTerm: number;
  readonly clusterId: string;
}

export type RecoveryStep =
  { readonly kind: 'recover' | 'rejoin' | 'wait' } | { readonly kind: 'refuse'; readonly reason: string };

export function formatTicket({ survivorId, lastTerm, clusterId }: RecoveryTicket): string {
  return `${survivorId}:${lastTerm}:${clusterId}`;
}

export function parseTicket(text: string): RecoveryTicket | null {
  const [, survivorId, term, clusterId] = /^([\w.-]+):(\d+):([\w.-]+)$/.exec(text.trim()) ?? [];
  return survivorId === undefined || clusterId === undefined ? null : { survivorId, lastTerm: Number(term), clusterId };
}

/** What a node of the ticket's cluster does. The others keep their data until the survivor runs in the new epoch. */
export function nextRecoveryStep(
  { survivorId, lastTerm }: RecoveryTicket,
  view: Pick<RescueView, 'nodeId' | 'lastTerm' | 'isQuorumLost' | 'choose' | 'members'>,
): RecoveryStep {
  if (view.nodeId !== survivorId) {
    const isRecovered = view.members.some(({ id, state }) => id === survivorId && state === 'rescued');
    return { kind: isRecovered ? 'rejoin' : 'wait' };
  }
  if (!view.isQuorumLost) {
    return { kind: 'refuse', reason: 'the quorum is not lost' };
  }
  if (view.lastTerm !== lastTerm) {
    return { kind: 'refuse', reason: 'the cluster has had a leader since the ticket was issued' };
  }
  if (view.choose === null) {
    return { kind: 'refuse', reason: 'another member is still loading its data' };
  }
  return view.choose === survivorId
    ? { kind: 'recover' }
    : { kind: 'refuse', reason: `${view.choose} is the better survivor` };
}
