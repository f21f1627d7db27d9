import type { StoredValue } from '../commands/results.js';
import { KeyView, rangeOf } from './key-view.js';
import type { ScannedKey } from './key-view.js';
import type { FormRange } from './records/key-order.js';
import type { VersionedMap } from './records/versioned-map.js';
import { usagePage } from './usage-page.js';
import type { UsagePage, UsageRequest } from './usage-page.js';

/** The keys as they are now. */
export class CurrentView extends KeyView {
  constructor(private readonly records: VersionedMap) {
    super();
  }

  get(key: string): StoredValue | undefined {
    return this.records.get(key);
  }

  *scan(range: FormRange): Generator<ScannedKey, void> {
    for (const [form, slot] of this.records.slotsIn(range)) {
      yield [form, this.records.readSlot(slot)];
    }
  }

  /** The number of keys with a prefix that follow `after`. Visits none of them. */
  count(prefix: string, after: string | null = null): number {
    return this.records.countIn(rangeOf({ prefix, after }));
  }

  usage(request: UsageRequest): UsagePage {
    return usagePage(this.records, request);
  }
}
