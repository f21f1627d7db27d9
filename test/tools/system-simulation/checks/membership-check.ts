import { unknownInstance } from '../../../../src/raft/index.js';
import type { Entry, Member } from '../../../../src/raft/index.js';
import { nodeCounts } from '../cluster/deployment.js';
import type { Machine } from '../cluster/machine.js';
import { driftMax } from '../kernel/simulated-process.js';
import type { World } from '../world.js';

/** Requires that a member leaves only at somebody's request, and keeps its data until then. */
export class MembershipCheck {
  /** When the last fault of any node ends. */
  disturbedUntilMs = -Infinity;
  /** The instances that the operator has tried to remove or replace. */
  private readonly dismissed = new Set<string | undefined>([unknownInstance]);
  /** The id of the member that the operator is removing or replacing. */
  private targetId: string | null = null;

  constructor(private readonly world: World) {}

  /** A call may remove the instances that have this id while it runs, but no later one. */
  async track(id: string, call: () => Promise<unknown>): Promise<void> {
    this.targetId = id;
    await call();
    this.targetId = null;
    this.dismissed.add(this.world.epoch.members.find((member) => member.id === id)?.instanceId);
  }

  /** The current epoch has committed a change of its members. */
  onChange(before: readonly Member[], entry: Entry): void {
    const { epoch, deployment, report } = this.world;
    const { members } = epoch;
    report.headline(
      `members: ${members.map(({ id, instanceId, role }) => `${id}/${instanceId.slice(-4)} ${role}`).join(', ')}`,
    );
    const isAsked = ({ id, instanceId }: Member): boolean =>
      id === this.targetId || this.dismissed.has(instanceId) || !deployment.wanted.some((each) => each.id === id);
    const gone = before.filter(({ instanceId }) => !members.some((member) => member.instanceId === instanceId));
    for (const member of this.world.isRecovering ? [] : gone.filter((each) => !isAsked(each))) {
      if (this.mayBeSilent(member) && this.mayBeDead(member, entry)) {
        report.count('deadMemberRemoved');
      } else {
        report.violate('membership', `${member.id} has left the cluster, although nobody asked for that`);
      }
    }
  }

  onDataSetAside({ id, disk }: Machine): void {
    const { epoch, report } = this.world;
    report.headline(`${id} sets its data aside`);
    report.count('dataSetAside');
    if (
      epoch.clusterId === disk.identity?.clusterId &&
      epoch.members.some(({ instanceId }) => instanceId === disk.instanceId)
    ) {
      report.violate('membership', `${id} has discarded its data, although it is a member`);
    }
  }

  /** Whether its node is gone, or a fault can have kept it from the leader. */
  private mayBeSilent({ instanceId }: Member): boolean {
    const { clock, deployment } = this.world;
    const { removeDeadAfterMs = 0 } = deployment.options;
    const uptimeMs = deployment.machines.find(({ disk }) => disk.instanceId === instanceId)?.process?.uptimeMs() ?? 0;
    return Math.min(uptimeMs, clock.nowMs - this.disturbedUntilMs) < removeDeadAfterMs;
  }

  /** Whether one leader can have missed it for as long as the setting says, and enough voters remain. */
  private mayBeDead({ role }: Member, { term }: Entry): boolean {
    const { clock, epoch, deployment } = this.world;
    const { removeDeadAfterMs = 0 } = deployment.options;
    // A slow disk delays the first commit of a term, so the term can have begun right after the commit before.
    const firstMs = epoch.commits.find(({ entry }) => entry.term === term)?.atMs ?? 0;
    const ledMs = (clock.nowMs - (epoch.commits.findLast(({ atMs }) => atMs < firstMs)?.atMs ?? 0)) * (1 + driftMax);
    const voterCount = epoch.members.filter((member) => member.role === 'voter').length;
    return removeDeadAfterMs > 0 && ledMs >= removeDeadAfterMs && (role === 'learner' || voterCount >= nodeCounts.min);
  }
}
