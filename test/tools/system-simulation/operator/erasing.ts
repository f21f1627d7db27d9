import { requireErase } from '../checks/erasure-check.js';
import { dataPrefix } from '../checks/watch-check.js';
import { injectAt } from '../faults/node-faults.js';
import type { Dice } from '../kernel/dice.js';
import { secretKeys } from '../program/vault.js';
import type { World } from '../world.js';

/** Enough for two puts and an erase, and too short for a watch to reconnect. */
const freezeMs = 400;

/** Erases a key that programs use, or two: the second erase meets the snapshots that the first has begun. */
export async function eraseKeys(world: World, dice: Dice): Promise<void> {
  const { epoch, operator, workload } = world;
  const keys = workload === 'erasures' ? secretKeys : [`${dataPrefix}unused`, ...epoch.itemsAt(dataPrefix).keys()];
  for (let count = dice.pick([1, 1, 2]); count > 0; count -= 1) {
    const key = dice.pick(keys);
    if (workload === 'erasures' && epoch.itemsAt(key).has(key) && dice.chance(0.5)) {
      await replaceUnnoticed(world, dice, key);
    }
    const response = await operator.attempt((client) => client.erase(key));
    if (response !== undefined) {
      requireErase(world, key, response);
    }
  }
}

/** A frozen follower applies these puts together with the erase, before its watches have read them. Random faults seldom arrange that. */
async function replaceUnnoticed(world: World, dice: Dice, key: string): Promise<void> {
  const { leader, wanted } = world.deployment;
  const machine = dice.pick(wanted.filter((each) => each !== leader));
  void injectAt('freezeNode', { world, dice, machine, ms: freezeMs, companions: wanted });
  for (let count = dice.range(1, 2); count > 0; count -= 1) {
    await world.operator.attempt((client) => client.put(key, count), leader);
  }
}
