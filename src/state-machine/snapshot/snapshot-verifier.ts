import { recordCost } from '../keyspace/records/key-cost.js';
import { toOrderedForm } from '../keyspace/records/key-order.js';
import type { RecordReader } from '../keyspace/records/key-record.js';
import { hashReadRecord } from '../keyspace/records/record-hash.js';
import { Checksum } from '../tables/state-checksum.js';
import type { Hash64 } from '../tables/state-checksum.js';
import { VersionedMap } from '../keyspace/records/versioned-map.js';
import { hashEntry, idempotencyLimits, IdempotencyTable } from '../idempotency/idempotency-table.js';
import type { IdempotencyEntry } from '../idempotency/idempotency-table.js';
import { StoreState } from '../state/store-state.js';
import { SnapshotReader } from './snapshot-reader.js';

/** Verifies a snapshot without keeping its keys and remembered responses, for a node that has no memory for a second state. */
export function createSnapshotVerifier(): Pick<SnapshotReader, 'add' | 'verify' | 'loadedBytes'> {
  const state = new StoreState(idempotencyLimits);
  state.keys = new KeyDigest();
  state.idempotency = new ResponseDigest(idempotencyLimits);
  return new SnapshotReader(state, () => undefined, new KeyDigest());
}

/** Keeps only the number, the cost and the checksum of the keys that a reader appends. */
class KeyDigest extends VersionedMap {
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

  override appendRead(record: RecordReader): boolean {
    const form = toOrderedForm(record.key);
    const isInOrder = form > this.lastForm;
    this.lastForm = form;
    this.digest.add(hashReadRecord(form, record));
    this.appended += 1;
    this.cost += recordCost(record);
    return isInOrder;
  }
}

/** Like {@link KeyDigest}, for remembered responses. */
class ResponseDigest extends IdempotencyTable {
  private readonly digest = new Checksum();
  private appended = 0;

  override get entryCount(): number {
    return this.appended;
  }

  override get checksum(): Hash64 {
    return this.digest.value();
  }

  override append(entry: IdempotencyEntry): boolean {
    this.digest.add(hashEntry(entry));
    this.appended += 1;
    return true;
  }
}
