import { exclusionWords } from '../../consensus/reports/raft-status.js';
import type { RaftStatus } from '../../consensus/reports/raft-status.js';
import { isLaterEpoch } from '../../shared/rules/cluster-epoch.js';
import { counted } from '../../shared/lib/counted.js';
import type { MemberStatus } from '../dto/member-views.dto.js';
import { formatTicket } from './recovery-ticket.js';
import type { RecoveryView } from './recovery.dto.js';

type MemberView = RecoveryView['members'][number];

/**
 * Phases in which a node responds but cannot report its last log entry. `recovering` means that its storage is
 * unavailable.
 */
const unclearPhases = ['starting', 'recovering', 'stopping'];

/**
 * Classifies a member by the response from its address. A node with the same id but a wiped disk, another node, or a
 * node of another cluster is not a survivor.
 *
 * @param found - Null if nothing responded.
 */
export function stateOf(
  found: MemberStatus | null,
  member: { readonly id: string; readonly instanceId: string },
  clusterId: string | null,
): MemberView['state'] {
  if (found?.node.id !== member.id) {
    return 'absent';
  }
  const { node } = found;
  if (unclearPhases.includes(node.phase)) {
    return 'unclear';
  }
  if (clusterId !== null && node.clusterId !== null && isLaterEpoch(node.clusterId, clusterId)) {
    return 'rescued';
  }
  return node.instanceId === member.instanceId && node.clusterId === clusterId ? 'present' : 'absent';
}

/** Where the log of a member ends. */
export interface LogEnd {
  readonly id: string;
  readonly voter: boolean;
  readonly lastTerm: number;
  readonly lastIndex: number;
}

/**
 * The member with the most up-to-date log, as an election compares logs: it has every entry that the lost majority acknowledged and that
 * any of these members still has.
 *
 * @returns Null if there are no members.
 * @see Ongaro 2014 §3.6.1
 */
export function chooseSurvivor<T extends LogEnd>(members: readonly T[]): T | null {
  return [...members].sort(byLog)[0] ?? null;
}

/** Among equal logs voters come first, then the lower id, so that all survivors name the same member. */
function byLog(a: LogEnd, b: LogEnd): number {
  return (
    b.lastTerm - a.lastTerm || b.lastIndex - a.lastIndex || Number(b.voter) - Number(a.voter) || (a.id < b.id ? -1 : 1)
  );
}

export interface Findings {
  readonly status: Pick<RaftStatus, 'clusterId' | 'phase' | 'leaderId' | 'exclusion'>;
  readonly members: readonly MemberView[];
  /** Number of voters that respond. */
  readonly voters: number;
  readonly quorum: number;
  /** Whether the nodes poll for a recovery ticket. */
  readonly takesTicket: boolean;
}

/** Why recovery from this node is unnecessary or impossible; null if it may be needed. */
export function reasonAgainst({ status, members, voters, quorum }: Findings): string | null {
  if (status.phase !== 'running') {
    return status.clusterId === null
      ? 'This node belongs to no cluster: it has nothing to recover.'
      : 'The storage of this node is unavailable. Ask another member, or wait until it is back.';
  }
  if (status.exclusion !== null) {
    return `This node was ${exclusionWords[status.exclusion]}: it has nothing to recover.`;
  }
  if (members.some(({ state }) => state === 'rescued')) {
    return 'The cluster was already recovered, in a later epoch. Move the data of this node elsewhere and let it join that cluster.';
  }
  if (status.leaderId !== null) {
    return 'There is a leader: nothing is lost.';
  }
  if (voters >= quorum) {
    return `${counted(voters, 'voter responds', 'voters respond')}, and a majority is ${quorum}: nothing is lost. Either they elect a leader in a moment, or they cannot connect to each other at their peer addresses: check their DNS names and the network.`;
  }
  return null;
}

/**
 * The advice for an operator when no majority responds.
 *
 * @param chosen - The survivor to recover from; null if none is known.
 */
export function adviceOn(
  { status, members, voters, quorum, takesTicket }: Findings,
  chosen: (MemberView & LogEnd) | null,
): string {
  const unclear = members.filter(({ state }) => state === 'unclear').map(({ id }) => id);
  if (unclear.length > 0) {
    return `${unclear.join(', ')} cannot say yet where its log ends. Wait until its data are loaded or its storage is back: it may have entries that the others lack.`;
  }
  if (chosen === null) {
    return 'No member with a log responds. Ask the remaining members.';
  }
  const ticket = formatTicket({
    survivorId: chosen.id,
    lastTerm: chosen.lastTerm,
    lastIndex: chosen.lastIndex,
    clusterId: status.clusterId ?? '',
  });
  return (
    `${counted(voters, 'voter responds', 'voters respond')}, and a majority is ${quorum}. The others may still be running: check their DNS names, their certificates and the network first. ` +
    'Bring them back if there is any way. Only if they are permanently lost: ' +
    (takesTicket
      ? `with the Helm chart, add --set recovery=${ticket} to your helm upgrade and wait. Without it, `
      : '') +
    `stop all members, and run on the data of ${chosen.id}: raftd recover --keep ${chosen.id}=${chosen.httpAddr} DATA_DIR. ` +
    `Start it, and let the others join it with empty disks. Entries that only the lost members had are gone.`
  );
}
