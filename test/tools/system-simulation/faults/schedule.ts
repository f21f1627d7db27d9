import type { Dice } from '../kernel/dice.js';
import type { Workload } from '../run.js';
import type { World } from '../world.js';
import { faultKinds, maintenanceKinds, nodeFaultKinds, programFaultKinds } from './kinds.js';
import type { FaultKind } from './kinds.js';
import { injectMinorityFaults } from './minority-faults.js';
import { injectNodeFault } from './node-faults.js';
import { ProgramFaults } from './program-faults.js';

/** Faults begin for so long. */
const faultsMs = 60_000;

/** A cluster without faults is ready after about this time. */
const bootstrapMs = 3000;

/** No run of these workloads leaves these out. */
const requiredKinds: Partial<Record<Workload, readonly FaultKind[]>> = {
  services: ['lateToken', 'slowResponses', 'editInstance', 'loseStore'],
  jobs: ['deployment', 'stop'],
  semaphore: ['deployment', 'stop'],
  erasures: ['erase'],
};

/** Selects the kinds of faults for a run, and the times at which they begin. */
export class Schedule {
  private readonly kinds: readonly FaultKind[];
  private readonly episodes: Promise<unknown>[] = [];

  /** @param dice - Not shared with the network and the programs, so that a seed keeps its faults when the product changes. */
  constructor(
    private readonly world: World,
    private readonly dice: Dice,
    private readonly only: readonly FaultKind[] | undefined,
  ) {
    // Runs that leave out some kinds reach states which the others would cut short.
    const drawn = (dice.chance(0.15) ? programFaultKinds : faultKinds).filter(() => dice.chance(0.5));
    this.kinds = only ?? ['outage', ...(requiredKinds[world.workload] ?? []), ...drawn];
  }

  /** In some runs, faults hit the nodes while they bootstrap. Resolves when they have ended. */
  async disturbBootstrap(): Promise<void> {
    if (this.world.workload !== 'failover' && this.dice.chance(0.25)) {
      await this.repeat(nodeFaultKinds, { ms: bootstrapMs, pauseMsMax: 2000 }, injectNodeFault.bind(null, this.world));
      await Promise.all(this.episodes);
    }
  }

  /** Starts the programs and injects faults. Resolves when all faults of nodes and programs have ended; the operator may still be busy. */
  async run(): Promise<void> {
    const { world, dice } = this;
    const programFaults = new ProgramFaults(world, (episode) => this.episodes.push(episode));
    if (world.workload === 'failover') {
      await injectMinorityFaults(world, dice, this.only ?? nodeFaultKinds);
      return;
    }
    const pace = (...pausesMs: number[]): Pace => ({ ms: faultsMs, pauseMsMax: dice.pick(pausesMs) });
    world.clock.after(dice.range(0, faultsMs / 8), () => {
      world.administrator.saveBackup();
    });
    world.noise = dice.pick([0, 0.03, 0.15]);
    await Promise.all([
      this.repeat(programFaultKinds, pace(4000, 10_000), programFaults.inject.bind(programFaults)),
      this.repeat(nodeFaultKinds, pace(10_000, 25_000, 40_000), injectNodeFault.bind(null, world)),
      this.repeat(maintenanceKinds, pace(25_000, 60_000), world.maintenance.begin.bind(world.maintenance)),
      world.workload === 'erasures'
        ? this.repeat(['erase'], pace(3000, 15_000), programFaults.inject.bind(programFaults))
        : undefined,
      world.clock.sleep(faultsMs),
    ]);
    world.noise = 0;
    world.enter('waiting');
    await Promise.all(this.episodes);
  }

  private async repeat<Kind extends FaultKind>(
    group: readonly Kind[],
    { ms, pauseMsMax }: Pace,
    inject: (kind: Kind, dice: Dice) => unknown,
  ): Promise<void> {
    const { clock } = this.world;
    const dice = this.dice.fork();
    const kinds = this.kinds.filter((kind): kind is Kind => group.includes(kind as Kind));
    const untilMs = kinds.length === 0 ? 0 : clock.nowMs + ms;
    for (let atMs = clock.nowMs + dice.range(1, pauseMsMax); atMs < untilMs; atMs += dice.range(1, pauseMsMax)) {
      await clock.sleep(atMs - clock.nowMs);
      this.episodes.push(Promise.resolve(inject(dice.pick(kinds), dice.fork())));
    }
  }
}

interface Pace {
  /** For how long faults begin. */
  readonly ms: number;
  readonly pauseMsMax: number;
}
