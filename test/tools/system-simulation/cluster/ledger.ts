import type { Applier } from '../../../../src/consensus/contract/applier.js';
import { isLaterEpoch } from '../../../../src/shared/rules/cluster-epoch.js';
import type { Entry } from '../../../../src/raft/index.js';
import type { KeyValueStore } from '../../../../src/state-machine/index.js';
import { requireNothingErased } from '../checks/erasure-check.js';
import { requireTotals } from '../checks/total-check.js';
import type { ServerModule } from '../product/load.js';
import type { World } from '../world.js';
import { Epoch } from './epoch.js';
import type { Machine } from './machine.js';
import { Retention } from './retention.js';

/** Records each entry when the first node applies it. Requires that all others agree, and that only the operator begins an epoch. */
export class Ledger {
  /** All so far. */
  readonly epochs: Epoch[] = [];
  /** The epoch that the operator is waiting for. */
  expected: 'bootstrap' | 'recovery' | null = null;
  /** The next recovery must keep the committed entries up to this index, because a survivor has them. */
  survivingIndex = 0;

  constructor(private readonly world: World) {}

  /** Undefined until the cluster of its disk has applied an entry. */
  epochOf({ disk }: Machine): Epoch | undefined {
    return this.epochs.findLast(({ clusterId }) => clusterId === disk.identity?.clusterId);
  }

  /** The running node has applied these entries, or a snapshot if there are none. */
  onApplied(applier: Applier, entries: readonly Entry[]): void {
    const { lastApplied, digest } = applier;
    const { deployment, kernel, report } = this.world;
    const machine = deployment.machines.find(({ process }) => process === kernel.current);
    if (machine === undefined || machine.startsAlone) {
      return;
    }
    const epoch = this.epochOf(machine) ?? this.begin(machine);
    for (const entry of entries.filter(({ index }) => index <= lastApplied)) {
      const known = epoch.commits[entry.index - 1]?.entry;
      if (known === undefined) {
        this.requireMajority(epoch, entry);
        this.world.commit(epoch, entry);
      } else if (!isSame(known, entry)) {
        report.violate('durability', `${machine.id} has replaced the committed entry ${entry.index}`);
      }
    }
    this.countCoverage(machine, epoch, entries);
    requireNothingErased(this.world, machine);
    requireTotals(this.world, machine.id, Reflect.get(applier, 'stateMachine') as KeyValueStore);
    if (digest.checksum !== epoch.commits[lastApplied - 1]?.checksum) {
      report.violate('replicas', `the state of ${machine.id} differs after entry ${lastApplied}`);
    }
  }

  private countCoverage({ disk }: Machine, { store: { erasedIndex } }: Epoch, entries: readonly Entry[]): void {
    const { report } = this.world;
    if (entries.length === 0) {
      report.count('snapshotInstalled');
      if (erasedIndex > disk.erasedIndex) {
        report.count('snapshotDuringErase');
      }
    } else if (disk.isTakingSnapshot && entries.some(({ index }) => index === erasedIndex)) {
      report.count('eraseDuringSnapshot');
    }
  }

  /** Bootstrap and recovery commit their first entries by themselves. */
  private requireMajority({ clusterId, members }: Epoch, { index, term }: Entry): void {
    const { deployment, report, isRecovering, epoch } = this.world;
    const voterCount = members.filter(({ role }) => role === 'voter').length;
    const copies = deployment.machines
      .flatMap(({ disk, formerDisks }) => [disk, ...formerDisks])
      .filter(
        ({ identity, entries, position }) =>
          identity?.clusterId === clusterId && entries[index - position.base.index - 1]?.term === term,
      );
    // A leader counts by its latest configuration, which can have one voter less than the committed one.
    const isChanging = (): boolean =>
      deployment.machines.some((machine) => (machine.status()?.configurationIndex ?? 0) >= index) ||
      copies.some(({ entries }) => entries.some((each) => each.kind === 'configuration' && each.index >= index));
    const isMajority = 2 * copies.length > voterCount || (2 * copies.length === voterCount && isChanging());
    if (!isMajority && !isRecovering && clusterId === epoch.clusterId) {
      report.violate(
        'durability',
        `entry ${index} is applied, but only on ${copies.length} disks of ${voterCount} voters`,
      );
    }
  }

  private begin(machine: Machine): Epoch {
    const { deployment, report, server } = this.world;
    const clusterId = machine.disk.identity?.clusterId ?? '';
    const parent = this.epochs.findLast((epoch) => isLaterEpoch(clusterId, epoch.clusterId));
    const kind = parent === undefined ? 'bootstrap' : 'recovery';
    report.headline(`${machine.id} begins the cluster ${clusterId} by ${kind}`);
    if (kind !== this.expected) {
      report.violate('single-cluster', `${machine.id} has begun a second cluster by ${kind}`);
    }
    this.expected = null;
    const generation = this.epochs.length;
    const retention = new Retention(deployment.historyBytesMax);
    const epoch = new Epoch(server, clusterId, generation, parent?.origin ?? generation, retention);
    if (generation > 0) {
      this.world.epoch.endedMs = this.world.clock.nowMs;
    }
    this.epochs.push(epoch);
    if (parent !== undefined) {
      this.inherit(epoch, parent, machine);
    }
    return epoch;
  }

  private inherit(epoch: Epoch, parent: Epoch, survivor: Machine): void {
    const keptIndex = storedIndexOf(survivor, parent);
    for (const { entry, atMs } of parent.commits.slice(0, keptIndex)) {
      epoch.append(entry, atMs);
    }
    if (keptIndex < this.survivingIndex) {
      const message = `the recovery keeps ${keptIndex} committed entries, but a survivor had ${this.survivingIndex}`;
      this.world.report.violate('durability', message);
    }
    this.world.onRecovery();
  }
}

/** The last committed entry of an epoch that a disk has. */
export function storedIndexOf({ disk }: Machine, { commits }: Epoch): number {
  const last = disk.entries.findLast((entry) => isSame(commits[entry.index - 1]?.entry, entry));
  return Math.max(last?.index ?? 0, disk.snapshots[0]?.metadata.lastIncludedIndex ?? 0);
}

function isSame(committed: Entry | undefined, { term, data }: Entry): boolean {
  return committed?.term === term && Buffer.compare(committed.data, data) === 0;
}

/** Makes all nodes of this server report to a ledger. */
export function observeAppliers({ Applier: { prototype } }: ServerModule, ledger: () => Ledger | undefined): void {
  const [apply, install] = [Reflect.get(prototype, 'apply'), Reflect.get(prototype, 'install')];
  prototype.apply = function (this: Applier, entries, mustPause) {
    apply.call(this, entries, mustPause);
    if (entries.length > 0) {
      ledger()?.onApplied(this, entries);
    }
  };
  prototype.install = function (this: Applier, metadata, restore) {
    install.call(this, metadata, restore);
    ledger()?.onApplied(this, []);
  };
}
