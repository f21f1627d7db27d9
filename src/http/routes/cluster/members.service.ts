import { Injectable } from '@nestjs/common';
import type { Leader, Membership } from '../../../api/cluster.js';
import { expiryHeader } from '../../../api/expiry.js';
import { levelHeader } from '../../../cluster/client/member-request.js';
import { MemberClient } from '../../../cluster/client/member-client.js';
import { joined, joinSchema, nodeIdSchema, transferSchema } from '../../../cluster/dto/members.dto.js';
import { versionOfLevel } from '../../../cluster/level/held-back.js';
import { LevelMonitor } from '../../../cluster/level/level-monitor.js';
import { MembersFile } from '../../../cluster/removal/members-file.js';
import type { AnnouncedSize } from '../../../cluster/removal/members-file.js';
import { joinProblem, removalProblem } from '../../../cluster/removal/refused-change.js';
import { LeadershipNotTransferredError, OutdatedChangeError } from '../../../consensus/callers/consensus.errors.js';
import { RaftService } from '../../../consensus/raft.service.js';
import type { Configuration, MembershipChange } from '../../../consensus/reports/raft-status.js';
import { decodeText } from '../../../lib/bytes.js';
import { Access } from '../../../services/auth/access.js';
import { AuditLog } from '../../../services/auth/audit-log.js';
import type { AuditEntry } from '../../../services/auth/audit-log.js';
import { Deadline } from '../../../services/call/call.js';
import { Expiries } from '../../../services/gateway/expiries.js';
import { linearizable, ReadBarrier } from '../../../services/gateway/read-barrier.js';
import { levelMax } from '../../../state-machine/index.js';
import { Answer, JSON_CONTENT_TYPE, jsonAnswer, LeaderRouting, Problem, readJsonBody } from '../../index.js';
import type { ApiRequest } from '../../index.js';

/** What a request asks of the member `id`. */
interface AskedChange {
  readonly id: string;
  readonly change: MembershipChange;
  /** Whether the member may run, and takes no part any more. */
  readonly endsMember: boolean;
  readonly did: Pick<AuditEntry, 'action' | 'on'>;
}

/** Adds and removes members and transfers leadership. Every request may go to any node. */
@Injectable()
export class MembersService {
  /** What this node had applied at the latest announcement of a size. */
  private announcedIndex = 0;

  constructor(
    private readonly raft: RaftService,
    private readonly routing: LeaderRouting,
    private readonly membersFile: MembersFile,
    private readonly level: LevelMonitor,
    private readonly client: MemberClient,
    private readonly audit: AuditLog,
    private readonly access: Access,
    private readonly barrier: ReadBarrier,
    private readonly expiries: Expiries,
  ) {}

  /**
   * Adds a member, or updates its addresses.
   *
   * @throws Problem INVALID_JSON, INVALID_PARAMETER, CONFLICT, NOT_WANTED; ConsensusError.
   */
  async join(request: ApiRequest): Promise<Answer> {
    const hint = 'with id, httpAddr, raftAddr and optionally instanceId, learner and replace';
    const body = readJsonBody(request.body, { schema: joinSchema, hint });
    const { id, instanceId, httpAddr, raftAddr, clusterId, learner, replace } = body;
    const { clusterId: ownClusterId } = this.raft.status();
    if (clusterId !== null && ownClusterId !== null && clusterId !== ownClusterId) {
      const detail = `The data of the joining node belong to cluster ${clusterId}, but this is cluster ${ownClusterId}; nothing was changed. Move the data elsewhere and join with an empty directory.`;
      throw new Problem('CONFLICT', detail);
    }
    this.requireReadable(instanceId, request);
    const { deadline } = request;
    const redirect = await this.routing.redirect(request);
    if (redirect !== null) {
      return redirect;
    }
    if (this.membersFile.hasNoPlaceFor(id) && !this.raft.status().configuration.knows(id, instanceId ?? '')) {
      throw new Problem(
        'NOT_WANTED',
        `The configured cluster size is ${this.membersFile.count ?? 0}; nothing was changed.`,
      );
    }
    if (!request.isMember) {
      await this.requireAdmin(request);
    }
    const member = { id, instanceId, httpAddr, raftAddr, promote: !learner };
    try {
      const did = { action: 'member join', on: { id, httpAddr, raftAddr, replace } };
      // A node that joins names its instance, and takes the place of one whose data are lost.
      const endsMember = replace && instanceId === null;
      return await this.decide({ id, change: { kind: 'join', member, replace }, endsMember, did }, request, deadline);
    } catch (error) {
      throw joinProblem(error, body, this.raft.status().configuration);
    }
  }

  /**
   * Removes a member. A leader that is to be removed transfers leadership first.
   *
   * @throws Problem INVALID_PARAMETER, NOT_FOUND, CONFLICT, OUTCOME_UNKNOWN; ConsensusError.
   */
  async remove(id: string, request: ApiRequest): Promise<Answer> {
    if (!nodeIdSchema.safeParse(id).success) {
      throw new Problem('INVALID_PARAMETER', 'An id is 1 to 64 letters, digits, dots, underscores and hyphens.');
    }
    const { deadline } = request;
    const redirect = await this.routing.redirect(request);
    if (redirect !== null) {
      return redirect;
    }
    // It also proves that the leader known to this node is alive: it may be asked over HTTP below.
    await this.requireAdmin(request);
    try {
      const did = { action: 'member remove', on: { id } };
      return await this.decide({ id, change: { kind: 'remove', id }, endsMember: true, did }, request, deadline);
    } catch (error) {
      throw removalProblem(error);
    }
  }

  /** Transfers leadership. @throws Problem INVALID_JSON, INVALID_PARAMETER, NOT_FOUND, CONFLICT; ConsensusError. */
  async transferLeadership(request: ApiRequest): Promise<Answer> {
    const { id: target = null } =
      request.body.length === 0
        ? {}
        : readJsonBody(request.body, { schema: transferSchema, hint: 'with the id of a voter or none' });
    const { deadline } = request;
    const redirect = await this.routing.redirect(request);
    if (redirect !== null) {
      return redirect;
    }
    // From here on this node knows the members as the leader does.
    await this.requireAdmin(request);
    await this.requireCandidate(target, this.raft.status().configuration);
    try {
      const did = { action: 'leader transfer', on: { to: target } };
      const leaderId = await this.expiries.guard(request, 'term', async (expiry) => {
        await this.expiries.requireUnexpired(request, expiry);
        return this.audit.during(request, did, () => this.raft.transferLeadership(target, deadline, expiry?.version));
      });
      return jsonAnswer({ leaderId, term: this.raft.status().term } satisfies Leader);
    } catch (error) {
      throw error instanceof LeadershipNotTransferredError ? notTransferred : error;
    }
  }

  /** Overrides the members file of this node. @throws Problem CONFLICT; ConsensusError. */
  async announceSize(size: AnnouncedSize, request: ApiRequest): Promise<void> {
    await this.requireAdmin(request);
    if (!this.membersFile.isGiven) {
      throw new Problem('CONFLICT', 'This node runs without --members-file. Add and remove members one by one.');
    }
    await this.expiries.guard(request, 'appliedIndex', async (expiry) => {
      await this.expiries.requireUnexpired(request, expiry);
      if (expiry !== undefined && expiry.version < this.announcedIndex) {
        throw new OutdatedChangeError('a size has been announced since');
      }
      this.announcedIndex = this.raft.status().appliedIndex;
      this.membersFile.announce(size);
    });
    this.audit.note(request, { action: 'cluster size', on: { ...size }, outcome: 'done' });
  }

  /** Proposes a change, or has the leader do so. */
  private decide(asked: AskedChange, request: ApiRequest, deadline: Deadline): Promise<Answer> {
    return this.expiries.guard(request, 'appliedIndex', async (expiry) => {
      const condition = expiry && { unchangedSince: expiry.version, expiresMs: expiry.expiresMs };
      const change = { ...asked.change, condition };
      const leader = asked.endsMember ? await this.otherLeader({ ...asked, change }, deadline) : null;
      if (leader !== null) {
        return forwardChange(request, asked.id, {
          to: leader.httpAddr,
          timeoutMs: deadline.timeoutMs,
          client: this.client,
        });
      }
      const outcome = await this.audit.during(request, asked.did, () => this.raft.changeMembership(change, deadline));
      return jsonAnswer(joined(outcome) satisfies Membership);
    });
  }

  /**
   * The leader, if it is another node and has to end this node or itself. This node never receives the entry that ends it, and only a
   * leader can transfer leadership before its own end.
   */
  private async otherLeader(
    { id, change }: AskedChange,
    deadline: Deadline,
  ): Promise<{ readonly httpAddr: string } | null> {
    await this.leadElsewhere(id, change, deadline);
    const leaderId = await this.raft.waitForLeader(deadline);
    const { nodeId, configuration } = this.raft.status();
    return leaderId !== nodeId && (id === nodeId || id === leaderId) ? (configuration.member(leaderId) ?? null) : null;
  }

  /**
   * Transfers leadership if this node leads and is to end itself, unless the change would be refused afterwards. If no voter takes over,
   * the leader ends itself.
   */
  private async leadElsewhere(id: string, change: MembershipChange, deadline: Deadline): Promise<void> {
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
   * Refuses a node whose program cannot read what the cluster stores. Only nodes name their instance, and those of older programs send
   * no level. They end at this error, and would try again at most others.
   */
  private requireReadable(instanceId: string | null, { headers }: ApiRequest): void {
    const { level } = this.raft.status();
    const readable = Number(headers[levelHeader] ?? 0);
    if (instanceId !== null && !(readable >= level)) {
      const detail = `This cluster is at level ${level}, which the program of the joining node cannot read; nothing was changed. Start the node with raftdb ${versionOfLevel(level)} or later.`;
      throw new Problem('INVALID_PARAMETER', detail);
    }
  }

  /**
   * Raises the level of the cluster at once, to the highest that all members can read.
   *
   * @throws Problem UPGRADE_PENDING; ConsensusError.
   */
  async raiseLevel(request: ApiRequest): Promise<Answer> {
    const { deadline } = request;
    const redirect = await this.routing.redirect(request);
    if (redirect !== null) {
      return redirect;
    }
    // From here on this node knows the members and the level as the leader does.
    await this.requireAdmin(request);
    const next = this.level.nextLevel();
    if (next !== null) {
      return jsonAnswer({ level: await this.level.raise(next, deadline) });
    }
    const older = this.level.heldBackBy();
    if (older.length > 0) {
      const detail = `${older.join(', ')} cannot read level ${levelMax}, or this node is not connected to it; nothing was changed. Every member needs raftdb ${versionOfLevel(levelMax)} or later. Upgrade the members that are named, or remove those that are gone.`;
      throw new Problem('UPGRADE_PENDING', detail);
    }
    return jsonAnswer({ level: this.raft.status().level });
  }

  /** Changes of the members never reach the state machine, which decides other changes. This node may lag. */
  private async requireAdmin(request: ApiRequest): Promise<void> {
    await this.barrier.wait(request, linearizable);
    this.access.require(request, [{ access: 'admin' }]);
  }

  private async requireCandidate(target: string | null, configuration: Configuration): Promise<void> {
    if (target !== null && configuration.member(target) === undefined) {
      throw new Problem('NOT_FOUND', 'No member has this id. The leader is unchanged. GET /cluster lists the members.');
    }
    if (target !== null && !configuration.isVoter(target)) {
      throw new Problem('CONFLICT', 'This member is a learner, and only a voter can lead. The leader is unchanged.');
    }
    const { leaderId } = this.raft.status();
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
}

/** A frozen voter takes over when it resumes, if the term has not changed. */
const notTransferred = new Problem(
  'CONFLICT',
  'No voter took over within two election timeouts, but one may still do so. The former leader still leads, or another node was elected. No write was lost. GET /cluster shows the leader and who is healthy.',
  { members: { mayHaveHappened: true } },
);

/** Forwards a change of the members to the leader, once, and answers as it does. @throws Problem OUTCOME_UNKNOWN without an answer. */
async function forwardChange(
  request: ApiRequest,
  id: string,
  { to, timeoutMs, client }: { readonly to: string; readonly timeoutMs: number; readonly client: MemberClient },
): Promise<Answer> {
  try {
    // The leader decides whether the client may do this.
    const { authorization } = request.headers;
    // Some clients send a body with a removal, which needs none.
    const asked =
      request.method === 'DELETE'
        ? ({ kind: 'remove', id } as const)
        : ({ kind: 'join', body: decodeText(request.body) } as const);
    const options = { timeoutMs, authorization, expiry: request.headers[expiryHeader]?.toString() };
    const { status, contentType, text } = await client.forwardChange(to, asked, options);
    return new Answer(status, ['content-type', contentType ?? JSON_CONTENT_TYPE], text);
  } catch {
    throw new Problem(
      'OUTCOME_UNKNOWN',
      'The leader did not respond: the members may or may not have changed. GET /cluster shows the members.',
    );
  }
}
