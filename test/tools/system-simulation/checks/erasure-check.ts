import type { Erased } from '../../../../src/shared/protocol/answers.js';
import type { Commit, Epoch } from '../cluster/epoch.js';
import type { Machine } from '../cluster/machine.js';
import type { World } from '../world.js';

/** The stored snapshots that have been searched. */
const searched = new WeakSet<object>();

/** If the latest entry is an erase, it has changed no key, and the state has none of the erased values. */
export function requireErasedState(world: World, { entry, revisions }: Commit): void {
  const { deployment, epoch, report } = world;
  const erase = epoch.retention.erases.at(-1);
  if (erase?.index !== entry.index) {
    return;
  }
  report.trace(`entry ${entry.index} erases ${erase.key} below revision ${erase.revision}`);
  if (deployment.wanted.some(({ process }) => process === undefined)) {
    report.count('eraseWithMemberDown');
  }
  if (revisions.length > 0) {
    report.violate('retention', `the erase at entry ${entry.index} has changed keys`);
  }
  const snapshot = epoch.store.snapshot();
  search(world, epoch, { what: 'the state', index: entry.index, chunks: [...snapshot] });
  snapshot.release();
}

/** A disk that has reported an erase never again has an entry up to it, or a snapshot before it. No later snapshot has its values. */
export function requireNothingErased(world: World, machine: Machine): void {
  const { id, disk } = machine;
  const oldestEntry = disk.entries[0]?.index ?? Infinity;
  const oldestSnapshot = disk.snapshots.at(-1)?.metadata.lastIncludedIndex ?? Infinity;
  if (oldestEntry <= disk.erasedIndex || oldestSnapshot < disk.erasedIndex) {
    world.report.violate('erasure', `${id} has data from before the erase at entry ${disk.erasedIndex}`);
  }
  const epoch = world.ledger.epochOf(machine);
  for (const { metadata, chunks } of disk.snapshots) {
    if (epoch !== undefined && !searched.has(chunks)) {
      searched.add(chunks);
      search(world, epoch, { what: `the snapshot of ${id}`, index: metadata.lastIncludedIndex, chunks });
    }
  }
}

/** Call it when the cluster has been calm for long enough. */
export function requireFinishedErases(world: World): void {
  const { deployment, epoch, report } = world;
  const { erasedIndex } = epoch.store;
  for (const machine of erasedIndex === 0 ? [] : deployment.wanted) {
    report.count('eraseFinished');
    requireNothingErased(world, machine);
    if (machine.disk.erasedIndex < erasedIndex || machine.disk.hasRemnants) {
      report.violate('erasure', `${machine.id} has not finished the erase at entry ${erasedIndex}`);
    }
  }
}

/** A response must be that of an erase of this key in the log. Its `index` may be that of a later erase. */
export function requireErase({ ledger, report }: World, key: string, response: Erased): void {
  const { oldest, index, known } = response;
  const isIn = ({ retention: { erases, horizon } }: Epoch): boolean =>
    erases.some(
      (erase) =>
        erase.key === key &&
        erase.index <= index &&
        (oldest === erase.revision || (oldest > erase.revision && oldest <= horizon)) &&
        (known ? erase.revision > 0 : erase.revision <= horizon && !erase.isPresent),
    );
  if (!ledger.epochs.some(isIn)) {
    report.violate('erasure', `the erase of ${key} wrongly returns ${JSON.stringify(response)}`);
  }
}

/** Every node of this epoch has applied the erases up to this index, also after a restart. */
export function finishedIndexOf({ deployment, ledger }: World, epoch: Epoch): number {
  const machines = deployment.machines.filter((machine) => ledger.epochOf(machine) === epoch);
  return machines.length === 0 ? 0 : Math.min(...machines.map(({ disk }) => disk.erasedIndex));
}

interface Stored {
  readonly what: string;
  /** Of the last entry that it includes. */
  readonly index: number;
  readonly chunks: readonly Uint8Array[];
}

/** Looks for the values of `WriteCheck`, each of which belongs to one key. Only a restore may bring one back. */
function search({ administrator, report }: World, { retention }: Epoch, { what, index, chunks }: Stored): void {
  const erases = retention.erases.filter((erase) => erase.index <= index);
  const found = new Set<unknown>(
    erases.length === 0
      ? []
      : Buffer.concat(chunks)
          .toString('latin1')
          .match(/write-\d+\.*(?=")/g),
  );
  for (const { key, values } of erases) {
    const value = values.find((each) => found.has(each) && !administrator.mayRestore(JSON.stringify(each)));
    if (value !== undefined) {
      report.violate('erasure', `${what} at entry ${index} has the erased value ${JSON.stringify(value)} of ${key}`);
    } else if (values.length > 0 && found.size > 0) {
      report.count('erasedValueSought');
    }
  }
}
