import { requireHighestLevel } from '../checks/convergence-check.js';
import { dataPrefix } from '../checks/watch-check.js';
import { fileLagMsMax, nodeCounts } from '../cluster/deployment.js';
import type { MaintenanceKind } from '../faults/kinds.js';
import type { Dice } from '../kernel/dice.js';
import { keyCount } from '../program/writing.js';
import type { World } from '../world.js';
import { Agenda } from './agenda.js';
import { loseTail, wipeFirstNode } from './lost-data.js';
import { loseQuorum, publishStaleTicket } from './quorum-loss.js';
import { reconcile, removeMember } from './reconcile.js';

/** A rebuild writes at most so many revisions to overtake the former cluster. */
const overtakingWritesMax = 300;

/** What the operator does to nodes. Each action begins and ends with all wanted nodes as voters, whatever faults they have. */
export class Maintenance {
  readonly agenda: Agenda;

  constructor(private readonly world: World) {
    this.agenda = new Agenda(world);
  }

  begin(kind: MaintenanceKind, dice: Dice): void {
    const { world } = this;
    const actions: Record<MaintenanceKind, () => Promise<unknown>> = {
      scale: () => this.scale(dice),
      replaceNode: () => this.destroyNode(dice),
      removeNode: () => this.removeNode(dice),
      transferLeader: () => world.operator.attempt((client) => client.request('POST', '/cluster/leader', { body: {} })),
      loseQuorum: () => this.alone(() => loseQuorum(world, dice)),
      staleTicket: () => publishStaleTicket(world, dice),
      loseTail: () => loseTail(world, dice),
      wipeFirstNode: () => wipeFirstNode(world, dice),
    };
    void this.agenda.add(kind, async () => {
      await reconcile(world);
      await actions[kind]();
      await reconcile(world);
      world.report.count(kind);
    });
  }

  /** Starts the empty nodes, and lets programs in once they have their tokens. @param writeCount - Revisions to write before that. */
  async bootstrap(writeCount = 0): Promise<void> {
    const { deployment, ledger, operator, administrator } = this.world;
    const isReady = (): boolean => ledger.expected === null && this.world.epoch.store.peek().auth.tokens.hasRoot;
    ledger.expected = 'bootstrap';
    await operator.until(isReady, () => {
      for (const machine of deployment.wanted) {
        machine.start();
      }
    });
    requireHighestLevel(this.world, 'the new cluster', this.world.epoch.store.level);
    await administrator.provision();
    for (let count = 0; count < writeCount; count += 1) {
      await operator.insist((client) => client.put(`${dataPrefix}${count % (2 * keyCount)}`, count));
    }
    deployment.isReachable = true;
  }

  /** Replaces the cluster by an empty one at the same addresses. Its revisions can overtake those that clients remember. */
  rebuild(dice: Dice): void {
    const { world } = this;
    const rebuild = (): Promise<void> => {
      const revision = world.epoch.store.revision();
      world.deployment.isReachable = false;
      for (const machine of world.deployment.machines) {
        machine.wipe();
      }
      // A connection that is being opened has passed the firewall already.
      for (const { transport } of world.programs) {
        transport.disturb('cut');
      }
      world.onRebuild();
      return this.bootstrap(dice.chance(0.7) && revision < overtakingWritesMax ? revision + 1 : 0);
    };
    void this.agenda.add('rebuild', () => this.alone(rebuild));
  }

  /** The administrator would wait for tokens and keys that the next epoch lacks. */
  private alone(action: () => Promise<void>): Promise<void> {
    return this.world.administrator.agenda.add('a new epoch', action);
  }

  private async scale(dice: Dice): Promise<void> {
    const { deployment, clock, report } = this.world;
    const counts = [nodeCounts.min, nodeCounts.min + 1, nodeCounts.max];
    deployment.resize(dice.pick(counts.filter((count) => count !== deployment.wanted.length)));
    report.headline(`${deployment.wanted.length} nodes are wanted`);
    await clock.sleep(deployment.style === 'chart' ? fileLagMsMax : 0);
  }

  /** In half of the cases, its service starts the empty node before the operator has replaced it. */
  private async destroyNode(dice: Dice): Promise<void> {
    const { deployment, clock } = this.world;
    const machine = dice.pick(deployment.wanted);
    machine.wipe();
    if (dice.chance(0.5)) {
      machine.start();
    }
    await clock.sleep(dice.scale(10, 30_000));
  }

  /** The node runs on for a while, and then joins again. */
  private async removeNode(dice: Dice): Promise<void> {
    const { deployment, clock } = this.world;
    await removeMember(this.world, dice.pick(deployment.wanted));
    await clock.sleep(dice.scale(10, 30_000));
  }
}
