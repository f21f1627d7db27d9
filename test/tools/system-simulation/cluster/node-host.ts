import type { ConsoleLogger } from '@nestjs/common';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import type { NodeOverrides } from '../../../../src/app.module.js';
import type { Restart } from '../../../../src/platform/lifecycle/node-lifecycle.js';
import type { NodeHost, NodeSupervisor } from '../../../../src/raftd/node-supervisor.js';
import type { Settings } from '../../../../src/platform/config/table/settings.js';
import { isFull } from '../../../../src/consensus/ports/outage.js';
import { SimulatedProcess } from '../kernel/simulated-process.js';
import type { World } from '../world.js';
import type { Machine } from './machine.js';

/** Nest logs each module and route under these contexts. */
const nestContexts = /Nest|InstanceLoader|Route/;

const restartMs = 30_000;

/** Longer than a call of a healthy disk, whose completion could revive a stopped node. */
const lingerMs = 50;

/** One process of a node. It takes the place of `raftd` around the real application. */
export class SimulatedHost implements NodeHost {
  readonly isEmbedded = true;
  readonly logger: ConsoleLogger;
  readonly process: SimulatedProcess;
  app: NestFastifyApplication | undefined;
  /** Whether {@link app} has finished its startup. */
  hasStarted = false;
  private supervisor: NodeSupervisor | undefined;

  constructor(
    private readonly world: World,
    private readonly machine: Machine,
    readonly settings: Settings,
  ) {
    this.process = new SimulatedProcess(world.kernel, machine.id, machine.host);
    this.logger = tracingLogger(world);
    this.process.post(() => {
      this.supervisor = world.server.NodeSupervisor.start(this);
      void this.supervisor.whenFailed.then(this.fail.bind(this));
    });
  }

  overrides(): NodeOverrides {
    const { server } = this.world;
    const { disk } = this.machine;
    const { log, snapshots } = disk.mount();
    const providers = [
      { provide: server.FreeSpace, useValue: { bytes: () => Promise.resolve(Math.min(2 ** 34, disk.freeBytes)) } },
      { provide: server.StoredSize, useValue: { bytes: () => Promise.resolve(0) } },
      { provide: server.LogStore, useValue: log },
      { provide: server.SnapshotStore, useValue: snapshots },
    ];
    return { storage: { module: DiskModule, global: true, providers, exports: providers } };
  }

  async changeData({ kind }: Restart): Promise<string> {
    if (kind === 'recover') {
      await this.machine.recoverData();
      return 'the recovery ticket is applied';
    }
    this.world.membership.onDataSetAside(this.machine);
    this.machine.replaceDisk();
    return 'the data are set aside';
  }

  onCreated(app: NestFastifyApplication): void {
    const startup = app.get(this.world.server.NodeStartup);
    const run = startup.run.bind(startup);
    startup.run = async (): Promise<void> => {
      await run();
      this.hasStarted = true;
    };
    this.hasStarted = false;
    this.app = app;
    this.world.traffic.observe(app.getHttpServer(), this.machine);
  }

  /** A node may exit only if the cluster refuses it, its log has lost writes, or its disk is full before it runs. Its service restarts it after the last. */
  private fail(error: unknown): void {
    const { server, report } = this.world;
    const { exitCode, line } = server.exitCodeOf(error);
    report.headline(`${this.machine.id} exits with code ${exitCode}: ${line}`);
    if (isFull(error)) {
      void this.machine.interrupt('kill', restartMs);
      return;
    }
    if (exitCode !== server.exitCodes.refused && this.machine.disk.tail !== 'refused') {
      report.crash(error);
    }
    this.machine.stop();
  }

  /** As SIGTERM, followed by SIGKILL if the node takes too long. */
  async shutDown(): Promise<void> {
    const stopped = this.process.run(async () => this.supervisor?.stop());
    if (await this.isInTime(stopped)) {
      this.requireNothingLeft();
    }
    this.process.end('kill');
  }

  /** Stops the node in the running event of its process. That process lives on for a while, as a program that embeds a node does. */
  async stopEmbedded(): Promise<void> {
    const { clock, report } = this.world;
    if (!(await this.isInTime(this.supervisor?.stop()))) {
      report.violate('shutdown', `${this.machine.id} does not stop`);
    }
    for (const untilMs = clock.nowMs + lingerMs; clock.nowMs < untilMs;) {
      this.requireNothingLeft();
      await clock.sleep(1);
    }
    this.process.end('kill');
  }

  /** Gives immediates and closing sockets a millisecond more. */
  private async isInTime(stopped: Promise<void> | undefined): Promise<boolean> {
    const { clock } = this.world;
    const timeout = clock.sleep(this.settings.shutdownTimeoutMs).then(() => 'timeout');
    const outcome = await Promise.race([stopped, timeout]);
    await clock.sleep(1);
    return outcome !== 'timeout';
  }

  private requireNothingLeft(): void {
    const { report } = this.world;
    const phase = this.machine.status()?.phase ?? 'stopping';
    const left = [...(phase === 'stopping' ? [] : [`the phase ${phase}`]), ...this.process.describeResources()];
    if (left.length > 0 && this.process.state === 'running' && !report.hasViolated('shutdown')) {
      report.violate('shutdown', `${this.machine.id} has stopped, but has ${left.join(', ')}`);
    }
  }
}

// oxlint-disable-next-line typescript/no-extraneous-class -- Nest names a module by a class
class DiskModule {}

/** Nest has one logger for all nodes, so the running process names the author of a line. */
function tracingLogger({ server, kernel, report }: World): ConsoleLogger {
  const log = (text: unknown, ...rest: unknown[]): void => {
    if (!nestContexts.test(String(rest.at(-1)))) {
      report.trace(`${kernel.current.name} logs: ${String(text)}`);
    }
  };
  return Object.assign(new server.ConsoleLogger({ logLevels: [] }), { log, warn: log, error: log, fatal: log });
}
