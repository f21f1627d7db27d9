import { unknownInstance } from '../../consensus/reports/raft-status.js';
import type { MemberProgress, RaftStatus } from '../../consensus/reports/raft-status.js';

/** When a member without contact counts as dead, and how many voters always stay. */
export interface DeadMemberLimits {
  /** Milliseconds without contact after which a member is dead; 0: never. */
  readonly afterMs: number;
  /** Milliseconds since the last contact after which a member counts as silent. */
  readonly silentMs: number;
  /** Least number of voters that stay. */
  readonly votersMin: number;
}

type Member = RaftStatus['configuration']['members'][number];

/** One look of the leader at its members. */
export interface MemberCheck {
  readonly nowMs: number;
  readonly status: Pick<RaftStatus, 'nodeId' | 'leaderId' | 'term' | 'configuration'>;
  readonly progress: readonly MemberProgress[] | null;
}

/**
 * Measures for how long this leader has had no contact with each member. A new leader starts from zero: it removes nobody because of
 * what another leader saw.
 */
export class DeadMembers {
  private term = 0;
  /** By instance: a member that returns with another disk is a new one. */
  private silentSinceMs = new Map<string, number>();

  constructor(private readonly limits: DeadMemberLimits) {}

  /**
   * The member to remove now: the one that has been silent for longest, a voter only if enough of them stay. Null if there is none.
   * Members whose node has yet to join are left alone.
   */
  next({ nowMs, status, progress }: MemberCheck): Member | null {
    const { nodeId, leaderId, term, configuration } = status;
    if (leaderId !== nodeId || progress === null || term !== this.term) {
      this.term = term;
      this.silentSinceMs.clear();
    }
    if (leaderId !== nodeId || progress === null) {
      return null;
    }
    const contacted = new Set(progress.filter((member) => this.isContacted(member)).map(({ id }) => id));
    const silent = configuration.members.filter(
      ({ id, instanceId }) => id !== nodeId && instanceId !== unknownInstance && !contacted.has(id),
    );
    this.silentSinceMs = new Map(
      silent.map(({ instanceId }) => [instanceId, this.silentSinceMs.get(instanceId) ?? nowMs]),
    );
    const { afterMs, votersMin } = this.limits;
    if (afterMs === 0) {
      return null;
    }
    const sinceMs = (instanceId: string): number => this.silentSinceMs.get(instanceId) ?? nowMs;
    const dead = silent
      .filter(({ instanceId }) => nowMs - sinceMs(instanceId) >= afterMs)
      .filter(({ role }) => role === 'learner' || configuration.voterIds.length > votersMin)
      .sort((left, right) => sinceMs(left.instanceId) - sinceMs(right.instanceId));
    return dead[0] ?? null;
  }

  private isContacted({ lastContactMs }: MemberProgress): boolean {
    return lastContactMs !== null && lastContactMs < this.limits.silentMs;
  }
}
