import { CommandFailure, exitCodes } from '../exit-codes.js';
import { ordinalOf } from './plan.js';
import type { Plan, Release } from './plan.js';
import type { ClusterState, MemberState, Observation, Pods, Size } from './pods.js';

export interface GuardWorld {
  readonly pods: Pods;
  readonly log: (line: string) => void;
  readonly now: () => number;
  readonly sleep: (ms: number) => Promise<void>;
}

const pollMs = 500;

/** Longest wait for one step. DNS can keep the former address of a restarted pod for 30 seconds. */
const patienceMs = 60_000;

/** Decides, before Helm applies anything, whether the cluster survives the target release (ADR 10). */
export class Guard {
  constructor(
    private readonly plan: Plan,
    private readonly deployed: Release,
    private readonly world: GuardWorld,
  ) {}

  /** Resolves when the release may be applied. @throws CommandFailure with the reason and the remedy. */
  async run(): Promise<void> {
    const { target } = this.plan;
    this.checkSecure();
    this.checkStorage();
    const restarts = target.podTemplate !== this.deployed.podTemplate;
    const cluster = await this.settled(restarts);
    if (cluster === null) {
      this.checkWithoutLeader();
      return;
    }
    if (this.plan.recovery.endsWith(`:${cluster.clusterId}`)) {
      throw refusal('The cluster has a leader, so a recovery would split it. Upgrade without the ticket.');
    }
    const staying = cluster.members.filter((member) => !this.isSurplus(member));
    if (restarts) {
      this.checkRestart(staying.filter(({ voter }) => voter));
    }
    if (staying.length < cluster.members.length || target.members < this.deployed.members) {
      await this.shrink(cluster);
    } else {
      // Only saves time, in a scale-up or after an abandoned scale-down: the members file follows within minutes.
      await this.announce(cluster, { members: target.members, drainOnly: false });
    }
    this.world.log('The change is safe to apply.');
  }

  /** Skipping the guard is no remedy here, so this is no {@link refusal}. */
  private checkSecure(): void {
    if (this.plan.assumesSecure && this.deployed.secure !== true) {
      throw new CommandFailure(
        'The values do not name `secure`, and the default would lock out the clients of a release that is not secure. To keep it as it is, set secure: false. To secure it while it runs, set secure: true and tls.mode: accept, and see "Secure a running release" in docs/operations/kubernetes.md.\nThe release was not changed.',
        exitCodes.refused,
      );
    }
  }

  private checkStorage(): void {
    const { target, approvedStorage } = this.plan;
    const { storage } = this.deployed;
    if (storage !== target.storage && storage !== approvedStorage) {
      throw refusal(
        `Storage cannot change from (${storage}) to (${target.storage}) in an existing StatefulSet. Keep the values, or see "Resize volumes" in docs/operations/kubernetes-operations.md.`,
      );
    }
  }

  /**
   * The cluster, or null if it has no leader. Before a restart, the health of the members must stay the same for `settleMs`: a pod
   * that an earlier rollout or an eviction is terminating looks healthy until its preStop hook ends.
   */
  private async settled(restarts: boolean): Promise<ClusterState | null> {
    const { pods, now, sleep } = this.world;
    const endMs = now() + patienceMs + 2 * this.plan.settleMs;
    let last = { summary: '', sinceMs: now() };
    for (;;) {
      const seen = await pods.observe();
      const summary = summaryOf(seen);
      last = summary === last.summary ? last : { summary, sinceMs: now() };
      const isSettled = now() - last.sinceMs >= this.plan.settleMs;
      if (seen.kind === 'up' && (isSettled || !restarts)) {
        return seen.cluster;
      }
      if (seen.kind === 'down' && isSettled) {
        return null;
      }
      if (now() >= endMs) {
        throw refusal(whyUnsettled(seen));
      }
      await sleep(pollMs);
    }
  }

  private checkWithoutLeader(): void {
    const { members, replicas } = this.plan.target;
    if (members < this.deployed.members || replicas < this.deployed.replicas) {
      throw refusal(
        'The cluster has no leader, so it cannot remove members. Check DNS and the network, and bring its pods back. If their data is lost, see "Quorum loss" in docs/operations/recovery-kubernetes.md.',
      );
    }
    this.world.log('The cluster has no leader, so this change cannot cost its quorum.');
  }

  /** Kubernetes restarts pods from the highest ordinal down. It waits for the higher ones to be ready, but ignores the lower ones. */
  private checkRestart(voters: readonly MemberState[]): void {
    const ordinal = ({ id }: MemberState): number => ordinalOf(id, this.plan);
    const firstHealthy = Math.max(...voters.filter(isHealthy).map(ordinal));
    const down = voters.filter((voter) => !isHealthy(voter) && ordinal(voter) < firstHealthy);
    if (down.length > 0 && voters.length - down.length - 1 <= voters.length / 2) {
      throw refusal(
        `Restarting ${this.plan.name}-${firstHealthy} would cost the quorum, because the leader has no contact with ${idsOf(down)}. Repair that first, or see "Crashing pods" in docs/operations/recovery-kubernetes.md.`,
      );
    }
  }

  /** Moves clients off the surplus members, then has the leader remove them while they still vote. */
  private async shrink(cluster: ClusterState): Promise<void> {
    const { members } = this.plan.target;
    const down = cluster.members.filter((member) => member.voter && !this.isSurplus(member) && !isHealthy(member));
    if (down.length > 0) {
      throw refusal(
        `The leader has no contact with ${idsOf(down)}, which would remain. Repair that before scaling down.`,
      );
    }
    const drained = await this.until('Not every member could be told to drain.', async (current) =>
      (await this.announce(current, { members, drainOnly: true })).every((result) => result === 'accepted'),
    );
    if (drained.members.some((member) => this.isSurplus(member) && isHealthy(member))) {
      this.world.log('Draining the surplus members.');
      await this.world.sleep(this.plan.settleMs);
    }
    await this.until('The leader has not removed the surplus members.', async (current) => {
      await this.announce(current, { members, drainOnly: false });
      const isCommitted = current.configurationIndex <= current.commitIndex;
      return isCommitted && !current.members.some((member) => this.isSurplus(member));
    });
  }

  private announce({ members }: ClusterState, size: Size): Promise<string[]> {
    const reachable = members.filter((member) => isHealthy(member) && ordinalOf(member.id, this.plan) >= 0);
    return Promise.all(reachable.map(({ id }) => this.world.pods.announce(id, size)));
  }

  private async until(failure: string, holds: (cluster: ClusterState) => Promise<boolean>): Promise<ClusterState> {
    const { pods, now, sleep } = this.world;
    const endMs = now() + patienceMs;
    while (now() < endMs) {
      const seen = await pods.observe();
      if (seen.kind === 'up' && (await holds(seen.cluster))) {
        return seen.cluster;
      }
      await sleep(pollMs);
    }
    throw refusal(`${failure} Check \`raftctl status\`. The cluster returns to its former size within five minutes.`);
  }

  private isSurplus({ id }: MemberState): boolean {
    return ordinalOf(id, this.plan) >= this.plan.target.members;
  }
}

function summaryOf(seen: Observation): string {
  return seen.kind === 'up' ? idsOf(seen.cluster.members.filter(isHealthy)) : seen.kind;
}

function whyUnsettled(seen: Observation): string {
  return seen.kind === 'unknown'
    ? `The nodes cannot be checked: ${seen.reason.trim()}\nCheck network policies and the token. TLS is turned on and off by way of tls.mode=accept.`
    : 'Members keep stopping and starting. Wait for the current rollout, or see "Crashing pods" in docs/operations/recovery-kubernetes.md.';
}

function isHealthy({ healthy }: MemberState): boolean {
  return healthy === true;
}

function idsOf(members: readonly MemberState[]): string {
  return members.map(({ id }) => id).join(', ');
}

function refusal(reason: string): CommandFailure {
  return new CommandFailure(
    `${reason}\nThe release was not changed. To accept the risk, add --no-hooks or set guard.enabled=false.`,
    exitCodes.refused,
  );
}
