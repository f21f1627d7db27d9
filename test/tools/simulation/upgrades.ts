import type { Random } from '../../../src/shared/lib/random.js';
import { encodeCommand, levelMax } from '../../../src/state-machine/index.js';
import type { Administrator } from './administrator.js';
import { exponential, pick } from '../../support/draw.js';
import type { SimCluster, SimHost } from './sim-cluster.js';
import type { SimProcess } from './sim-process.js';
import type { SimWorld } from './sim-world.js';
import { electionTimeoutMs } from './sim-world.js';

/** How often a start changes the program of a machine that has the older one, and of one that has the newer one. */
const upgradeRate = 0.7;
const returnRate = 0.2;

/** Election timeouts between two looks at the cluster, on average. */
const lookMeanTimeouts = 2;

const levelCommand = encodeCommand({
  idempotency: null,
  command: { kind: 'level', level: levelMax, revisionBump: 0 },
});

/**
 * Upgrades a cluster that begins with programs of version 0.1.0, one node at a time, and raises its level. Until that is committed, a
 * restart may put a node back to the older program.
 */
export class Upgrades {
  private isHealed = false;
  private readonly random: Random;
  private readonly timeoutMs: number;

  constructor(
    private readonly world: SimWorld,
    private readonly cluster: SimCluster,
    private readonly administrator: Administrator,
  ) {
    this.random = world.random.upgrades;
    this.timeoutMs = electionTimeoutMs(world.parameters);
  }

  /** Called once the founders run. Does nothing where all nodes run the newer program from the beginning. */
  start(): void {
    if (this.world.parameters.olderNodes.length > 0) {
      this.cluster.beforeStart = (host) => {
        this.chooseProgram(host);
      };
      this.lookLater();
    }
  }

  /** Programs stay as they are, unless the level leaves older ones behind. */
  heal(): void {
    this.isHealed = true;
  }

  private get isRaised(): boolean {
    return this.world.watch.reference.levelIndex !== null;
  }

  private chooseProgram(host: SimHost): void {
    const { isOlder } = host;
    if (this.isRaised) {
      host.isOlder = false;
    } else if (!this.isHealed && this.random.chance(isOlder ? upgradeRate : returnRate)) {
      host.isOlder = !isOlder;
    }
    if (host.isOlder !== isOlder) {
      this.world.coverage.add(isOlder ? 'programUpgraded' : 'programPutBack');
    }
  }

  private lookLater(): void {
    this.world.timeline.after(exponential(this.random, lookMeanTimeouts * this.timeoutMs), () => {
      this.look();
      this.lookLater();
    });
  }

  private look(): void {
    const older = this.cluster.hosts.filter((host) => host.isOlder && host.isAdmitted);
    if (this.isRaised) {
      // Some have stopped at what they cannot read, and others wait for a snapshot that they can read.
      for (const host of older) {
        this.restart(host);
      }
      if (this.isHealed && older.length > 0) {
        // A restart may have found damaged data.
        this.administrator.heal();
      }
    } else if (!this.isHealed && older.length > 0) {
      this.restart(pick(this.random, older));
    } else if (!this.isHealed) {
      this.maybeRaiseLevel();
    }
  }

  private restart(host: SimHost): void {
    this.cluster.stop(host);
    this.cluster.start(host);
  }

  /** As the leader does it: see `LevelMonitor`. */
  private maybeRaiseLevel(): void {
    const leader = this.cluster.leaders.find((process) => process.phase === 'running');
    if (leader !== undefined && this.canRaiseLevel(leader)) {
      const ignore = (): void => undefined;
      const caller = { resolve: ignore, reject: ignore };
      leader.propose({ kind: 'command', data: levelCommand }, caller, 2 * this.timeoutMs);
      // Whoever is put back now stops at the command.
      this.restart(pick(this.random, this.cluster.hosts));
    }
  }

  /** Whether all members run the newer program, and no change of them is in progress. */
  private canRaiseLevel({ state }: SimProcess): boolean {
    const { configuration, log, commitIndex } = state;
    return (
      log.configurationIndex <= commitIndex &&
      configuration.members.every(({ id, instanceId }) => {
        const { disk, process, isOlder } = this.cluster.host(id);
        return process !== null && disk.instanceId === instanceId && !isOlder;
      })
    );
  }
}
