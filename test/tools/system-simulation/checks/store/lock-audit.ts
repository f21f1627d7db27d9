import type { Entry } from '../../../../../src/raft/index.js';
import { decodeCommand } from '../../../../../src/state-machine/index.js';
import type { KeyValueStore } from '../../../../../src/state-machine/index.js';
import type { Epoch, Revision } from '../../cluster/epoch.js';
import type { World } from '../../world.js';
import { LockModel } from './lock-model.js';

interface Replay {
  readonly epoch: Epoch;
  /** Supplies only the results of the commands. */
  readonly store: KeyValueStore;
  readonly model: LockModel;
}

/** Passes the log of the latest epoch through a {@link LockModel}, and requires that fences grow until the cluster is rebuilt. */
export class LockAudit {
  private replay: Replay | undefined;
  /** By origin and name of the lock. */
  private readonly highestFences = new Map<string, number>();

  constructor(private readonly world: World) {}

  /** The latest epoch has appended this entry. */
  onCommit(entry: Entry, revisions: readonly Revision[]): void {
    const { epoch, report, isRecovering } = this.world;
    this.replay = this.replay?.epoch === epoch ? this.replay : this.replayInherited(epoch);
    apply(this.replay, entry, revisions);
    // A recovery commits the rest of its survivor's log before it raises the revision. No client gets those grants.
    for (const { lock, fence } of isRecovering ? [] : this.replay.model.grantsOf(entry)) {
      const id = `${epoch.origin} ${lock}`;
      const highest = this.highestFences.get(id) ?? 0;
      report.count(epoch.origin === epoch.generation ? 'fenceCompared' : 'fenceComparedAfterRecovery');
      if (fence <= highest) {
        report.violate('fencing', `${lock} was granted with fence ${fence} after fence ${highest}`);
      }
      this.highestFences.set(id, fence);
    }
  }

  /** A recovery has raised the revision. It must exceed all that were lost, unless a restore is among them (docs/reference/guarantees.md). */
  onRecovered(): void {
    const { epoch, ledger, report } = this.world;
    const lost = ledger.epochs.at(-2)?.log.filter(({ entry }) => epoch.commits[entry.index - 1]?.entry !== entry) ?? [];
    if (lost.some(({ isRestore }) => isRestore)) {
      this.highestFences.clear();
    } else if (lost.some(({ revision }) => revision >= epoch.store.revision())) {
      report.violate('fencing', `the recovery continues at revision ${epoch.store.revision()}, which was used before`);
    }
  }

  private replayInherited(epoch: Epoch): Replay {
    const { server, report } = this.world;
    const replay = { epoch, store: new server.KeyValueStore(), model: new LockModel(report) };
    for (const { entry } of epoch.commits.slice(0, -1)) {
      const revisions = epoch.log.filter((revision) => revision.entry === entry);
      apply(replay, entry, revisions);
    }
    return replay;
  }
}

function apply({ store, model }: Replay, entry: Entry, revisions: readonly Revision[]): void {
  if (entry.kind === 'command') {
    model.apply({ ...decodeCommand(entry.data), entry, result: store.apply(entry), revisions });
  }
}
