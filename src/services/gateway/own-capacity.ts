import { budgetOf } from '../../config/table/memory-budget.js';
import type { Settings } from '../../config/table/settings.js';
import type { MemberCapacity } from '../../state-machine/index.js';

/** What this node can hold. */
export function ownCapacity(settings: Settings): MemberCapacity {
  return {
    id: settings.id,
    storeBytes: settings.storeBytesMax,
    idempotencyBytes: settings.idempotencyReserveBytes,
    historyBytes: Math.max(settings.historyBytesMax, budgetOf('historyBytesMax', settings.memoryBytes)),
  };
}
