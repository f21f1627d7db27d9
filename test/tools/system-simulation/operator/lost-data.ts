import { at } from '../../../../src/shared/lib/assert.js';
import { shuffled } from '../../../support/draw.js';
import type { Dice } from '../kernel/dice.js';
import type { World } from '../world.js';

/** Long enough for an election and some writes. */
const lagMs = 4000;

/**
 * Lets a minority lag, crashes all others, and takes the latest writes from one of those. It returns first, so that its vote would elect
 * a leader without them.
 */
export async function loseTail(world: World, dice: Dice): Promise<void> {
  const { clock, deployment, kernel, membership, operator, report } = world;
  const machines = shuffled(dice, deployment.wanted);
  const crashing = machines.splice(0, Math.floor(machines.length / 2) + 1);
  const damaged = at(crashing, 0);
  membership.disturbedUntilMs = Math.max(membership.disturbedUntilMs, clock.nowMs + 2 * lagMs);
  await Promise.all([clock.sleep(lagMs), ...machines.map(({ host }) => kernel.network.isolate(host, lagMs))]);
  const outages = crashing.map((machine) => machine.interrupt('powerLoss', machine === damaged ? 1 : lagMs));
  const { disk } = damaged;
  damaged.formerDisks.push(disk.loseTail());
  report.headline(`${damaged.id} loses the end of its log`);
  await Promise.all(outages);
  await operator.until(
    () => disk.tail !== 'lost' || disk !== damaged.disk,
    () => {
      damaged.start();
    },
  );
  if (disk.tail === 'refused') {
    report.count('lostTailRefused');
    damaged.wipe();
  }
}

/** A node without `--join` loses its disk, and starts while nobody can call it. It must exit once a member does. */
export async function wipeFirstNode(world: World, dice: Dice): Promise<void> {
  const { deployment, kernel, operator, report } = world;
  const machine = at(deployment.wanted, 0);
  const { instanceId } = machine.disk;
  machine.wipe();
  machine.startsAlone = true;
  machine.start();
  await kernel.network.isolate(machine.host, dice.scale(1000, 20_000));
  await operator.until(
    () => !machine.isEnabled || !world.epoch.members.some((member) => member.instanceId === instanceId),
  );
  if (machine.disk.rival !== null) {
    report.count('secondClusterStopped');
  }
  machine.wipe();
}
