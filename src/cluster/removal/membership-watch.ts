import { Inject, Injectable, Logger } from '@nestjs/common';
import { SETTINGS } from '../../config/config.module.js';
import type { Settings } from '../../config/table/settings.js';
import { RaftService } from '../../consensus/raft.service.js';
import type { Exclusion, RaftStatus } from '../../consensus/reports/raft-status.js';
import { Deferred } from '../../lib/deferred.js';
import { Watch } from '../../services/call/watch.js';
import { textOf } from '../asking/ask-member.js';
import { MemberClient } from '../asking/member-client.js';
import { exclusionIn, leaderAddressIn } from './exclusion.js';
import { MembersFile } from './members-file.js';

/** Election timeouts between two looks. */
const intervalTimeouts = 2;

/** A member that has a leader asks again after so many looks. */
const provenLooksMax = 5;

/**
 * Finds out whether the cluster has removed or replaced this node. The node never receives the entry that does so, hence it asks the
 * others over HTTP. Contact with a leader proves nothing, since the leader may mean another instance with the same id; only to lead does.
 */
@Injectable()
export class MembershipWatch extends Watch {
  private readonly logger = new Logger('Node');
  private readonly toJoinAnew = new Deferred<string>();
  /** Whether this process has been a member with a leader. */
  private wasMember = false;
  /** Looks at which a member that has a leader need not ask. */
  private provenLooks = 0;

  constructor(
    private readonly raft: RaftService,
    private readonly membersFile: MembersFile,
    @Inject(SETTINGS) private readonly settings: Settings,
    private readonly client: MemberClient,
  ) {
    super();
  }

  /**
   * Resolves with the instance id once the cluster has removed the node and it should join again as a new instance: it was removed
   * before this process started, or the members file has a place for it.
   */
  get whenToJoinAnew(): Promise<string> {
    return this.toJoinAnew.promise;
  }

  start(): void {
    const { configuration, nodeId, instanceId } = this.raft.status();
    if (configuration.knows(nodeId, instanceId)) {
      // The data are from an earlier start, and the members may have changed since.
      void this.look();
    }
    this.lookEvery(intervalTimeouts * this.settings.electionTimeoutMs);
  }

  protected override async lookOnce(): Promise<void> {
    const status = this.raft.status();
    const hasLeader = status.leaderId !== null && status.configuration.knows(status.nodeId, status.instanceId);
    this.wasMember ||= hasLeader;
    this.maybeJoinAnew(status);
    if (hasLeader && status.leaderId === status.nodeId) {
      this.note(null, status);
      return;
    }
    this.provenLooks = hasLeader && status.isMembershipConfirmed ? this.provenLooks - 1 : 0;
    if (status.phase === 'running' && this.provenLooks <= 0) {
      await this.findOut(status);
    }
  }

  private async findOut(status: RaftStatus): Promise<void> {
    const found = await this.ask(status);
    if (found !== null && !this.stopping.signal.aborted) {
      if (found === 'member' && leaderToAsk(status) !== undefined) {
        // For a node that the leader cannot dial. A follower's response does not count, since it may lag.
        this.raft.confirmMembership();
      }
      this.provenLooks = found === 'member' ? provenLooksMax : 0;
      this.note(found === 'member' ? null : found, this.raft.status());
    }
  }

  /**
   * Asks the leader or, without one, all others at once. The first answer that says something decides, since it is about committed
   * entries.
   */
  private async ask(status: RaftStatus): Promise<Exclusion | 'member' | null> {
    const { clusterId, nodeId, instanceId, configuration, configurationIndex } = status;
    if (clusterId === null) {
      return null;
    }
    const others = configuration.members.filter(({ id }) => id !== nodeId).map(({ httpAddr }) => httpAddr);
    const leader = leaderToAsk(status);
    const known = leader === undefined ? [...others, ...this.settings.join] : [leader];
    const targets = [...new Set(known)].filter((addr) => addr !== this.settings.haddr);
    const asker = { clusterId, nodeId, instanceId, configurationIndex };
    const answers = await Promise.all(
      targets.map(async (target) => {
        // Until the entry that admits this node arrives, no index tells whether a follower lags behind that entry.
        const text = await (configuration.knows(nodeId, instanceId) ? this.viewAt(target) : this.leaderViewBy(target));
        return text === null ? null : exclusionIn(text, asker);
      }),
    );
    return answers.find((answer) => answer !== null) ?? null;
  }

  private async leaderViewBy(target: string): Promise<string | null> {
    const leader = leaderAddressIn(await this.viewAt(target));
    return leader === null ? null : this.viewAt(leader);
  }

  private viewAt(target: string): Promise<string | null> {
    const { electionTimeoutMs: timeoutMs } = this.settings;
    return textOf(target, '/cluster', { timeoutMs, signal: this.stopping.signal, client: this.client });
  }

  private note(exclusion: Exclusion | null, before: RaftStatus): void {
    if (before.exclusion === exclusion) {
      return;
    }
    this.raft.noteExclusion(exclusion);
    if (exclusion !== null && !this.maybeJoinAnew(this.raft.status())) {
      const text = this.isKeptOut(before) ? keptOutText : exclusionTexts[exclusion];
      this.logger.warn(`${text(before.nodeId)} Reads with level=stale still work.`);
    }
  }

  /** @returns Whether the node joins again. */
  private maybeJoinAnew(status: RaftStatus): boolean {
    const isAsked = this.membersFile.hasPlace || (!this.wasMember && !this.isKeptOut(status));
    if (status.exclusion !== 'removed' || this.settings.join.length === 0 || !isAsked) {
      return false;
    }
    this.toJoinAnew.resolve(status.instanceId);
    return true;
  }

  private isKeptOut({ nodeId }: RaftStatus): boolean {
    return this.membersFile.hasNoPlaceFor(nodeId);
  }
}

function leaderToAsk({ exclusion, configuration, leaderId }: RaftStatus): string | undefined {
  return exclusion === null ? configuration.member(leaderId ?? '')?.httpAddr : undefined;
}

const keptOutText = (nodeId: string): string =>
  `the cluster has removed ${nodeId}, and the members file has no place for it: it joins again once there is one.`;

const exclusionTexts: Readonly<Record<Exclusion, (nodeId: string) => string>> = {
  removed: (nodeId) =>
    `the cluster has removed ${nodeId}. Stop it; started with -join ADDRESS of a member it sets its data aside and joins as a new instance.`,
  leftBehind: (nodeId) =>
    `the cluster was recovered from the data of another member, and the data of ${nodeId} belong to the previous epoch. Stop it, set its data aside, and start it with -join ADDRESS of a member.`,
  replaced: (nodeId) =>
    `the cluster knows ${nodeId} as another instance, which has replaced it. Stop it; its data are obsolete.`,
};
