import { encodeCommand, levelMax } from '../../../../src/state-machine/index.js';
import { lockNames } from '../checkers/lease-watch.js';
import { areClocksShifted } from '../parameters.js';
import type { SimCluster } from '../sim-cluster.js';
import type { SimProcess } from '../sim-process.js';
import type { SimWorld } from '../sim-world.js';
import { electionTimeoutMs } from '../sim-world.js';
import { CalmPhase } from './calm-phase.js';
import { ClockShifts } from './clock-shifts.js';
import { LeaseClient } from './lease-client.js';
import { LeaseServer } from './lease-server.js';
import { Tenant } from './tenant.js';
import { Worker } from './worker.js';

/** Everybody who uses leases and locks in a run, and the level that this needs. */
export class Leases {
  private readonly servers = new WeakMap<SimProcess, LeaseServer>();
  private readonly clients: LeaseClient[] = [];
  private readonly shifts: ClockShifts;

  constructor(
    private readonly world: SimWorld,
    private readonly cluster: SimCluster,
  ) {
    this.shifts = new ClockShifts(world, cluster);
  }

  /** Called once the founders run. */
  start(): void {
    this.startClients();
    if (areClocksShifted(this.world.parameters)) {
      this.shifts.start();
    }
  }

  /** What the clients have ends by itself from now on. */
  heal(): void {
    this.shifts.heal();
    for (const client of this.clients) {
      client.stop();
    }
  }

  /** See {@link CalmPhase}. */
  check(): void {
    if (this.world.parameters.leases !== null) {
      new CalmPhase(this.world, this.cluster).run();
    }
  }

  private startClients(): void {
    const { leases } = this.world.parameters;
    if (leases === null) {
      return;
    }
    this.cluster.onStarted = (process) => {
      this.servers.set(process, new LeaseServer(process));
    };
    this.cluster.running.forEach(this.cluster.onStarted);
    this.raiseLevel();
    for (let number = 1; number <= leases.workers; number += 1) {
      new Worker(this.client(`worker${number}`), lockNames(leases)).run();
    }
    for (let number = 1; number <= leases.tenants; number += 1) {
      new Tenant(this.client(`tenant${number}`)).run();
    }
  }

  private client(name: string): LeaseClient {
    const servers = (): LeaseServer[] => this.cluster.running.flatMap((process) => this.servers.get(process) ?? []);
    const client = new LeaseClient(name, this.world, servers);
    this.clients.push(client);
    return client;
  }

  /** A cluster without older programs has the level from its first leader on; the others are raised by `Upgrades`. */
  private raiseLevel(): void {
    const { timeline, parameters } = this.world;
    timeline.after(electionTimeoutMs(parameters), () => {
      const leader = this.cluster.leaders.find(({ phase }) => phase === 'running');
      if (parameters.olderNodes.length > 0 || (leader?.stateMachine.level ?? 0) >= levelMax) {
        return;
      }
      if (leader !== undefined) {
        const ignore = (): void => undefined;
        const command = { kind: 'level', level: levelMax, revisionBump: 0 } as const;
        const content = { kind: 'command', data: encodeCommand({ idempotency: null, command }) } as const;
        leader.propose(content, { resolve: ignore, reject: ignore }, 1_000);
      }
      this.raiseLevel();
    });
  }
}
