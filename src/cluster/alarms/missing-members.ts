import { versionOfLevel } from '../level/member-levels.js';
import { unknownInstance } from '../../consensus/reports/raft-status.js';
import type { MemberProgress, RaftStatus } from '../../consensus/reports/raft-status.js';
import type { ClusterView } from '../dto/cluster.dto.js';

/** Election timeouts after which a member is missing that has never been contacted: before, it may be starting. */
const patienceTimeouts = 3;

type Status = Pick<RaftStatus, 'term' | 'leaderId' | 'configuration'>;

/** What the leader knows of the members at one moment. */
export interface ProgressCheck {
  readonly nowMs: number;
  readonly status: Status;
  readonly progress: readonly MemberProgress[];
}

/** A member that does not take part. */
export interface MissingMember {
  readonly id: string;
  readonly isVoter: boolean;
  /** It answers but has lost data that it had acknowledged: it counts in no majority until it is replaced. */
  readonly hasLostData: boolean;
  /** The level of the cluster, if the member's program cannot read it. */
  readonly unreadableLevel?: number;
}

/** A member that the leader has no contact with, or that counts in no majority. */
export interface SilentMember extends MissingMember {
  /** Milliseconds without contact, as far as this node knows. */
  readonly silentMs: number;
}

/** An alarm without its time. */
export type Alarm = Pick<ClusterView['alarms'][number], 'code' | 'members' | 'detail'>;

/** Finds the members that do not take part. Remembers since when each of them belongs to the present leader. */
export class MissingMembers {
  private sinceMs = new Map<string, number>();

  constructor(private readonly electionTimeoutMs: number) {}

  /** Call it from time to time on every node. */
  record(nowMs: number, status: Status): void {
    const keys = status.configuration.members.map(({ instanceId }) => keyOf(status, instanceId));
    this.sinceMs = new Map(keys.map((key) => [key, this.sinceMs.get(key) ?? nowMs]));
  }

  /** Leaves out members whose node has yet to join: `changes` of the cluster show them. */
  find({ nowMs, status, progress }: ProgressCheck): SilentMember[] {
    return progress.flatMap(({ id, healthy, lastContactMs }) => {
      const member = status.configuration.member(id);
      if (healthy || member === undefined || member.instanceId === unknownInstance) {
        return [];
      }
      const silentMs = lastContactMs ?? nowMs - (this.sinceMs.get(keyOf(status, member.instanceId)) ?? nowMs);
      if (lastContactMs === null && silentMs < patienceTimeouts * this.electionTimeoutMs) {
        return [];
      }
      return [{ id, isVoter: member.role === 'voter', hasLostData: silentMs < this.electionTimeoutMs, silentMs }];
    });
  }
}

function keyOf({ term, leaderId }: Status, instanceId: string): string {
  return `${term} ${leaderId ?? ''} ${instanceId}`;
}

/**
 * Names the missing members and what their loss means, now and with one more; null if none is missing.
 *
 * @param voters - Number of voters in the cluster, missing ones included.
 */
export function missingAlarm(voters: number, missing: readonly MissingMember[]): Alarm | null {
  if (missing.length === 0) {
    return null;
  }
  const quorum = Math.floor(voters / 2) + 1;
  const reached = voters - missing.filter(({ isVoter }) => isVoter).length;
  const count = `${reached} of ${voters} voters ${reached === 1 ? 'is' : 'are'} reachable, and a quorum needs ${quorum}`;
  const members = missing.map(({ id }) => id);
  const who = `missing: ${missing.map(nameOf).join(', ')}`;
  if (reached >= quorum) {
    return { code: 'MEMBER_MISSING', members, detail: `${who}. ${outlook(reached - quorum)}: ${count}` };
  }
  const advice =
    'Check their processes, their DNS names and the network first. If their data is lost, see GET /cluster/recovery';
  const detail = `${who}. ${lossOf(quorum - reached, missing.length)}: ${count}. ${advice}`;
  return { code: 'QUORUM_LOST', members, detail };
}

function nameOf({ id, isVoter, hasLostData, unreadableLevel }: MissingMember): string {
  const remarks = [
    ...(isVoter ? [] : ['a learner']),
    ...(hasLostData ? ['lost its data: replace it'] : []),
    ...(unreadableLevel === undefined
      ? []
      : [`runs a program that is too old: start raftdb ${versionOfLevel(unreadableLevel)} or later`]),
  ];
  return remarks.length === 0 ? id : `${id} (${remarks.join(', ')})`;
}

/** @param lacking - Voters missing to a majority. */
function lossOf(lacking: number, missing: number): string {
  const who = missing === 1 ? 'it is' : `${lacking} of them ${lacking === 1 ? 'is' : 'are'}`;
  return `Until ${who} back nothing can be written here, and only reads with level=stale are answered`;
}

/** @param spare - Voters beyond a majority. */
function outlook(spare: number): string {
  return spare === 0
    ? 'Reads and writes continue, but with one more voter lost nothing can be written'
    : `Reads and writes continue, even with ${spare} more lost`;
}
