import { Logger } from '@nestjs/common';
import { observeAppliers } from './cluster/ledger.js';
import { defectNamed } from './defects/defects.js';
import type { Defect } from './defects/defects.js';
import { Schedule } from './faults/schedule.js';
import { Dice } from './kernel/dice.js';
import { Kernel } from './kernel/kernel.js';
import { replaceGlobals } from './kernel/replace-globals.js';
import { loadClient, loadServer } from './product/load.js';
import type { ClientModule, ServerModule } from './product/load.js';
import { Report } from './report.js';
import type { RunResult } from './report.js';
import type { Run } from './run.js';
import { playScenario } from './scenario.js';
import { playSlowCluster } from './slow-cluster.js';
import { playStop } from './stops/play-stop.js';
import { World } from './world.js';

const signalReadIntervalMs = 100;

/** Runs seeds, one at a time. It replaces this process's timers, clocks, sockets and randomness, so it needs a process of its own. */
export class Simulator {
  private readonly clients = new Map<Defect | undefined, ClientModule>();
  private readonly servers = new Map<Defect | undefined, ServerModule>();
  private kernel = new Kernel(new Dice(0));
  private serverSeed = 0;
  private world: World | undefined;

  constructor() {
    replaceGlobals(
      () => this.kernel,
      () => this.serverSeed,
    );
    Logger.overrideLogger(false);
    process.on('uncaughtException', (error) => {
      if (this.world === undefined) {
        throw error;
      }
      this.world.report.crash(error);
    });
  }

  /** @param keepsTrace - Whether the result has the whole trace instead of an excerpt. */
  async run(run: Run, keepsTrace: boolean): Promise<RunResult> {
    const defect = run.defect === undefined ? undefined : defectNamed(run.defect);
    const product = { client: await this.clientWith(defect), server: await this.serverWith(defect) };
    const dice = new Dice(run.seed);
    [this.serverSeed, this.kernel] = [dice.uint32(), new Kernel(dice)];
    const report = new Report(this.kernel.clock);
    const world = new World(this.kernel, report, product, run);
    const schedule = new Schedule(world, dice.fork(), run.faults);
    this.world = world;
    await world.clock
      .run(() => {
        if (run.stop !== undefined) {
          return playStop(world, run.stop, run.step);
        }
        return run.slowness === undefined
          ? Promise.race([playScenario(world, schedule), monitor(world, defect)])
          : playSlowCluster(world, run.slowness);
      })
      .catch(report.crash.bind(report));
    this.world = undefined;
    return report.result(run, keepsTrace);
  }

  private async clientWith(given: Defect | undefined): Promise<ClientModule> {
    const defect = given?.edits.some(({ file }) => file.startsWith('packages/')) === true ? given : undefined;
    const onTimer = (): void => this.world?.report.violate('cleanup', 'the client set a timer outside its runtime');
    const client = this.clients.get(defect) ?? (await loadClient(defect, onTimer));
    // The transport does not use the runtime of its client.
    client.systemRuntime.nowMs = () => this.kernel.current.nowMs();
    client.systemRuntime.setTimer = (callback, ms) => this.kernel.current.setTimer(callback, ms);
    this.clients.set(defect, client);
    return client;
  }

  private async serverWith(given: Defect | undefined): Promise<ServerModule> {
    const defect = given?.edits.some(({ file }) => file.startsWith('src/')) === true ? given : undefined;
    let server = this.servers.get(defect);
    if (server === undefined) {
      server = await loadServer(defect);
      observeAppliers(server, () => this.world?.ledger);
      this.servers.set(defect, server);
    }
    return server;
  }
}

/** Looks for overdue calls and reads the holders' signals. Resolves after the first violation, or with a defect after that of its check. */
async function monitor({ clock, locks, calls, progress, report }: World, defect: Defect | undefined): Promise<void> {
  while (!report.hasViolated(defect?.check)) {
    await clock.sleep(signalReadIntervalMs);
    calls.findOverdue();
    progress.findOverdue();
    locks.readSignals();
  }
}
