import { fileURLToPath } from 'node:url';
import type { StartOptions } from '../../../../src/raftd/embedded/start-options.js';
import type { Dice } from '../kernel/dice.js';
import { simulatedFolder } from '../kernel/kernel.js';
import type { Direction } from '../kernel/network.js';
import type { SimulatedProcess } from '../kernel/simulated-process.js';
import type { World } from '../world.js';
import { httpPort, Machine } from './machine.js';

export const rootTokenFile = fileURLToPath(new URL('root-token.txt', import.meta.url));

export const quotaBytes = 2 ** 17;

export const nodeCounts = { min: 3, max: 5 };

/** The start of the IP addresses of all programs. */
export const programSubnet = '127.0.2.';

/** All nodes have a published file within this time. */
export const fileLagMsMax = 3000;

export const balancerHost = '127.0.3.1';

const peersName = 'peers.test';

/** The members stay the same. A node whose disk hangs goes on applying until it lacks one full message, so messages are small. */
const failoverOptions: StartOptions = { removeDeadAfterMs: 0, appendBytesMax: 4096 };

/** The machines of the cluster, their settings, and the ways in which clients reach them. */
export class Deployment {
  readonly machines: readonly Machine[];
  /** `machines`: an operator runs commands. `chart`: the nodes follow a members file and a recovery ticket. */
  style: 'machines' | 'chart';
  /** What the seed has selected for all nodes. */
  options: StartOptions;
  /** Those that are meant to be members. */
  wanted: readonly Machine[] = [];
  /** Programs are refused until the cluster has their tokens. */
  isReachable = false;
  /** The hosts between which and the other nodes a firewall refuses connections. */
  readonly rejected: string[] = [];
  readonly historyBytesMax: number;
  readonly published = new Map<string, string>();
  private readonly keepsDeadNodes: boolean;

  constructor(
    private readonly world: World,
    private readonly dice: Dice,
  ) {
    this.machines = Array.from({ length: nodeCounts.max }, (_, ordinal) => new Machine(world, ordinal));
    this.style = dice.pick(['machines', 'chart'] as const);
    this.keepsDeadNodes = dice.chance(0.5) || world.workload === 'failover';
    // With the short history, watches that were away for a while have to start again.
    this.historyBytesMax = dice.pick([2 ** 13, 2 ** 20]);
    this.options = {
      historyBytesMax: this.historyBytesMax,
      clientRequestsPerSecond: world.workload === 'bursts' ? dice.pick([0, 0, 12]) : 0,
      removeDeadAfterMs: dice.pick([0, 0, 20_000]),
      ...dice.pick([{}, { snapshotEntries: 100, logKeepEntries: 0 }]),
      ...(world.workload === 'failover' ? failoverOptions : {}),
    };
    this.resize(dice.pick([nodeCounts.min, nodeCounts.min, nodeCounts.max]));
    world.kernel.network.route = this.route.bind(this);
    world.report.headline(`${this.wanted.length} nodes (${this.style}) with ${JSON.stringify(this.options)}`);
  }

  /** The running node that leads in the highest term. */
  get leader(): Machine | undefined {
    const leaders = this.machines.filter((machine) => machine.status()?.role === 'leader');
    return leaders.sort((one, other) => (other.status()?.term ?? 0) - (one.status()?.term ?? 0))[0];
  }

  optionsOf({ id, httpAddr, raftAddr }: Machine): StartOptions {
    const isChart = this.style === 'chart';
    return {
      ...{ id, haddr: httpAddr, raddr: raftAddr, dataDir: `${simulatedFolder}${id}`, rootTokenFile, ui: false },
      bootstrapExpect: this.wanted.length,
      join: isChart ? `${peersName}:${httpPort}` : this.wanted.map((machine) => machine.httpAddr),
      httpHosts: [peersName],
      membersFile: isChart ? `${simulatedFolder}${id}/members` : undefined,
      // Many defaults follow from the memory, which must not depend on the real machine.
      memoryBytes: 2 ** 29,
      storeBytesMax: quotaBytes,
      clientOverrides: ['root:requests=0'],
      ...this.options,
    };
  }

  /** The option `endpoints` of a new client: one node that stays a member, all nodes, or the load balancer. */
  drawEndpoints(): string[] {
    const all = this.wanted.map(({ host }) => host);
    if (this.world.workload === 'failover') {
      return this.dice.pick([all, [balancerHost]]);
    }
    return this.dice.pick([[this.dice.pick(all.slice(0, nodeCounts.min))], all, all, [balancerHost]]);
  }

  /** Starts and stops no node. */
  resize(count: number): void {
    this.wanted = this.machines.slice(0, count);
    const hosts = this.wanted.map(({ host }) => host);
    this.world.kernel.network.names.set(peersName, hosts);
    this.publish('members', String(count));
  }

  /** Writes a file on each machine at another time, as Kubernetes updates a mounted ConfigMap. */
  publish(file: string, text: string): void {
    const { clock, files } = this.world.kernel;
    this.published.set(file, text);
    for (const { id } of this.machines) {
      const lagMs = clock.nowMs === 0 ? 0 : this.dice.range(0, fileLagMsMax);
      clock.after(lagMs, () => files.set(`${simulatedFolder}${id}/${file}`, this.published.get(file) ?? ''));
    }
  }

  isRejected(direction: Direction): boolean {
    const isBetweenNodes = direction.every((end) => this.machines.some(({ host }) => host === end));
    return isBetweenNodes && direction[0] !== direction[1] && direction.some((end) => this.rejected.includes(end));
  }

  private route(from: SimulatedProcess, host: string): string | null {
    if ((from.host.startsWith(programSubnet) && !this.isReachable) || this.isRejected([from.host, host])) {
      return null;
    }
    const target = host === balancerHost ? this.balance() : host;
    const isClient = !this.machines.some((machine) => machine.host === from.host);
    return isClient && this.machines.some((machine) => machine.host === target && machine.startsAlone) ? null : target;
  }

  private balance(): string | null {
    const isAlive = ({ process }: Machine): boolean => process?.state === 'running';
    const backends = this.keepsDeadNodes ? this.wanted : this.wanted.filter(isAlive);
    const backend = backends.length === 0 ? null : this.dice.pick(backends);
    if (backend !== null && !isAlive(backend)) {
      this.world.report.count('balancedToDeadNode');
    }
    return backend?.host ?? null;
  }
}
