import { decodeTextAt } from '../../../lib/bytes.js';
import { toOrderedForm } from './key-order.js';
import type { KeyRecord, RecordExtra, RecordReader } from './key-record.js';
import { EntryHasher } from '../../tables/state-checksum.js';
import type { Hash64 } from '../../tables/state-checksum.js';

/** Distinguishes the hash of a key from those of the other parts of the state. */
const hashDomain = 1;

type Revisions = Pick<KeyRecord, 'createRevision' | 'modRevision' | 'version'>;
type PlainRecord = Revisions & Readonly<Record<'keyStart' | 'keyEnd' | 'valueStart' | 'valueEnd', number>>;

/** The hash of one key in the checksum of the state. */
export function hashRecord(form: string, record: KeyRecord): Hash64 {
  return hashOf(form, record, { value: record.value, from: 0, until: record.value.length });
}

/** Like {@link hashRecord} for the record that a reader has just read. */
export function hashReadRecord(form: string, record: RecordReader): Hash64 {
  return hashOf(form, record, { value: record.bytes, from: record.valueStart, until: record.valueEnd });
}

/** Like {@link hashRecord} for a record without {@link RecordExtra} whose key and value are in `bytes`. */
export function hashPlainRecord(bytes: Uint8Array, record: PlainRecord): Hash64 {
  const { keyStart: from, keyEnd: until } = record;
  let hasher = new EntryHasher(hashDomain);
  if (!hasher.ascii(bytes, from, until)) {
    hasher = new EntryHasher(hashDomain).text(toOrderedForm(decodeTextAt(bytes, { from, until })));
  }
  return withRevisions(hasher.utf8(bytes, record.valueStart, record.valueEnd), record).finish();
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
  withRevisions(valued, record);
  return (extra === null ? valued : withExtra(valued, extra)).finish();
}

function withRevisions(hasher: EntryHasher, { createRevision, modRevision, version }: Revisions): EntryHasher {
  return hasher.number(createRevision).number(modRevision).number(version);
}

/** Only for records with {@link RecordExtra}: the hash of all others is that of versions which do not know it. */
function withExtra(hasher: EntryHasher, { isBytes, lease, expiresMs, isHolder }: RecordExtra): EntryHasher {
  // A lease and an expiry are at least 1, so 0 means that there is none.
  return hasher
    .number((isBytes ? 1 : 0) + (isHolder === true ? 2 : 0))
    .number(lease ?? 0)
    .number(expiresMs ?? 0);
}
