import { Checksum } from '../tables/state-checksum.js';
import type { Hash64 } from '../tables/state-checksum.js';
import { recordCost } from './records/key-cost.js';
import { toOrderedForm } from './records/key-order.js';
import type { RecordReader } from './records/key-record.js';
import { hashReadRecord } from './records/record-hash.js';
import { noStamp } from './records/stamps.js';
import type { Stamp } from './records/stamps.js';
import { VersionedMap } from './records/versioned-map.js';

/** Keeps only the number, the cost, the authors and the checksum of the keys that are loaded from a snapshot. */
export class KeyDigest extends VersionedMap {
  private readonly digest = new Checksum();
  private appended = 0;
  private lastForm = '';
  private cost = 0;

  override get usedBytes(): number {
    return this.cost;
  }

  override get keyCount(): number {
    return this.appended;
  }

  override get checksum(): Hash64 {
    return this.digest.value();
  }

  override appendRead(record: RecordReader, stamp: Stamp = noStamp): boolean {
    const form = toOrderedForm(record.key);
    const isInOrder = form > this.lastForm;
    this.lastForm = form;
    this.digest.add(this.stamps.toggleIn(hashReadRecord(form, record), stamp));
    this.appended += 1;
    this.cost += recordCost(record);
    return isInOrder;
  }
}
