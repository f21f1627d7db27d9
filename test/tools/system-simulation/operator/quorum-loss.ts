import type { RecoveryView } from '../../../../src/cluster/recovery/recovery.dto.js';
import { parseTicket } from '../../../../src/cluster/recovery/recovery-ticket.js';
import { isFull } from '../../../../src/consensus/ports/outage.js';
import { shuffled } from '../../../support/draw.js';
import { fileLagMsMax } from '../cluster/deployment.js';
import { storedIndexOf } from '../cluster/ledger.js';
import type { Machine } from '../cluster/machine.js';
import type { Dice } from '../kernel/dice.js';
import type { World } from '../world.js';
import { reconcile } from './reconcile.js';

const ticketFile = 'members.recovery';

/** Until every node has seen that a ticket is gone, and has finished asking the other members about it. */
const removalMs = fileLagMsMax + 10_000;

/** Destroys a majority, and recovers as docs/operations/ says. */
export async function loseQuorum(world: World, dice: Dice): Promise<void> {
  const { deployment, kernel, ledger, operator, epoch } = world;
  const { survivors, lost } = divide(world, dice);
  // A survivor that lags loses writes and even a restore, or must not be chosen.
  // The longest isolation outlasts the start of the wiped nodes, which must not bootstrap without the survivor.
  void kernel.network.isolate(dice.pick(survivors).host, dice.pick([0, 6000, 20_000]));
  if (dice.chance(0.2)) {
    await world.administrator.restoreNow();
  }
  await kernel.clock.sleep(3000);
  await reconcile(world);
  // One node was only believed to be lost, and returns with its data after the recovery.
  const returning = dice.pick([undefined, lost[0]]);
  returning?.stop();
  for (const machine of deployment.machines.filter((each) => each !== returning && !survivors.includes(each))) {
    machine.wipe();
    if (deployment.style === 'chart' && lost.includes(machine)) {
      machine.start();
    }
  }
  ledger.expected = 'recovery';
  // The survivors are a majority if the leader was just removing a dead member.
  const hasQuorum = (): boolean =>
    2 * epoch.members.filter(({ id }) => survivors.some((each) => each.id === id)).length > epoch.members.length;
  await operator.until(
    () => ledger.expected === null || hasQuorum(),
    () => tryRecovery(world, survivors, dice),
  );
  ledger.expected = null;
  await world.administrator.provision();
}

/** Publishes a ticket only after the quorum has returned, and takes the majority down again. The ticket must not apply. */
export async function publishStaleTicket(world: World, dice: Dice): Promise<void> {
  const { deployment, clock, operator } = world;
  const { survivors, lost } = divide(world, dice);
  const interrupt = (): Promise<unknown> =>
    Promise.all(lost.map((machine) => machine.interrupt('kill', fileLagMsMax + 5000)));
  const [view] = await Promise.all([clock.sleep(4000).then(() => askForAdvice(world, survivors, dice)), interrupt()]);
  const chosen = deployment.machines.find(({ id }) => id === view?.choose);
  if (view !== null && chosen !== undefined && deployment.style === 'chart') {
    const { lastTerm } = view.members.find(({ id }) => id === chosen.id) ?? view;
    await operator.until(
      () => chosen.disk.position.lastTerm !== lastTerm,
      () => reconcile(world),
    );
    publishTicket(world, view);
    world.report.count('staleTicketPublished');
    await interrupt();
  }
}

function divide({ deployment: { wanted } }: World, dice: Dice): { survivors: Machine[]; lost: Machine[] } {
  const machines = shuffled(dice, wanted);
  const count = Math.floor(wanted.length / 2);
  return { survivors: machines.slice(0, count), lost: machines.slice(count) };
}

/** One attempt of the operator, which does nothing until a survivor advises a recovery. */
export async function tryRecovery(world: World, survivors: readonly Machine[], dice: Dice): Promise<void> {
  const { deployment, ledger, epoch } = world;
  for (const machine of survivors) {
    machine.start();
  }
  const storedIndexes = new Map(survivors.map((machine) => [machine.id, storedIndexOf(machine, epoch)]));
  const view = await askForAdvice(world, survivors, dice);
  const chosen = survivors.find(({ id }) => id === view?.choose);
  if (view === null || chosen === undefined || survivors.some((machine) => ledger.epochOf(machine) !== epoch)) {
    return;
  }
  ledger.survivingIndex = Math.max(...view.members.map(({ id }) => storedIndexes.get(id) ?? 0));
  if (deployment.style === 'chart') {
    await replaceTicket(world, view);
    return;
  }
  for (const machine of survivors) {
    machine.stop();
  }
  world.report.headline(`operator: raftd recover at ${chosen.id}`);
  await chosen.recoverData().catch((error: unknown) => {
    if (!isFull(error)) {
      throw error;
    }
  });
}

/** @returns Null unless the node has reached all survivors that it knows. */
async function askForAdvice(world: World, survivors: readonly Machine[], dice: Dice): Promise<RecoveryView | null> {
  const view = await world.operator.attempt(
    (client) => client.request<RecoveryView>('GET', '/cluster/recovery'),
    dice.pick(survivors),
  );
  const isMissing = ({ id, state }: RecoveryView['members'][number]): boolean =>
    state !== 'present' && survivors.some((machine) => machine.id === id);
  world.report.trace(`the operator is advised: ${view?.advice ?? 'nothing'}`);
  return view === undefined || view.members.some(isMissing) ? null : view;
}

/** A ticket for another survivor is first removed, because both survivors could otherwise apply theirs. */
async function replaceTicket(world: World, view: RecoveryView): Promise<void> {
  const { deployment, clock } = world;
  const former = parseTicket(deployment.published.get(ticketFile) ?? '');
  if (former === null || former.survivorId === view.choose) {
    publishTicket(world, view);
    return;
  }
  deployment.publish(ticketFile, '');
  await clock.sleep(removalMs);
}

function publishTicket({ deployment }: World, { advice }: RecoveryView): void {
  deployment.publish(ticketFile, /recovery=(\S+)/.exec(advice)?.[1] ?? '');
}
