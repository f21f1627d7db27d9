import type { Entry } from '../../../../../src/raft/index.js';
import { decodeCommand } from '../../../../../src/state-machine/index.js';
import type { Epoch } from '../../cluster/epoch.js';
import type { World } from '../../world.js';
import { LockModel } from './lock-model.js';

/** Passes the log of the latest epoch through a {@link LockModel}, and requires that fences grow until the cluster is rebuilt. */
export class LockAudit {
  private replay: { readonly epoch: Epoch; readonly model: LockModel; readonly index: number } | undefined;
  /** By origin and name of the lock. */
  private readonly highestFences = new Map<string, number>();

  constructor(private readonly world: World) {}

  /** The latest epoch has appended this entry. */
  onCommit(entry: Entry): void {
    const { epoch, report, isRecovering } = this.world;
    const model = this.currentModel();
    // A recovery commits the rest of its survivor's log before it raises the revision. No client gets those grants.
    for (const { lock, fence } of isRecovering ? [] : model.grantsOf(entry)) {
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

  /** A new epoch gets a new model, which also applies the entries that it has inherited. */
  private currentModel(): LockModel {
    const { epoch, report } = this.world;
    const replay = this.replay?.epoch === epoch ? this.replay : { epoch, model: new LockModel(report), index: 0 };
    for (const { entry, result, revisions } of epoch.commits.slice(replay.index)) {
      if (result !== null) {
        replay.model.apply({ ...decodeCommand(entry.data), entry, result, revisions });
      }
    }
    this.replay = { ...replay, index: epoch.commits.length };
    return replay.model;
  }
}
