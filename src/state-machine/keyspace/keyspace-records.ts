import type { ByteReader, ByteWriter } from '../../shared/lib/bytes.js';
import { historyLevel, keyEraseLevel, stampLevel, versionsLevel } from '../commands/levels.js';
import type { LogContext } from '../tables/log-context.js';
import { repeatable, requireIntact } from '../tables/snapshot-records.js';
import type { SnapshotRecords } from '../tables/snapshot-records.js';
import { changeAt, readChange } from './history/change-format.js';
import type { Place } from './history/change-memory.js';
import { readErasedKey } from './history/erased-keys.js';
import type { FrozenHistory } from './history/history.js';
import type { ClockSegment } from './history/wall-clock-offsets.js';
import type { KeyspaceParts } from './keyspace-parts.js';
import { toOrderedForm } from './records/key-order.js';
import { RecordReader } from './records/key-record.js';
import { hashRecord } from './records/record-hash.js';
import type { FrozenKeys } from './records/versioned-map.js';
import { stampedKeyRecords, StampReader } from './stamped-keys.js';
import { readVersion } from './versions/version.js';

/*
 * The records of the keyspace in a snapshot:
 *
 *   key       see key-record.ts, and from `stampLevel` on stamped-keys.ts; in byte order
 *   history   bytesMax u53, oldest revision u53, number of changes u53, number of clocks u32, and for each sinceRevision u53 and
 *             epochMs u53
 *   change    see change-format.ts; oldest first
 *   erased    see erased-keys.ts; after the history
 *   version   see version.ts; after the schemas, which name the tracked keys
 */

export interface FrozenKeyspace {
  readonly keyCount: number;
  readonly keys: SnapshotRecords;
  /** These three are empty below `historyLevel`. */
  readonly history: SnapshotRecords;
  readonly changes: SnapshotRecords;
  readonly erasedKeys: SnapshotRecords;
  readonly versions: SnapshotRecords;
  /** Lets the keyspace reuse the memory of replaced records and dropped changes. */
  readonly release: () => void;
}

interface FrozenParts {
  readonly keys: FrozenKeys;
  readonly history: FrozenHistory | null;
  readonly versions: SnapshotRecords;
}

export function freezeKeyspace({ level }: LogContext, { keys, history, versions }: FrozenParts): FrozenKeyspace {
  return {
    keyCount: keys.keyCount,
    keys: level >= stampLevel ? stampedKeyRecords(keys) : keyRecords(keys),
    history: { items: history === null ? [] : [history], write: writeHistory },
    changes: { items: history?.changes ?? [], write: writeChange },
    erasedKeys: history?.erased ?? { items: [], write: () => undefined },
    versions,
    release: () => {
      keys.release();
      history?.changes.release();
    },
  };
}

export function keyRecords(keys: FrozenKeys): SnapshotRecords<Uint8Array> {
  return { items: repeatable(() => keys.records()), write: (page, record) => page.raw(record) };
}

/** Fills an empty keyspace. Every method can throw `MalformedBytesError`. */
export class KeyspaceLoader {
  /** The number of changes that the history announced, and the revision of the latest one read. Null before the history. */
  private progress: { readonly count: number; revision: number } | null = null;
  private readonly stamps: StampReader | null;

  /** @param header - What the header of the snapshot says. */
  constructor(
    private readonly parts: KeyspaceParts,
    private readonly header: { readonly level: number; readonly revision: number; readonly keyCount: number },
  ) {
    parts.revision = header.revision;
    this.stamps = header.level >= stampLevel ? new StampReader(parts.records.stamps) : null;
  }

  get hasAllKeys(): boolean {
    return this.parts.records.keyCount === this.header.keyCount;
  }

  loadKeys(page: Uint8Array): void {
    const reader = new RecordReader(page, this.header);
    do {
      requireIntact(!this.hasAllKeys, 'there is a key too many');
      const stamp = this.stamps?.next(reader);
      reader.next();
      requireIntact(this.parts.records.appendRead(reader, stamp), 'keys are not in order');
    } while (!reader.isAtEnd);
  }

  loadHistory(page: ByteReader): void {
    const { history } = this.parts;
    requireIntact(this.hasHistory && this.progress === null && this.hasAllKeys, 'a history is out of place');
    const bytesMax = page.u53();
    history.restart(page.u53());
    history.bytesMax = bytesMax;
    requireIntact(history.oldest <= this.header.revision, 'the history is of the future');
    this.progress = { count: page.u53(), revision: history.oldest };
    const segments: ClockSegment[] = [];
    for (let clocks = page.u32(); clocks > 0; clocks -= 1) {
      segments.push({ sinceRevision: page.u53(), epochMs: page.u53() });
    }
    history.wallClockOffsets.load(segments);
  }

  loadChanges(page: Uint8Array): void {
    const { progress, header } = this;
    const { records, history } = this.parts;
    requireIntact(progress !== null, 'a change precedes the history');
    const memory = { bytes: page, view: new DataView(page.buffer, page.byteOffset, page.byteLength) };
    for (let offset = 0; offset < page.length;) {
      requireIntact(history.count < progress.count, 'there is a change too many');
      const change = readChange(memory, offset, header);
      const { key, former, revision, recordStart, end } = change;
      const isInOrder = revision >= progress.revision && revision > history.oldest;
      requireIntact(isInOrder && revision <= header.revision, 'changes are not in order');
      progress.revision = revision;
      const form = toOrderedForm(key);
      const record = former && { encoded: page.subarray(recordStart, end), hash: hashRecord(form, former) };
      history.addRead(change, records.slotOf(form), record ?? key);
      offset = end;
    }
  }

  loadErasedKey(page: ByteReader): void {
    const { level, revision } = this.header;
    requireIntact(level >= keyEraseLevel && this.progress !== null, 'an erased key is out of place');
    const erased = readErasedKey(page);
    requireIntact(erased.oldest <= erased.erasedAt && erased.erasedAt <= revision, 'an erase is of the future');
    this.parts.history.erased.set(erased);
  }

  /** Unlike `Keyspace.trackVersions`, it adds no versions. */
  trackVersions(keys: readonly string[]): void {
    if (this.header.level >= versionsLevel) {
      this.parts.versions.track(keys);
    }
  }

  loadVersion(page: ByteReader): void {
    const { versions } = this.parts;
    const version = readVersion(page);
    requireIntact(versions.isTracked(version.key), 'a version has no schema');
    versions.add(version);
  }

  /** Checks that nothing is missing. */
  verify(): void {
    requireIntact(this.hasAllKeys, 'keys are missing');
    requireIntact((this.progress !== null) === this.hasHistory, 'the history is missing');
    requireIntact((this.progress?.count ?? 0) === this.parts.history.count, 'changes are missing');
  }

  /** From now on the history records changes. */
  finish(): void {
    this.parts.records.observer = this.hasHistory ? this.parts.history : null;
  }

  private get hasHistory(): boolean {
    return this.header.level >= historyLevel;
  }
}

function writeHistory(page: ByteWriter, { bytesMax, oldest, count, clock }: FrozenHistory): void {
  page.u53(bytesMax).u53(oldest).u53(count).u32(clock.length);
  clock.forEach(({ sinceRevision, epochMs }) => page.u53(sinceRevision).u53(epochMs));
}

function writeChange(page: ByteWriter, change: Place): void {
  page.raw(changeAt(change, change.offset));
}
