import { budgetOf } from '../../config/table/memory-budget.js';
import type { StateSize } from '../../ports/state-machine.port.js';

/** The smallest keys take this many times more in memory than in a snapshot. */
const expansionMax = 6;

/** A state below this part of the budget fits into the memory that is left for snapshots. */
const negligiblePart = 1 / 16;

/** What a node takes besides its state while it does nothing but load it. */
const loadingBytes = 128 * 2 ** 20;

interface Sizes {
  readonly snapshotBytes: number;
  readonly memoryBytes: number;
}

/** False if loading the snapshot would get the node killed, whatever else it drops. */
export function fitsAlone({ snapshotBytes, memoryBytes }: Sizes): boolean {
  return snapshotBytes <= Math.max(memoryBytes - loadingBytes, memoryBytes / 2);
}

/** Whether a node has the memory to load a snapshot of `snapshotBytes` beside its present state. */
export function fitsBeside(present: StateSize, { snapshotBytes, memoryBytes }: Sizes): boolean {
  const budget = budgetOf('storeBytesMax', memoryBytes);
  const presentBytes = present.bytes + present.historyBytes;
  return presentBytes <= budget * negligiblePart || presentBytes + snapshotBytes * expansionMax <= budget;
}

/** A verified snapshot is durable, but does not fit beside the state. The node drops its state and starts from its storage. */
export class ReloadRequired extends Error {}
