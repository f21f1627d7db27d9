import { levelMax } from '../../../../src/state-machine/index.js';
import { unsettledMachines } from '../operator/reconcile.js';
import type { World } from '../world.js';

/** For each action that is open when the last fault ends. */
const actionMsMax = 180_000;

/** Waits for all actions of the operator. Call it when the faults have ended. @returns False if one is stuck. */
export async function awaitOperator(world: World): Promise<boolean> {
  const { clock, report, ledger, maintenance, administrator } = world;
  const open = (): string[] => [...maintenance.agenda.open, ...administrator.agenda.open];
  for (const untilMs = clock.nowMs + actionMsMax * open().length; open().length > 0 && clock.nowMs < untilMs;) {
    await clock.sleep(100);
  }
  if (open().length > 0) {
    const machines = ledger.epochs.length === 0 ? [] : unsettledMachines(world).map(({ id }) => id);
    report.violate(
      'convergence',
      `the operator cannot finish [${open().join()}]; unsettled nodes: [${machines.join()}]`,
    );
  }
  return open().length === 0;
}

/** Requires that every member is ready, has caught up, and has the highest level. The ledger has compared its state on the way. */
export async function requireReadyNodes(world: World): Promise<void> {
  const { deployment, operator, report, epoch, clock } = world;
  const index = epoch.commits.length;
  await clock.sleep(1000);
  for (const machine of deployment.wanted) {
    const isReady = await operator.attempt((client) => client.ready().then(() => true), machine);
    const { appliedIndex, level } = machine.status() ?? { appliedIndex: 0, level: 0 };
    requireHighestLevel(world, machine.id, level);
    if (isReady !== true || appliedIndex < index) {
      report.violate(
        'convergence',
        `${machine.id} is ${isReady ? 'ready' : 'not ready'} at entry ${appliedIndex} of ${index}`,
      );
    }
  }
}

export function requireHighestLevel({ report }: World, who: string, level: number): void {
  if (level !== levelMax) {
    report.violate('level', `${who} is at level ${level} instead of ${levelMax}`);
  }
}
