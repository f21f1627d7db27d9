import type { Machine } from '../cluster/machine.js';
import type { Dice } from '../kernel/dice.js';
import type { World } from '../world.js';
import { nodeFaultKinds } from './kinds.js';
import type { FaultKind } from './kinds.js';
import { injectAt } from './node-faults.js';

/** These hit all nodes or single connections, or make a leader refuse writes until it has handed over. */
const otherKinds: readonly FaultKind[] = ['crashAll', 'lateBytes', 'fillDisk'];

/** Faults begin for so long. */
const faultsMs = 60_000;

/** Well above every bound, so that the end of a fault does not hide a lack of progress. */
const faultMsMax = 36_000;

/** All nodes are healthy for at least this long between two faults: the bounds are those of one failure. */
const pauseMs = 5000;

/** A machine that restarts within this time can be back before a lock waiter's next probe. */
const quickRestartMs = 6000;

/** The longest time for which a request stays on a silent connection. */
const lockAttemptMs = 26_000;

const catchUpMsMax = 180_000;

/** Injects faults into one minority after another. Resolves when the last one has recovered. */
export async function injectMinorityFaults(world: World, dice: Dice, only: readonly FaultKind[]): Promise<void> {
  const { clock, progress } = world;
  const kinds = nodeFaultKinds.filter((kind) => !otherKinds.includes(kind) && only.includes(kind));
  for (const untilMs = clock.nowMs + faultsMs; kinds.length > 0 && clock.nowMs < untilMs;) {
    await clock.sleep(dice.range(pauseMs, 2 * pauseMs));
    const ms = dice.chance(0.25) ? dice.scale(500, faultMsMax) : dice.range(faultMsMax / 2, faultMsMax);
    const minority = drawMinority(world, dice.fork());
    const kind = dice.pick(kinds);
    progress.faultSinceMs = clock.nowMs;
    for (const way of hiddenFrom(kind, ms)) {
      progress.hiddenUntilMs[way] = clock.nowMs + ms + lockAttemptMs;
    }
    await Promise.all(
      minority.map((machine) => injectAt(kind, { world, dice: dice.fork(), machine, ms, companions: minority })),
    );
    progress.faultSinceMs = Infinity;
    await awaitCatchUp(world);
    await clock.sleep(progress.hiddenUntilMs.balanced - clock.nowMs);
  }
}

/** The leader or a node to which a program is connected, and sometimes a second one of five. */
function drawMinority({ deployment: { wanted, leader }, programs, report }: World, dice: Dice): Machine[] {
  const hosts = programs.flatMap(({ transport }) => transport.endpoints.map(({ direction }) => direction[1]));
  const host = dice.pick([leader?.host, dice.pick(hosts)]);
  const first = wanted.find((machine) => machine.host === host) ?? dice.pick(wanted);
  report.count(first === leader ? 'minorityWithLeader' : 'minorityWithClients');
  return wanted.length >= 5 && dice.chance(0.5) ? [first, dice.pick(wanted.filter((each) => each !== first))] : [first];
}

/** The clients whose probes can miss this fault: see docs/reference/guarantees.md. */
function hiddenFrom(kind: FaultKind, ms: number): ('direct' | 'balanced')[] {
  if ((kind === 'crashNode' || kind === 'crashAfterWrite') && ms < quickRestartMs) {
    return ['direct', 'balanced'];
  }
  return kind === 'partitionClients' ? ['balanced'] : [];
}

/** A node is healthy again when it has stored and applied an entry from after its fault. */
async function awaitCatchUp({ clock, deployment, epoch, report }: World): Promise<void> {
  const index = epoch.commits.length + 1;
  const isBehind = (machine: Machine): boolean =>
    Math.min(machine.status()?.appliedIndex ?? 0, machine.disk.position.lastIndex) < index;
  for (const untilMs = clock.nowMs + catchUpMsMax; deployment.wanted.some(isBehind);) {
    if (clock.nowMs > untilMs) {
      report.violate('convergence', 'a node does not catch up after its fault');
      return;
    }
    await clock.sleep(100);
  }
}
