import { unknownInstance } from '../../../../src/raft/index.js';
import type { Member } from '../../../../src/raft/index.js';
import type { Machine } from '../cluster/machine.js';
import type { World } from '../world.js';

/** Follows docs/operations/ until exactly the wanted nodes are voters. It acts on a node's exclusion only once that node reports it. */
export async function reconcile(world: World): Promise<void> {
  const { deployment, operator } = world;
  await operator.until(
    () => unsettledMachines(world).length === 0,
    async () => {
      for (const machine of unsettledMachines(world)) {
        await (deployment.wanted.includes(machine) ? admit(world, machine) : retire(world, machine));
      }
    },
  );
}

export function unsettledMachines(world: World): Machine[] {
  const { machines, wanted } = world.deployment;
  return machines.filter((machine) => {
    const member = memberOf(world, machine);
    return wanted.includes(machine)
      ? member?.role !== 'voter' || member.instanceId !== machine.disk.instanceId || !machine.isEnabled
      : member !== undefined || machine.isEnabled;
  });
}

export function removeMember({ operator, membership }: World, { id }: Machine): Promise<void> {
  return membership.track(id, () => operator.attempt((client) => client.request('DELETE', `/cluster/members/${id}`)));
}

async function admit(world: World, machine: Machine): Promise<void> {
  const instanceId = memberOf(world, machine)?.instanceId ?? unknownInstance;
  const exclusion = world.deployment.style === 'machines' ? machine.status()?.exclusion : null;
  if (instanceId !== unknownInstance && instanceId !== machine.disk.instanceId) {
    await replace(world, machine);
    return;
  }
  if (exclusion === 'leftBehind') {
    machine.wipe();
  } else if (exclusion === 'removed') {
    machine.stop();
  }
  machine.start();
}

async function replace({ dice, operator, membership }: World, machine: Machine): Promise<void> {
  const { id, httpAddr, raftAddr } = machine;
  if (machine.isEnabled) {
    // It exits when the cluster refuses it, unless it has the flag.
    return;
  }
  await membership.track(id, async () => {
    if (dice.chance(0.5)) {
      machine.start({ replace: true, bootstrapExpect: 0 });
    } else {
      const body = { id, httpAddr, raftAddr, replace: true };
      await operator.attempt((client) => client.request('POST', '/join', { body }));
    }
  });
}

async function retire(world: World, machine: Machine): Promise<void> {
  if (memberOf(world, machine) === undefined) {
    machine.stop();
  } else if (world.deployment.style === 'machines') {
    await removeMember(world, machine);
  }
}

function memberOf({ epoch }: World, machine: Machine): Member | undefined {
  return epoch.members.find(({ id }) => id === machine.id);
}
