import { IdempotencyDigest } from '../idempotency/idempotency-digest.js';
import { idempotencyLimits } from '../idempotency/idempotency-table.js';
import { KeyDigest } from '../keyspace/key-digest.js';
import { StoreState } from '../state/store-state.js';
import { SnapshotReader } from './snapshot-reader.js';

/** Verifies a snapshot without keeping its keys and remembered responses, for a node that has no memory for a second state. */
export function createSnapshotVerifier(): Pick<SnapshotReader, 'add' | 'verify' | 'loadedBytes'> {
  const state = new StoreState(idempotencyLimits);
  state.keys = new KeyDigest();
  state.idempotency = new IdempotencyDigest(idempotencyLimits);
  return new SnapshotReader(state, () => undefined, new KeyDigest());
}
