import { Inject, Injectable } from '@nestjs/common';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { RaftService } from '../../consensus/raft.service.js';
import type { MemberProgress, RaftStatus } from '../../consensus/reports/raft-status.js';
import { Periodic } from '../../platform/lifecycle/periodic-task.js';
import type { PeriodicTask } from '../../platform/lifecycle/periodic-task.js';
import type { ClusterView } from '../dto/cluster.dto.js';
import type { RecoveryView } from '../recovery/recovery.dto.js';
import { RecoveryStatusService } from '../recovery/recovery-status.service.js';
import { missingAlarm, MissingMembers } from './missing-members.js';
import type { Alarm, ProgressCheck, SilentMember } from './missing-members.js';

/** Election timeouts after which the lack of a leader is reported: an election takes up to two. */
const leaderlessTimeouts = 3;

/**
 * Reports missing members and a lost majority, once for each change, and their return. The leader knows which members are missing; a
 * node without a leader asks the others over HTTP.
 */
@Injectable()
@Periodic({ stage: 'member' })
export class AlarmMonitor implements PeriodicTask {
  private readonly members: MissingMembers;
  private leaderlessSinceMs: number | null = null;
  /** What this node found in its last run without a leader. */
  private leaderless: Alarm | null = null;
  /** The alarm that was reported last; null: none, or its end. */
  private reported: Alarm | null = null;

  constructor(
    private readonly raft: RaftService,
    private readonly recovery: RecoveryStatusService,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {
    this.members = new MissingMembers(settings.electionTimeoutMs);
  }

  get intervalMs(): number {
    return this.settings.electionTimeoutMs;
  }

  /**
   * The alarms of this moment.
   *
   * @param progress - What the leader knows of the members; null if it does not answer.
   */
  alarms(status: RaftStatus, progress: readonly MemberProgress[] | null): ClusterView['alarms'] {
    const nowMs = this.record(status);
    const index = status.commitIndex;
    if (this.leaderlessSinceMs !== null) {
      const sinceMs = Math.round(nowMs - this.leaderlessSinceMs);
      return this.leaderless === null ? [] : [{ ...this.leaderless, index, sinceMs }];
    }
    const missing = this.missing({ nowMs, status, progress: progress ?? [] });
    const alarm = missingAlarm(status.configuration.voterIds.length, missing);
    const sinceMs = Math.round(Math.max(...missing.map(({ silentMs }) => silentMs)));
    return alarm === null ? [] : [{ ...alarm, index, sinceMs }];
  }

  async run(signal: AbortSignal): Promise<void> {
    const status = this.raft.status();
    const nowMs = this.record(status);
    if (status.leaderId !== null) {
      await this.checkMembers(status);
    } else if (takesPart(status) && this.hasNoLeaderFor(nowMs)) {
      await this.checkMajority(signal);
    }
  }

  /** @returns The time of the status. */
  private record(status: RaftStatus): number {
    const nowMs = performance.now();
    this.members.record(nowMs, status);
    this.leaderlessSinceMs = status.leaderId === null ? (this.leaderlessSinceMs ?? nowMs) : null;
    if (status.leaderId !== null) {
      this.leaderless = null;
    }
    return nowMs;
  }

  private hasNoLeaderFor(nowMs: number): boolean {
    const { leaderlessSinceMs, settings } = this;
    return leaderlessSinceMs !== null && nowMs - leaderlessSinceMs >= leaderlessTimeouts * settings.electionTimeoutMs;
  }

  private async checkMembers({ leaderId, nodeId }: RaftStatus): Promise<void> {
    const progress = leaderId === nodeId ? await this.raft.memberProgress() : null;
    const status = this.raft.status();
    const missing = this.missing({ nowMs: performance.now(), status, progress: progress ?? [] });
    this.report(missingAlarm(status.configuration.voterIds.length, missing), status);
  }

  private missing(check: ProgressCheck & { readonly status: RaftStatus }): SilentMember[] {
    const { configuration, level } = check.status;
    return this.members.find(check).map((member) => {
      const instanceId = configuration.member(member.id)?.instanceId ?? '';
      const readable = this.raft.readableLevel(member.id, instanceId);
      return readable !== null && readable < level ? { ...member, unreadableLevel: level } : member;
    });
  }

  private async checkMajority(signal: AbortSignal): Promise<void> {
    const alarm = leaderlessAlarm(await this.recovery.view(signal));
    const status = this.raft.status();
    if (status.leaderId === null && takesPart(status)) {
      this.leaderless = alarm;
      this.report(alarm, status);
    }
  }

  private report(alarm: Alarm | null, { leaderId, nodeId }: RaftStatus): void {
    const { reported } = this;
    this.reported = alarm;
    if (alarm !== null && alarm.detail !== reported?.detail) {
      this.raft.recordWarning(alarm.detail);
    } else if (alarm === null && reported?.code === 'MEMBER_MISSING' && leaderId === nodeId) {
      this.raft.recordEvent('no member is missing any more');
    } else if (alarm === null && reported !== null && reported.code !== 'MEMBER_MISSING') {
      this.raft.recordEvent(`${leaderId ?? 'another node'} is the leader: reads and writes continue`);
    }
  }
}

function takesPart({ phase, exclusion, configuration, nodeId, instanceId }: RaftStatus): boolean {
  return phase === 'running' && exclusion === null && configuration.knows(nodeId, instanceId);
}

/** A majority that answers but has no leader has another problem than missing members. */
function leaderlessAlarm({ members, isQuorumLost, advice }: RecoveryView): Alarm {
  const missing = members
    .filter(({ state }) => state === 'absent')
    .map(({ id, voter }) => ({ id, isVoter: voter, hasLostData: false }));
  const alarm = missingAlarm(members.filter(({ voter }) => voter).length, missing);
  return isQuorumLost && alarm !== null
    ? alarm
    : {
        code: 'NO_LEADER',
        members: missing.map(({ id }) => id),
        detail: `no leader is known: nothing can be written here, and only reads with level=stale are answered. ${advice}`,
      };
}
