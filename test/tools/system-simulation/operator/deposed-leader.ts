import type { Machine } from '../cluster/machine.js';
import type { World } from '../world.js';

const key = 'probe';

const timeoutMs = 200;

/**
 * Writes at a new leader, and reads at each former one for as long as that believes it leads. This lasts less than a second, so
 * programs seldom meet it. Call it after each commit.
 */
export function probeDeposedLeaders(world: World): void {
  const { clock, deployment, epoch } = world;
  const [before, latest] = epoch.commits.slice(-2).map(({ entry }) => entry.term);
  if (latest !== undefined && latest !== before) {
    for (const machine of deployment.machines) {
      clock.after(0, () => void probe(world, machine, latest));
    }
  }
}

async function probe(world: World, machine: Machine, term: number): Promise<void> {
  const { clock, deployment, dice, operator, reads, report } = world;
  while (leadsBefore(machine, term)) {
    await operator.attempt((client) => client.put(key, clock.nowMs, { timeoutMs }), deployment.leader);
    if (leadsBefore(machine, term)) {
      report.count('readAtDeposedLeader');
    }
    // Both together would travel in one batch, which names its level.
    const linearizable = dice.pick([undefined, 'consistent'] as const);
    for (const level of [linearizable, 'default', 'stale'] as const) {
      const read = { who: 'the operator', key, level };
      void operator.attempt((client) => reads.track(read, () => client.get(key, { level, timeoutMs })), machine);
    }
    await clock.sleep(timeoutMs);
  }
}

function leadsBefore(machine: Machine, term: number): boolean {
  const status = machine.status();
  return status?.role === 'leader' && status.term < term;
}
