import { requireUtf8 } from '../../../src/shared/lib/bytes.js';
import { RecordReader } from '../../../src/state-machine/keyspace/records/key-record.js';
import { levelMax } from '../../../src/state-machine/index.js';
import type { KeyRecord } from '../../../src/state-machine/keyspace/records/key-record.js';

/**
 * The one record that the bytes are.
 *
 * @param revision - Of the store that it was written from.
 * @returns Its value is a view of the input: whoever keeps it copies it.
 * @throws MalformedBytesError when it cannot be a key of that store.
 */
export function readKeyRecord(bytes: Uint8Array, revision: number): KeyRecord {
  const reader = new RecordReader(bytes, { revision, level: levelMax });
  reader.next();
  const { key, value, extra, createRevision, modRevision, version } = reader;
  requireUtf8(value);
  return { key, value, extra, createRevision, modRevision, version };
}
