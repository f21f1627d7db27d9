import type { Machine } from '../cluster/machine.js';
import type { World } from '../world.js';

/** A disk that has reported an erase never again has an entry up to it, or a snapshot before it. */
export function requireNothingErased({ report }: World, { id, disk }: Machine): void {
  const oldestEntry = disk.entries[0]?.index ?? Infinity;
  const oldestSnapshot = disk.snapshots.at(-1)?.metadata.lastIncludedIndex ?? Infinity;
  if (oldestEntry <= disk.erasedIndex || oldestSnapshot < disk.erasedIndex) {
    report.violate('erasure', `${id} has data from before the erase at entry ${disk.erasedIndex}`);
  }
}

/** Call it when the cluster has been calm for long enough. */
export function requireFinishedErases(world: World): void {
  const { deployment, epoch, report } = world;
  const { erasedIndex } = epoch.store;
  for (const machine of erasedIndex === 0 ? [] : deployment.wanted) {
    report.count('eraseFinished');
    requireNothingErased(world, machine);
    if (machine.disk.erasedIndex < erasedIndex) {
      report.violate('erasure', `${machine.id} has not finished the erase at entry ${erasedIndex}`);
    }
  }
}
