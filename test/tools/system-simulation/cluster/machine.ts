import type { RaftStatus } from '../../../../src/consensus/reports/raft-status.js';
import type { StartOptions } from '../../../../src/raftd/embedded/start-options.js';
import { revisionBump } from '../../../../src/shared/rules/revision-bump.js';
import type { SimulatedProcess } from '../kernel/simulated-process.js';
import type { World } from '../world.js';
import { Disk } from './disk.js';
import { SimulatedHost } from './node-host.js';

export const httpPort = 8091;

/** The machine of one node: its address, its disk, and the service that runs the node. */
export class Machine {
  readonly id: string;
  readonly host: string;
  readonly httpAddr: string;
  readonly raftAddr: string;
  disk: Disk;
  /** Those that were destroyed or set aside. */
  readonly formerDisks: Disk[] = [];
  /** Whether the node runs, or starts again after its outage. */
  isEnabled = false;
  /** Whether it runs with the original command of a first node. Its cluster is then none of the ledger's, and no client reaches it. */
  startsAlone = false;
  private node: SimulatedHost | undefined;
  private outageCount = 0;

  constructor(
    private readonly world: World,
    ordinal: number,
  ) {
    this.id = `node-${ordinal}`;
    this.host = `127.0.1.${10 + ordinal}`;
    this.httpAddr = `${this.host}:${httpPort}`;
    this.raftAddr = `${this.host}:8089`;
    this.disk = new Disk(world);
  }

  /** Undefined while the node is down. */
  get process(): SimulatedProcess | undefined {
    return this.node?.process.state === 'dead' ? undefined : this.node?.process;
  }

  /** Whether the node has finished its startup, and knows a leader. */
  get isServing(): boolean {
    return this.node?.hasStarted === true && (this.status()?.leaderId ?? null) !== null;
  }

  /** What the node believes. Undefined while it is down or frozen. */
  status(): RaftStatus | undefined {
    const { kernel, server } = this.world;
    const { process, node } = this;
    return process?.state === 'running'
      ? kernel.within(process, () => node?.app?.get(server.RaftService).status())
      : undefined;
  }

  /** Starts the node unless it runs or an outage lasts. @param flags - For this start only. */
  start(flags: StartOptions = {}): void {
    const { world } = this;
    this.isEnabled = true;
    if (this.process === undefined && this.outageCount === 0) {
      world.report.headline(`${this.id} starts ${Object.keys(flags).join()}`);
      const alone = this.startsAlone ? { join: undefined, bootstrapExpect: 0, membersFile: undefined } : {};
      const settings = world.server.settingsOf({ ...world.deployment.optionsOf(this), ...alone, ...flags });
      this.node = new SimulatedHost(world, this, settings);
    }
  }

  /** Kills the node, and keeps it from starting again by itself. */
  stop(): void {
    this.isEnabled = false;
    this.process?.end('kill');
  }

  /** Ends the node, and starts it again after `ms`. */
  async interrupt(how: 'shutDown' | 'stopEmbedded' | 'kill' | 'powerLoss', ms: number): Promise<void> {
    const { clock, network } = this.world.kernel;
    this.outageCount += 1;
    if (how === 'shutDown' || how === 'stopEmbedded') {
      await this.node?.[how]();
    } else {
      this.process?.end(how);
    }
    await (how === 'powerLoss' ? network.isolate(this.host, ms) : clock.sleep(ms));
    this.outageCount -= 1;
    if (this.isEnabled) {
      this.start();
    }
  }

  /** Stops the node and destroys its data. */
  wipe(): void {
    if (this.disk.identity !== null) {
      this.world.report.headline(`${this.id} loses its data`);
    }
    this.stop();
    this.startsAlone = false;
    this.replaceDisk();
  }

  replaceDisk(): void {
    this.formerDisks.push(this.disk);
    this.disk = new Disk(this.world);
  }

  /** As `raftd recover`. The stores must be closed. */
  async recoverData(): Promise<void> {
    const { id, httpAddr, disk } = this;
    await this.world.server.writeNextEpoch(disk.mount(), { keep: [{ id, httpAddr }], bump: revisionBump });
  }
}
