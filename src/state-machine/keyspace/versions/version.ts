import { textBytes } from '../../../shared/lib/bytes.js';
import type { ByteReader, ByteWriter } from '../../../shared/lib/bytes.js';
import type { DeletionReason, KeyChange, StoredValue } from '../../commands/results.js';
import { requireIntact } from '../../tables/snapshot-records.js';
import { EntryHasher } from '../../tables/state-checksum.js';
import type { Hash64 } from '../../tables/state-checksum.js';

/*
 * A version in a snapshot: key text, revision u53, time and epoch (each a flag u8, then u53 if it is set), token name text, and the
 * index of its kind u8. A value is followed by its bytes as a block, createRevision u53 and version u53.
 */
const kinds = ['json', 'bytes', 'deleted', 'expired', 'revoked'] as const;

/** Distinguishes the hash of a version from those of the other parts of the state. */
const hashDomain = 13;

/** What a version counts towards the budget besides its key, value and author: its objects on the heap. */
const overheadBytes = 512;

/** One change of a key, with the value that it wrote. */
export interface Version {
  readonly key: string;
  readonly revision: number;
  readonly content: StoredValue | DeletionReason;
  /** Empty if the author is unknown. */
  readonly tokenName: string;
  /** The time of the log; null if it is unknown. */
  readonly timeMs: number | null;
  /** Added to {@link timeMs}, it gives the time of day. Null until a leader has announced it. */
  readonly epochMs: number | null;
}

export function versionBytes({ key, content, tokenName }: Version): number {
  return overheadBytes + textBytes(key) + tokenName.length + (typeof content === 'string' ? 0 : content.value.length);
}

/** The copy holds no view of other memory. */
export function copyVersion(version: Version): Version {
  const { content } = version;
  return typeof content === 'string'
    ? version
    : { ...version, content: { ...content, value: new Uint8Array(content.value) } };
}

export function toKeyChange({ revision, content, tokenName, timeMs, epochMs }: Version): KeyChange {
  return {
    revision,
    ...(typeof content === 'string' ? { stored: null, reason: content } : { stored: content, reason: null }),
    timeMs: timeMs === null || epochMs === null ? null : epochMs + timeMs,
    tokenName,
  };
}

/** Covers every field. */
export function hashVersion({ key, revision, content, tokenName, timeMs, epochMs }: Version): Hash64 {
  const hasher = new EntryHasher(hashDomain).text(key).number(revision).text(tokenName).number(kindOf(content));
  for (const ms of [timeMs, epochMs]) {
    hasher.number(Number(ms !== null)).number(ms ?? 0);
  }
  if (typeof content !== 'string') {
    hasher.raw(content.value, 0, content.value.length).number(content.createRevision).number(content.version);
  }
  return hasher.finish();
}

export function writeVersion(page: ByteWriter, { key, revision, content, tokenName, timeMs, epochMs }: Version): void {
  page.text(key).u53(revision);
  for (const ms of [timeMs, epochMs]) {
    page.u8(Number(ms !== null));
    if (ms !== null) {
      page.u53(ms);
    }
  }
  page.text(tokenName).u8(kindOf(content));
  if (typeof content !== 'string') {
    page.block(content.value).u53(content.createRevision).u53(content.version);
  }
}

/** The value is a view of the page. @throws MalformedBytesError. */
export function readVersion(page: ByteReader): Version {
  const key = page.text();
  const revision = page.u53();
  const timeMs = page.flag() ? page.u53() : null;
  const epochMs = page.flag() ? page.u53() : null;
  const tokenName = page.text();
  return { key, revision, content: readContent(page, revision), tokenName, timeMs, epochMs };
}

function readContent(page: ByteReader, modRevision: number): Version['content'] {
  const kind = kinds[page.u8()];
  requireIntact(kind !== undefined, 'a version is of an unknown kind');
  if (kind !== 'json' && kind !== 'bytes') {
    return kind;
  }
  const isBytes = kind === 'bytes' || undefined;
  return { value: page.block(), isBytes, createRevision: page.u53(), modRevision, version: page.u53() };
}

function kindOf(content: Version['content']): number {
  if (typeof content === 'string') {
    return kinds.indexOf(content);
  }
  return kinds.indexOf(content.isBytes === true ? 'bytes' : 'json');
}
