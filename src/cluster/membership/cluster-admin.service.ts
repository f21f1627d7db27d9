import { Injectable } from '@nestjs/common';
import type { Leader } from '../../shared/protocol/cluster.js';
import { LeadershipNotTransferredError, OutdatedChangeError } from '../../consensus/callers/consensus.errors.js';
import { RaftService } from '../../consensus/raft.service.js';
import { Access } from '../../services/auth/access.js';
import { AuditLog } from '../../services/auth/audit-log.js';
import type { RequestContext } from '../../services/context/request-context.js';
import { Problem } from '../../services/context/problem.js';
import { Expiries } from '../../services/gateway/expiries.js';
import { linearizable, ReadBarrier } from '../../services/gateway/read-barrier.js';
import { levelMax } from '../../state-machine/index.js';
import { versionOfLevel } from '../level/member-levels.js';
import { LevelMonitor } from '../level/level-monitor.js';
import { MembersFile } from '../removal/members-file.js';
import type { AnnouncedSize } from '../removal/members-file.js';

/** Changes the leader, the feature level and the announced size for an admin, on any node. */
@Injectable()
export class ClusterAdminService {
  /** What this node had applied at the latest announcement of a size. */
  private announcedIndex = 0;

  constructor(
    private readonly raft: RaftService,
    private readonly membersFile: MembersFile,
    private readonly level: LevelMonitor,
    private readonly audit: AuditLog,
    private readonly access: Access,
    private readonly barrier: ReadBarrier,
    private readonly expiries: Expiries,
  ) {}

  /**
   * Authorizes a change to the cluster, which the state machine does not do. It catches up with the leader first, so the tokens, members
   * and feature level of this node are current afterwards.
   *
   * @throws Problem UNAUTHENTICATED, FORBIDDEN; ConsensusError.
   */
  async requireAdmin(context: RequestContext): Promise<void> {
    await this.barrier.wait(context, linearizable);
    this.access.require(context, [{ access: 'admin' }]);
  }

  /**
   * @param target - Null: the voter with the longest log.
   * @throws Problem NOT_FOUND, CONFLICT; ConsensusError.
   */
  async transferLeadership(context: RequestContext, target: string | null): Promise<Leader> {
    await this.requireAdmin(context);
    const audited = { action: 'leader transfer', on: { to: target } };
    return this.audit.during(context, audited, () => this.transfer(context, target));
  }

  /**
   * Raises the feature level at once to the highest that all members support, and returns it.
   *
   * @throws Problem UPGRADE_PENDING; ConsensusError.
   */
  async raiseLevel(context: RequestContext): Promise<number> {
    await this.requireAdmin(context);
    return this.audit.during(context, { action: 'level raise', on: {} }, () => this.raise(context));
  }

  /** Overrides the members file of this node. @throws Problem CONFLICT; ConsensusError. */
  async announceSize(context: RequestContext, size: AnnouncedSize): Promise<void> {
    await this.requireAdmin(context);
    await this.audit.during(context, { action: 'cluster size', on: { ...size } }, () => this.announce(context, size));
  }

  private async transfer(context: RequestContext, target: string | null): Promise<Leader> {
    await this.requireCandidate(target);
    try {
      const leaderId = await this.expiries.guard(context, 'term', async (expiry) => {
        await this.expiries.requireUnexpired(context, expiry);
        return this.raft.transferLeadership(target, context.deadline, expiry?.version);
      });
      return { leaderId, term: this.raft.status().term };
    } catch (error) {
      throw error instanceof LeadershipNotTransferredError ? notTransferred : error;
    }
  }

  private async requireCandidate(target: string | null): Promise<void> {
    const { configuration, leaderId } = this.raft.status();
    if (target !== null && configuration.member(target) === undefined) {
      throw new Problem('NOT_FOUND', 'No member has this id. The leader is unchanged. GET /cluster lists the members.');
    }
    if (target !== null && !configuration.isVoter(target)) {
      throw new Problem('CONFLICT', 'This member is a learner, and only a voter can lead. The leader is unchanged.');
    }
    const others = configuration.voterIds.filter((id) => id !== leaderId);
    if (target !== leaderId && others.length === 0) {
      throw new Problem('CONFLICT', 'There is no other voter. The leader is unchanged.');
    }
    const progress = await this.raft.memberProgress();
    const known = progress?.find((member) => member.id === target);
    if (known?.healthy === false) {
      throw new Problem('CONFLICT', 'The leader has no contact with this member. The leader is unchanged.');
    }
  }

  private async raise(context: RequestContext): Promise<number> {
    const next = this.level.nextLevel();
    if (next !== null) {
      return this.level.raise(next, context.deadline);
    }
    const older = this.level.heldBackBy();
    if (older.length > 0) {
      const detail = `${older.join(', ')} cannot read level ${levelMax}, or this node is not connected to it; nothing was changed. Every member needs raftdb ${versionOfLevel(levelMax)} or later. Upgrade the members that are named, or remove those that are gone.`;
      throw new Problem('UPGRADE_PENDING', detail);
    }
    return this.raft.status().level;
  }

  private async announce(context: RequestContext, size: AnnouncedSize): Promise<void> {
    if (!this.membersFile.isGiven) {
      throw new Problem('CONFLICT', 'This node runs without --members-file. Add and remove members one by one.');
    }
    await this.expiries.guard(context, 'appliedIndex', async (expiry) => {
      await this.expiries.requireUnexpired(context, expiry);
      if (expiry !== undefined && expiry.version < this.announcedIndex) {
        throw new OutdatedChangeError('a size has been announced since');
      }
      this.announcedIndex = this.raft.status().appliedIndex;
      this.membersFile.announce(size);
    });
  }
}

/** A frozen voter takes over when it resumes, if the term has not changed. */
const notTransferred = new Problem(
  'CONFLICT',
  'No voter took over within two election timeouts, but one may still do so. The former leader still leads, or another node was elected. No write was lost. GET /cluster shows the leader and who is healthy.',
  { members: { mayHaveHappened: true } },
);
