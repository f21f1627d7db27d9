import { at } from '../../../../src/shared/lib/assert.js';
import { fileLagMsMax } from '../cluster/deployment.js';
import type { Machine } from '../cluster/machine.js';
import { tryRecovery } from '../operator/quorum-loss.js';
import { reconcile, removeMember } from '../operator/reconcile.js';
import type { Procedure } from '../run.js';
import type { World } from '../world.js';

/** A procedure that has just begun. */
export interface Begun {
  readonly machine: Machine;
  /** What must have happened besides that the node serves again. */
  readonly hasHappened?: () => boolean;
}

/** Shorter than the pause before a stopped node starts again, which would exit on a full disk. */
export const outageMs = 300;

/** Each leads the smallest possible cluster to the beginning of its procedure. */
export const beginnings: Readonly<Record<Procedure, (world: World) => Promise<Begun>>> = {
  bootstrapAlone: (world) => {
    world.deployment.options = { join: undefined, bootstrapExpect: 0 };
    return beginBootstrap(world, 1);
  },
  bootstrap: (world) => beginBootstrap(world, 3),
  join: async (world) => {
    await startCluster(world, 1);
    world.deployment.resize(2);
    await world.clock.sleep(fileLagMsMax + 1000);
    const machine = at(world.deployment.wanted, 1);
    machine.start();
    return { machine };
  },
  resume: async (world) => {
    const machine = await startCluster(world, 2);
    await machine.interrupt('kill', 0);
    return { machine };
  },
  rejoin: async (world) => {
    const machine = await startCluster(world, 2);
    await removeMember(world, machine);
    return { machine, hasHappened: () => machine.formerDisks.length > 0 };
  },
  recovery: async (world) => {
    const { deployment, ledger, clock, dice } = world;
    const machine = await startCluster(world, 2);
    at(deployment.wanted, 0).wipe();
    await clock.sleep(5000);
    ledger.expected = 'recovery';
    await tryRecovery(world, [machine], dice);
    return { machine, hasHappened: () => ledger.expected === null };
  },
  storageOutage: async (world) => {
    const machine = await startCluster(world, 1);
    machine.disk.freeBytes = 0;
    world.clock.after(outageMs, () => (machine.disk.freeBytes = Infinity));
    void world.operator.attempt((client) => client.delete('absent'), machine);
    return { machine, hasHappened: () => machine.disk.identity?.bootNumber !== 1 };
  },
};

async function beginBootstrap({ deployment, ledger, clock }: World, size: number): Promise<Begun> {
  deployment.resize(size);
  // The members file is written in an event of its own.
  await clock.sleep(0);
  ledger.expected = 'bootstrap';
  for (const machine of deployment.wanted) {
    machine.start();
  }
  return { machine: at(deployment.wanted, 0) };
}

/** @returns The last of its machines. */
async function startCluster(world: World, size: number): Promise<Machine> {
  world.deployment.resize(size);
  await world.maintenance.bootstrap();
  await reconcile(world);
  return at(world.deployment.wanted, size - 1);
}
