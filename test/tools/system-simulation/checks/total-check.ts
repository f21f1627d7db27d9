import type { KeyValueStore } from '../../../../src/state-machine/index.js';
import { wrongTotals } from '../../../support/state-machine/recount.js';
import type { World } from '../world.js';

/** The running total of each limited prefix equals a recount. A busy store is left alone, because a read would finish its command. */
export function requireTotals({ report }: World, who: string, store: KeyValueStore): void {
  if (store.isBusy || store.peek().limits.all.length === 0) {
    return;
  }
  report.count('totalRecounted');
  for (const fault of wrongTotals(store)) {
    report.violate('totals', `at ${who}, ${fault}`);
  }
}
