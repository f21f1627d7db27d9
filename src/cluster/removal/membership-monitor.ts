import { Inject, Injectable, Logger } from '@nestjs/common';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { RaftService } from '../../consensus/raft.service.js';
import type { Exclusion, RaftStatus } from '../../consensus/reports/raft-status.js';
import { NodeLifecycle } from '../../platform/lifecycle/node-lifecycle.js';
import { Periodic } from '../../platform/lifecycle/periodic-task.js';
import type { PeriodicTask } from '../../platform/lifecycle/periodic-task.js';
import { AllowedAddresses } from '../../platform/network/allowed-addresses.js';
import { MemberClient } from '../client/member-client.js';
import type { MembershipView } from '../dto/member-views.dto.js';
import { exclusionIn, leaderAddressIn } from './exclusion.js';
import { MembersFile } from './members-file.js';

/** Election timeouts between two runs. */
const intervalTimeouts = 2;

/** A confirmed member that has a leader asks only in every fifth run. */
const runsPerCheck = 5;

/**
 * Finds out whether the cluster has removed or replaced this node. The node never receives the entry that does so, and therefore
 * asks the others over HTTP.
 *
 * Messages from a leader do not prove that this node is a member, because they may be meant for another instance with the same id.
 * Only a node that is the leader itself need not ask.
 */
@Injectable()
@Periodic({ stage: 'member', firstRun: 'immediate' })
export class MembershipMonitor implements PeriodicTask {
  private readonly logger = new Logger('Node');
  private isFirstRun = true;
  /** Whether this process has been a member with a leader. */
  private wasMember = false;
  /** Counts down to the next check. It drops to 0 as soon as this node has no leader, or its membership is unconfirmed. */
  private runsUntilCheck = 0;

  constructor(
    private readonly raft: RaftService,
    private readonly membersFile: MembersFile,
    @Inject(SETTINGS) private readonly settings: Settings,
    private readonly client: MemberClient,
    private readonly lifecycle: NodeLifecycle,
    private readonly addresses: AllowedAddresses,
  ) {}

  get intervalMs(): number {
    return intervalTimeouts * this.settings.electionTimeoutMs;
  }

  async run(signal: AbortSignal): Promise<void> {
    const status = this.raft.status();
    const isListed = status.configuration.knows(status.nodeId, status.instanceId);
    const hasJustJoined = this.isFirstRun && !isListed;
    this.isFirstRun = false;
    if (hasJustJoined) {
      // The immediate run is for data from an earlier start, since which the members may have changed.
      return;
    }
    const hasLeader = status.leaderId !== null && isListed;
    this.wasMember ||= hasLeader;
    this.maybeRejoin(status);
    if (hasLeader && status.leaderId === status.nodeId) {
      this.record(null, status);
      return;
    }
    this.runsUntilCheck = hasLeader && status.isMembershipConfirmed ? this.runsUntilCheck - 1 : 0;
    if (status.phase === 'running' && this.runsUntilCheck <= 0) {
      await this.findOut(status, signal);
    }
  }

  private async findOut(status: RaftStatus, signal: AbortSignal): Promise<void> {
    const found = await this.ask(status, signal);
    if (found !== null && !signal.aborted) {
      if (found === 'member' && leaderToAsk(status) !== undefined) {
        // For a node that the leader cannot dial. A follower's response does not count, since it may lag.
        this.raft.confirmMembership();
      }
      this.runsUntilCheck = found === 'member' ? runsPerCheck : 0;
      this.record(found === 'member' ? null : found, this.raft.status());
    }
  }

  /**
   * Asks the leader or, without one, all others at once. The first response that says something decides, since it is about committed
   * entries.
   */
  private async ask(status: RaftStatus, signal: AbortSignal): Promise<Exclusion | 'member' | null> {
    const { clusterId, nodeId, instanceId, configuration, configurationIndex } = status;
    if (clusterId === null) {
      return null;
    }
    const others = configuration.members.filter(({ id }) => id !== nodeId).map(({ httpAddr }) => httpAddr);
    const leader = leaderToAsk(status);
    const known = leader === undefined ? [...others, ...this.settings.join] : [leader];
    const targets = [...new Set(known)].filter((addr) => addr !== this.settings.haddr);
    const asker = { clusterId, nodeId, instanceId, configurationIndex };
    const findings = await Promise.all(
      targets.map(async (target) => {
        // Until the entry that admits this node arrives, no index tells whether a follower lags behind that entry.
        const view = await (configuration.knows(nodeId, instanceId)
          ? this.viewAt(target, signal)
          : this.leaderViewBy(target, signal));
        return exclusionIn(view, asker);
      }),
    );
    return findings.find((finding) => finding !== null) ?? null;
  }

  private async leaderViewBy(target: string, signal: AbortSignal): Promise<MembershipView | null> {
    const leader = leaderAddressIn(await this.viewAt(target, signal));
    return leader === null ? null : this.viewAt(leader, signal);
  }

  private async viewAt(target: string, signal: AbortSignal): Promise<MembershipView | null> {
    const view = await this.client.membershipView(target, { timeoutMs: this.settings.electionTimeoutMs, signal });
    const { clusterId, configurationIndex } = this.raft.status();
    if (view?.clusterId === clusterId && view.configurationIndex > configurationIndex) {
      this.addresses.addMembers(view.members);
    }
    return view;
  }

  private record(exclusion: Exclusion | null, before: RaftStatus): void {
    if (before.exclusion === exclusion) {
      return;
    }
    this.raft.recordExclusion(exclusion);
    if (exclusion !== null && !this.maybeRejoin(this.raft.status())) {
      const text = this.isKeptOut(before) ? keptOutText : exclusionTexts[exclusion];
      this.logger.warn(`${text(before.nodeId)} Reads with level=stale still work.`);
    }
  }

  /**
   * A removed node joins again as a new instance if it was removed before this process started, or the members file has a place for it.
   *
   * @returns Whether it does.
   */
  private maybeRejoin(status: RaftStatus): boolean {
    const isAsked = this.membersFile.hasPlace || (!this.wasMember && !this.isKeptOut(status));
    if (status.exclusion !== 'removed' || this.settings.join.length === 0 || !isAsked) {
      return false;
    }
    this.lifecycle.requestRestart({ kind: 'rejoin', instanceId: status.instanceId });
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
    `the cluster has removed ${nodeId}. Stop it; started with --join ADDRESS of a member it sets its data aside and joins as a new instance.`,
  leftBehind: (nodeId) =>
    `the cluster was recovered from the data of another member, and the data of ${nodeId} belong to the previous epoch. Stop it, set its data aside, and start it with --join ADDRESS of a member.`,
  replaced: (nodeId) =>
    `the cluster knows ${nodeId} as another instance, which has replaced it. Stop it; its data are obsolete.`,
};
