import type { Machine } from '../cluster/machine.js';
import type { Dice } from '../kernel/dice.js';
import { bothWays } from '../kernel/network.js';
import type { Direction } from '../kernel/network.js';
import type { World } from '../world.js';
import type { NodeFaultKind } from './kinds.js';

/** How long a fault waits for the moment at which it aims. */
const aimMsMax = 3000;

interface Fault {
  readonly world: World;
  readonly dice: Dice;
  readonly machine: Machine;
  readonly ms: number;
  /** A partition can cut off one of these together with the machine. */
  readonly companions: readonly Machine[];
}

/** Injects a fault into the leader, a node to which a write is on its way, or any node. Resolves when it has ended. */
export async function injectNodeFault(world: World, kind: NodeFaultKind, dice: Dice): Promise<void> {
  const { deployment, durations } = world;
  const aimed = dice.chance(0.35) ? await nextReceiver(world) : dice.pick([deployment.leader, undefined]);
  const machine = aimed ?? dice.pick(deployment.wanted);
  await injectAt(kind, { world, dice, machine, ms: durations.draw(dice), companions: deployment.wanted });
}

/** Resolves when the fault has ended. */
export async function injectAt(kind: NodeFaultKind, fault: Fault): Promise<void> {
  const { world, machine, ms } = fault;
  const { clock, deployment, membership, report } = world;
  report.headline(
    `fault: ${kind} at ${machine.id}${machine === deployment.leader ? ', the leader,' : ''} for ${ms} ms`,
  );
  report.count(kind);
  membership.disturbedUntilMs = Math.max(membership.disturbedUntilMs, clock.nowMs + ms);
  await faults[kind](fault);
}

const faults: Record<NodeFaultKind, (fault: Fault) => Promise<unknown>> = {
  crashNode: crash,
  crashAfterWrite,
  crashAll: (fault) =>
    Promise.all(
      fault.world.deployment.wanted.map((machine) =>
        crash({ ...fault, machine, ms: fault.ms + fault.dice.range(0, 3000) }),
      ),
    ),
  restartNode: ({ machine, ms }) => machine.interrupt('shutDown', ms),
  freezeNode: async ({ machine, dice, ms }) => machine.process?.freeze(dice.pick(['stop', 'suspend'] as const), ms),
  stallNode: stall,
  stepClock,
  hangDisk: ({ world: { clock }, machine: { disk }, ms }) => {
    disk.hungUntilMs = Math.max(disk.hungUntilMs, clock.nowMs + ms);
    return clock.sleep(ms);
  },
  slowDisk: async ({ world, dice, machine: { disk }, ms }) => {
    const addedMs = dice.scale(20, 3000);
    disk.latencyMsMax += addedMs;
    await world.clock.sleep(ms);
    disk.latencyMsMax -= addedMs;
  },
  fillDisk: async ({ world, dice, machine: { disk }, ms }) => {
    // With some room left, the node only has less than its reserve.
    disk.freeBytes = dice.pick([0, 2 ** 23]);
    await world.clock.sleep(ms);
    disk.freeBytes = Infinity;
  },
  isolateNode: ({ world, machine, ms }) => world.kernel.network.isolate(machine.host, ms),
  rejectNode: reject,
  splitNodes: (fault) => partition(fault, bothWays(split(fault))),
  partitionOneWay: (fault) => partition(fault, oneWay(fault, split(fault))),
  partitionClients: (fault) => {
    const { world, dice, machine } = fault;
    const hosts = new Set([world.operator, ...world.programs].map(({ process }) => process.host));
    const directions = [...hosts].map((host): Direction => [host, machine.host]);
    return partition(fault, dice.chance(0.5) ? bothWays(directions) : oneWay(fault, directions));
  },
  lateBytes: delayBytes,
};

function nextReceiver({ clock, traffic, deployment }: World): Promise<Machine | undefined> {
  return new Promise((resolve) => {
    clock.after(aimMsMax, resolve.bind(undefined, undefined));
    traffic.onWrite = (address) => {
      traffic.onWrite = undefined;
      const receiver = deployment.machines.find(({ host }) => host === address);
      clock.after(0, resolve.bind(undefined, receiver));
    };
  });
}

function crash({ machine, dice, ms }: Fault): Promise<void> {
  return machine.interrupt(dice.pick(['kill', 'powerLoss'] as const), ms);
}

/** The write survives, but the node never learns of it. */
async function crashAfterWrite(fault: Fault): Promise<void> {
  const { clock } = fault.world;
  const { disk } = fault.machine;
  await new Promise<void>((resolve) => {
    clock.after(aimMsMax, resolve);
    disk.onEffect = () => clock.after(0, resolve);
  });
  disk.onEffect = undefined;
  await crash(fault);
}

/** Freezes a node again and again, as a throttled CPU or long collections of garbage do. */
async function stall({ world: { clock, report }, dice, machine, ms }: Fault): Promise<void> {
  // A leader keeps leading through stalls that are just below the election timeout.
  const [stallMs, runMs] = [dice.pick([dice.scale(100, 3000), 480]), dice.scale(5, 1000)];
  report.headline(`  stands still for ${stallMs} to ${2 * stallMs} ms, and runs for up to ${runMs} ms`);
  for (const untilMs = clock.nowMs + ms; clock.nowMs < untilMs;) {
    await machine.process?.freeze('stop', dice.range(stallMs, 2 * stallMs));
    await clock.sleep(dice.range(1, runMs));
  }
}

async function stepClock({ world, dice, machine: { process }, ms }: Fault): Promise<void> {
  if (process !== undefined) {
    const stepMs = dice.pick([-1, 1]) * dice.scale(100, 86_400_000);
    process.skewMs += stepMs;
    await world.clock.sleep(ms);
    process.skewMs -= stepMs;
  }
}

/** A firewall resets and refuses the connections between a node and the others, which then replace it as a leader at once. */
async function reject({ world: { clock, deployment, kernel }, machine, ms }: Fault): Promise<void> {
  deployment.rejected.push(machine.host);
  for (const endpoint of [...kernel.network.endpoints].filter(({ direction }) => deployment.isRejected(direction))) {
    endpoint.cut();
  }
  await clock.sleep(ms);
  deployment.rejected.splice(deployment.rejected.indexOf(machine.host), 1);
}

/** From the machine, and sometimes a second one, to all others or to some of them. */
function split({ world, dice, machine, companions }: Fault): Direction[] {
  const { machines } = world.deployment;
  const side = new Set([machine, dice.pick([machine, dice.pick(companions)])]);
  const share = dice.pick([1, 1, 0.5]);
  const others = machines.filter((other) => !side.has(other) && dice.chance(share));
  return [...side].flatMap((from) => others.map((to): Direction => [from.host, to.host]));
}

function oneWay({ dice }: Fault, directions: readonly Direction[]): readonly Direction[] {
  return dice.chance(0.5) ? directions : directions.map(([from, to]) => [to, from]);
}

function partition({ world, ms }: Fault, directions: readonly Direction[]): Promise<void> {
  world.report.headline(`  drops ${directions.map((direction) => direction.join('>')).join(' ')}`);
  return world.kernel.network.partition(directions, ms);
}

/** Holds back the next bytes on most connections of a machine. New connections overtake them. */
async function delayBytes({ world, dice, machine, ms }: Fault): Promise<void> {
  const { clock, network } = world.kernel;
  const end = dice.pick([0, 1]);
  for (const endpoint of [...network.endpoints].filter(({ direction }) => direction[end] === machine.host)) {
    endpoint.outbound.delay(dice.chance(0.8) ? ms : 0);
  }
  await clock.sleep(ms);
}
