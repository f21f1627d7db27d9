import { Injectable } from '@nestjs/common';
import { LeadershipNotTransferredError } from '../../consensus/callers/consensus.errors.js';
import { RaftService } from '../../consensus/raft.service.js';
import type { MembershipOutcome } from '../../consensus/raft.service.js';
import type { MembershipChange } from '../../consensus/reports/raft-status.js';
import { AuditLog } from '../../services/auth/audit-log.js';
import type { AuditEntry } from '../../services/auth/audit-log.js';
import type { RequestContext, Deadline } from '../../services/context/request-context.js';
import { Problem } from '../../services/context/problem.js';
import { Expiries } from '../../services/gateway/expiries.js';
import type { JoinBody } from '../dto/members.dto.js';
import { levelMin } from '../../shared/rules/minimum-level.js';
import { versionOfLevel } from '../level/member-levels.js';
import { MembersFile } from '../removal/members-file.js';
import { joinProblem, removalProblem } from '../removal/refused-change.js';
import { ClusterAdminService } from './cluster-admin.service.js';

/** `forward`: the members are unchanged, and the caller must send the request to the leader. */
export type ChangeResult =
  | { readonly kind: 'committed'; readonly outcome: MembershipOutcome }
  | { readonly kind: 'forward'; readonly leaderAddress: string };

interface RequestedChange {
  readonly change: MembershipChange;
  /** The member that the change excludes although it may still be running; null: none. */
  readonly excludedId: string | null;
  readonly audited: Pick<AuditEntry, 'action' | 'on'>;
  /** Turns a refusal into what the caller is told, and returns any other error as it is. */
  readonly problemOf: (error: unknown) => unknown;
}

/** Adds and removes members on request, on any node. The rules that protect the quorum are in `raft/`. */
@Injectable()
export class MembershipService {
  constructor(
    private readonly raft: RaftService,
    private readonly membersFile: MembersFile,
    private readonly admin: ClusterAdminService,
    private readonly audit: AuditLog,
    private readonly expiries: Expiries,
  ) {}

  /**
   * Refuses a node that has the data of another cluster, or cannot read those of this one. This needs no leader, so it precedes a
   * redirect.
   *
   * @param supportedLevel - The sender's highest feature level. It counts only if the sender is the node, which alone names its instance.
   * @throws Problem CONFLICT, INVALID_PARAMETER: the only codes at which a joining node stops retrying.
   */
  requireCompatible({ clusterId, instanceId }: JoinBody, supportedLevel: number): void {
    const { clusterId: ownClusterId, level } = this.raft.status();
    if (clusterId !== null && ownClusterId !== null && clusterId !== ownClusterId) {
      const detail = `The data of the joining node belong to cluster ${clusterId}, but this is cluster ${ownClusterId}; nothing was changed. Move the data elsewhere and join with an empty directory.`;
      throw new Problem('CONFLICT', detail);
    }
    if (instanceId !== null && !(supportedLevel >= Math.max(level, levelMin))) {
      const detail = `The program of the joining node is too old for this cluster, which is at level ${level}; nothing was changed. Start the node with raftdb ${versionOfLevel(level)} or later.`;
      throw new Problem('INVALID_PARAMETER', detail);
    }
  }

  /**
   * Adds a node that has passed {@link requireCompatible}, or updates its addresses. The caller needs the token of nodes
   * (`isMember`) or of an admin.
   *
   * @throws Problem CONFLICT, NOT_WANTED; ConsensusError.
   */
  async join(context: RequestContext & { readonly isMember: boolean }, node: JoinBody): Promise<ChangeResult> {
    const { id, instanceId, httpAddr, raftAddr, learner, replace } = node;
    if (this.membersFile.hasNoPlaceFor(id) && !this.raft.status().configuration.knows(id, instanceId ?? '')) {
      throw new Problem(
        'NOT_WANTED',
        `The configured cluster size is ${this.membersFile.count ?? 0}; nothing was changed.`,
      );
    }
    if (!context.isMember) {
      await this.admin.requireAdmin(context);
    }
    return this.propose(context, {
      change: { kind: 'join', member: { id, instanceId, httpAddr, raftAddr, promote: !learner }, replace },
      // A node that joins names its instance, and takes the place of one whose data are lost.
      excludedId: replace && instanceId === null ? id : null,
      audited: { action: 'member join', on: { id, httpAddr, raftAddr, replace } },
      problemOf: (error) => joinProblem(error, node, this.raft.status().configuration),
    });
  }

  /** A leader that is to be removed transfers leadership first. @throws Problem NOT_FOUND, CONFLICT; ConsensusError. */
  async remove(context: RequestContext, id: string): Promise<ChangeResult> {
    // This also proves that the leader is alive before the request is forwarded to it.
    await this.admin.requireAdmin(context);
    const audited = { action: 'member remove', on: { id } };
    return this.propose(context, {
      change: { kind: 'remove', id },
      excludedId: id,
      audited,
      problemOf: removalProblem,
    });
  }

  private propose(context: RequestContext, requested: RequestedChange): Promise<ChangeResult> {
    const { excludedId, audited, problemOf } = requested;
    const { deadline } = context;
    const refuse = (error: unknown): never => {
      throw problemOf(error);
    };
    return this.expiries.guard(context, 'appliedIndex', async (expiry): Promise<ChangeResult> => {
      const condition = expiry && { unchangedSince: expiry.version, expiresMs: expiry.expiresMs };
      const change = { ...requested.change, condition };
      if (excludedId !== null) {
        await this.stepDown(excludedId, change, deadline).catch(refuse);
        const leaderAddress = await this.forwardingAddress(excludedId, deadline);
        if (leaderAddress !== undefined) {
          return { kind: 'forward', leaderAddress };
        }
      }
      const outcome = await this.audit.during(context, audited, () =>
        this.raft.changeMembership(change, deadline).catch(refuse),
      );
      return { kind: 'committed', outcome };
    });
  }

  /**
   * Transfers leadership if this node leads and is the member `id`, unless the change would be refused afterwards. If no voter takes
   * over, the leader excludes itself.
   */
  private async stepDown(id: string, change: MembershipChange, deadline: Deadline): Promise<void> {
    if (id !== this.raft.status().nodeId || (await this.raft.waitForLeader(deadline)) !== id) {
      return;
    }
    const objection = this.raft.objectionTo(change);
    if (objection !== null) {
      throw objection;
    }
    try {
      await this.raft.transferLeadership(null, deadline);
    } catch (error) {
      if (!(error instanceof LeadershipNotTransferredError)) {
        throw error;
      }
    }
  }

  /**
   * The leader's address, if this node is a follower that cannot exclude the member `id`. That holds for itself, because it would never
   * receive the entry, and for the leader, which must step down first.
   */
  private async forwardingAddress(id: string, deadline: Deadline): Promise<string | undefined> {
    const leaderId = await this.raft.waitForLeader(deadline);
    const { nodeId, configuration } = this.raft.status();
    const mustForward = leaderId !== nodeId && (id === nodeId || id === leaderId);
    return mustForward ? configuration.member(leaderId)?.httpAddr : undefined;
  }
}
