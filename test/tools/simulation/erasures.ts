import { Random } from '../../../src/shared/lib/random.js';
import type { LogIndex } from '../../../src/raft/index.js';
import { encodeCommand, eraseLevel } from '../../../src/state-machine/index.js';
import { exponential } from '../../support/draw.js';
import { holds } from './checkers/violation.js';
import type { SimCluster } from './sim-cluster.js';
import type { SimDisk } from './sim-disk.js';
import { electionTimeoutMs } from './sim-world.js';
import type { SimWorld } from './sim-world.js';
import type { StoreQueue } from './store-queue.js';

/** Nobody writes this key, so only the snapshots and the log see an effect. */
const eraseCommand = encodeCommand({ idempotency: null, command: { kind: 'erase', key: 'erased' } });

/** Of the runs. Erases cause snapshots, which would hide what needs a long log. */
const erasingRate = 0.3;

/** In election timeouts: between two erases on average, and for all members to finish. */
const pauseMeanTimeouts = 5;
const finishTimeoutsMax = 100;

/** Proposes erases in some of the runs that reach their level. */
export class Erasures {
  private isHealed = false;
  private readonly random: Random;

  constructor(
    private readonly world: SimWorld,
    private readonly cluster: SimCluster,
  ) {
    this.random = new Random(world.parameters.seed ^ 0xe4a5e);
  }

  start(): void {
    if (this.random.chance(erasingRate)) {
      this.eraseLater();
    }
  }

  heal(): void {
    this.isHealed = true;
  }

  /** I41: after the faults, every member finishes the latest erase that it has applied. */
  check(): void {
    const { timeline, parameters } = this.world;
    const endMs = timeline.nowMs + finishTimeoutsMax * electionTimeoutMs(parameters);
    const unfinished = (): string[] =>
      this.cluster.runningMembers
        .filter(({ disk, stateMachine }) => disk.erasedIndex < stateMachine.erasedIndex)
        .map(({ nodeId }) => nodeId);
    while (unfinished().length > 0) {
      holds(timeline.nowMs < endMs, 'I41', () => `${unfinished().join()} does not finish an erase`);
      timeline.runNext();
    }
  }

  private eraseLater(): void {
    const timeoutMs = electionTimeoutMs(this.world.parameters);
    this.world.timeline.after(exponential(this.random, pauseMeanTimeouts * timeoutMs), () => {
      if (this.isHealed) {
        return;
      }
      const ignore = (): void => undefined;
      const leader = this.cluster.leaders.find(({ stateMachine }) => stateMachine.level >= eraseLevel);
      leader?.propose({ kind: 'command', data: eraseCommand }, { resolve: ignore, reject: ignore }, timeoutMs);
      this.eraseLater();
    });
  }
}

/** As `NodeTables.purge`: first the snapshots, then the log. I41 is what that method relies on. */
export function purge(
  { watch, coverage }: SimWorld,
  { disk, snapshots, log }: { readonly disk: SimDisk; readonly snapshots: StoreQueue; readonly log: StoreQueue },
  index: LogIndex,
): void {
  const dropSnapshots = (): void => {
    disk.snapshots = disk.snapshots.filter(({ metadata }) => metadata.lastIncludedIndex >= index);
    holds(disk.snapshots.length > 0, 'I41', () => `no snapshot of ${disk.nodeId} covers the purge through ${index}`);
  };
  const cutLog = (): void => {
    const isPast = (disk.entries[0]?.index ?? disk.endIndex + 1) > index;
    const isCommitted = disk.entry(index)?.term === watch.committed.termAt(index);
    holds(isPast || isCommitted, 'I41', () => `${disk.nodeId} purges a log that lacks the committed entry ${index}`);
    disk.compact(index);
    disk.erasedIndex = Math.max(disk.erasedIndex, index);
    coverage.add('purged');
  };
  snapshots.add({
    commit: dropSnapshots,
    done: () => {
      log.add({ commit: cutLog, done: () => undefined });
    },
  });
}
