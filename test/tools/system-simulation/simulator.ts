import { Faults } from './faults.js';
import { loadClient } from './load-client.js';
import type { ClientModule } from './load-client.js';
import type { Defect } from './defects.js';
import { requireLiveInstances } from './program/registry.js';
import { electionLock } from './program/writing.js';
import { Report } from './report.js';
import type { RunResult } from './report.js';
import { workloadOf } from './workload.js';
import { World } from './world.js';
import { trackAsyncStorages } from './world/async-storages.js';
import { delayMsMax } from './world/connection.js';
import { Dice } from './world/dice.js';
import { replaceGlobals } from './world/replace-globals.js';
import { VirtualClock } from './world/virtual-clock.js';

const faultsMs = 60_000;

/** Programs keep writing for so long after the faults. */
const calmMs = 5000;

/** A delayed response can open a watch that is silent, which the client notices after 40 seconds. */
const quietMs = delayMsMax + 45_000;

/** Longer than the pause between two renewals of the leader. */
const noticeMs = 5000;

/** A program that has not exited after this time hangs. */
const exitMsMax = 90_000;

/** A request takes effect within this time after its arrival. */
const serveMsMax = 5000;

const signalReadIntervalMs = 100;
const idleIntervalMs = 10_000;

export interface RunOptions {
  readonly defect?: Defect | undefined;
  readonly onTrace?: ((line: string) => void) | undefined;
}

/** Runs seeds, one at a time. It replaces this process's timers, clocks and randomness, so it needs a process of its own. */
export class Simulator {
  private readonly clock = new VirtualClock();
  private readonly clients = new Map<Defect | undefined, ClientModule>();
  private readonly disableAsyncStorages = trackAsyncStorages();
  private serverSeed = 0;
  private report: Report | undefined;

  constructor() {
    replaceGlobals(this.clock, () => this.serverSeed);
    process.on('uncaughtException', (error) => {
      if (this.report === undefined) {
        throw error;
      }
      this.report.violate('crash', error.stack ?? error.message);
    });
  }

  async run(seed: number, { defect, onTrace }: RunOptions = {}): Promise<RunResult> {
    const client = await this.load(defect);
    const { clock } = this;
    const dice = new Dice(seed);
    const report = new Report(clock, onTrace);
    [this.serverSeed, this.report] = [dice.uint32(), report];
    try {
      const world = new World(clock, dice, report, client, workloadOf(seed));
      await clock.run(() => Promise.race([simulate(world), monitor(world, defect)]));
    } catch (error) {
      report.violate('crash', String(error instanceof Error ? error.stack : error));
    }
    this.disableAsyncStorages();
    this.report = undefined;
    return report.result(seed);
  }

  private async load(defect: Defect | undefined): Promise<ClientModule> {
    const onGlobalTimer = (): void => this.report?.violate('cleanup', 'the client set a timer outside its runtime');
    const client = this.clients.get(defect) ?? (await loadClient(defect, onGlobalTimer));
    this.clients.set(defect, client);
    return client;
  }
}

async function simulate(world: World): Promise<void> {
  const { clock, report } = world;
  (await world.bootstrap()).isReachable = true;
  const faults = new Faults(world);
  await faults.inject(faultsMs);
  for (const [phase, ms] of [['calm', calmMs] as const, ['quiet', quietMs] as const]) {
    world.phase = phase;
    report.trace(`phase: ${phase}`);
    await clock.sleep(ms);
  }
  for (const check of faults.running.flatMap(({ finalChecks }) => [...finalChecks])) {
    check();
  }
  await requireLiveInstances(world, faults.running);
  if (world.locks.hasHolder(electionLock)) {
    report.count('leaderFound');
  } else {
    report.violate('leader', 'nobody leads');
  }
  await deposeLeader(world);
  await exitAll(world, faults);
  world.phase = 'idle';
  await clock.sleep(world.lateRequests.lastArrivalMs + serveMsMax - clock.nowMs);
  world.writes.finish();
  await world.cluster.stop();
}

/** Looks for overdue calls and reads the holders' signals. Resolves only if the defect was detected, since the rest of that run would show nothing more. */
async function monitor(world: World, defect: Defect | undefined): Promise<void> {
  const { clock, locks, calls, report } = world;
  while (defect === undefined || !report.hasViolated(defect.check)) {
    await clock.sleep(world.phase === 'idle' ? idleIntervalMs : signalReadIntervalMs);
    calls.findOverdue();
    locks.readSignals();
  }
}

/** The leader writes nothing by now and keeps its lease, so only a renewal can tell it. Random faults seldom arrange that. */
async function deposeLeader({ locks, cluster, clock }: World): Promise<void> {
  for (const grant of locks.current().filter(({ name }) => name === electionLock)) {
    locks.noteRemoval(grant);
    await cluster.json('DELETE', `/key/${grant.key}`);
    await clock.sleep(noticeMs);
  }
}

async function exitAll({ clock, dice, report }: World, faults: Faults): Promise<void> {
  for (const program of faults.running) {
    void program.exit(dice.pick(['close', 'abort'] as const));
  }
  const remaining = (): string[] =>
    faults.programs.filter(({ hasExited, process }) => !hasExited && process.state !== 'dead').map(({ name }) => name);
  for (const untilMs = clock.nowMs + exitMsMax; remaining().length > 0 && clock.nowMs < untilMs;) {
    await clock.sleep(1000);
  }
  for (const name of remaining()) {
    report.violate('cleanup', `${name} does not exit: close() or a call never ends`);
  }
}
