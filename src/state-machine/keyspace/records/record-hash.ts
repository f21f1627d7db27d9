import type { KeyRecord, RecordExtra, RecordReader } from './key-record.js';
import { EntryHasher } from '../../tables/state-checksum.js';
import type { Hash64 } from '../../tables/state-checksum.js';

/** Distinguishes the hash of a key from those of the other parts of the state. */
const hashDomain = 1;

/** The hash of one key in the checksum of the state. */
export function hashRecord(form: string, record: KeyRecord): Hash64 {
  return hashOf(form, record, { value: record.value, from: 0, until: record.value.length });
}

/** Like {@link hashRecord} for the record that a reader has just read. */
export function hashReadRecord(form: string, record: RecordReader): Hash64 {
  return hashOf(form, record, { value: record.bytes, from: record.valueStart, until: record.valueEnd });
}

/** The hash of the record whose value is in `value`, from `from` to before `until`. */
function hashOf(
  form: string,
  record: Omit<KeyRecord, 'value'>,
  { value, from, until }: { readonly value: Uint8Array; readonly from: number; readonly until: number },
): Hash64 {
  const { extra } = record;
  const hasher = new EntryHasher(hashDomain).text(form);
  const valued = extra?.isBytes === true ? hasher.raw(value, from, until) : hasher.utf8(value, from, until);
  valued.number(record.createRevision).number(record.modRevision).number(record.version);
  return (extra === null ? valued : withExtra(valued, extra)).finish();
}

/** Only for records with {@link RecordExtra}: the hash of all others is that of versions which do not know it. */
function withExtra(hasher: EntryHasher, { isBytes, lease, expiresMs, isHolder }: RecordExtra): EntryHasher {
  // A lease and an expiry are at least 1, so 0 means that there is none.
  return hasher
    .number((isBytes ? 1 : 0) + (isHolder === true ? 2 : 0))
    .number(lease ?? 0)
    .number(expiresMs ?? 0);
}
