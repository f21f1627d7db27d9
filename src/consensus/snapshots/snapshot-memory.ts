import { budgetOf } from '../../platform/config/table/memory-budget.js';
import type { StateSize } from '../ports/state-machine.port.js';

/** Worst-case ratio of size in memory to size in a snapshot, reached with the smallest keys. */
const expansionMax = 6;

/** A state below this fraction of the budget fits into the memory that is left for snapshots. */
const negligiblePart = 1 / 16;

/** Memory that a node uses in addition to its state, while it does nothing but load that state. */
const loadingBytes = 128 * 2 ** 20;

interface Sizes {
  readonly snapshotBytes: number;
  readonly memoryBytes: number;
}

/** False if loading the snapshot would get the node killed for lack of memory, even with its current state dropped. */
export function fitsAlone({ snapshotBytes, memoryBytes }: Sizes): boolean {
  return snapshotBytes <= Math.max(memoryBytes - loadingBytes, memoryBytes / 2);
}

/** Whether a node has the memory to load a snapshot of `snapshotBytes` alongside its current state. */
export function fitsBeside(present: StateSize, { snapshotBytes, memoryBytes }: Sizes): boolean {
  const budget = budgetOf('storeBytesMax', memoryBytes);
  const presentBytes = present.bytes + present.historyBytes;
  return presentBytes <= budget * negligiblePart || presentBytes + snapshotBytes * expansionMax <= budget;
}

/**
 * A verified snapshot is durable, but does not fit in memory alongside the current state. The node drops its state and
 * reloads from storage.
 */
export class ReloadRequired extends Error {}
