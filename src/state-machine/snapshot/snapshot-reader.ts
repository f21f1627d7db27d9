import { waiterPhases } from '../locks/wait-queue.js';
import { assert } from '../../lib/assert.js';
import { ByteReader, MalformedBytesError, NewerFormatError } from '../../lib/bytes.js';
import { levelMax } from '../commands/levels.js';
import type { LeaseId } from '../commands/lifetimes.js';
import { readCapacity } from '../commands/quota-codec.js';
import { readToken } from '../commands/rights-codec.js';
import { isFingerprint, isRememberedKey } from '../commands/visible-ascii.js';
import { readChange } from '../keyspace/history/change-format.js';
import { toOrderedForm } from '../keyspace/records/key-order.js';
import { RecordReader } from '../keyspace/records/key-record.js';
import { hashRecord } from '../keyspace/records/record-hash.js';
import { PageSplitter } from './page-splitter.js';
import { isRestoreId } from '../commands/restore-codec.js';
import { RestoreStaging } from '../restore/restore-staging.js';
import type { RememberedResult } from '../commands/results.js';
import { pageKinds, resultBytes, snapshotChunkBytesMax, snapshotFormats } from './snapshot-format.js';
import type { StoreState } from '../state/store-state.js';

/** What the header says about the rest of the snapshot. */
interface Totals {
  readonly keyCount: number;
  readonly idempotencyCount: number;
  readonly checksum: string;
}

/** Reads the changes of the history, which come last. */
interface HistoryProgress {
  readonly count: number;
  revision: number;
}

/**
 * Builds a state from the chunks of a snapshot. Each chunk is read when it arrives, and not kept.
 *
 * The state is accepted only if the format, the order, the counts and the checksum, which is computed again, are all
 * right.
 */
export class SnapshotReader {
  private readonly splitter = new PageSplitter();
  private totals: Totals | null = null;
  /** Number of staged keys, if a restore was in progress. */
  private stagedCount = 0;
  /** Null before the history. */
  private history: HistoryProgress | null = null;
  private lastLease: LeaseId = 0;
  /** Null before the rights. */
  private tokenCount: number | null = null;
  private phase: 'open' | 'broken' | 'finished' = 'open';

  /**
   * @param state - An empty state, which the reader fills.
   * @param accept - Activates the state; called at most once, by {@link finish}.
   * @param stagedKeys - An empty map for the keys of a restore in progress.
   */
  constructor(
    private readonly state: StoreState,
    private readonly accept: (state: StoreState) => void,
    private readonly stagedKeys?: StoreState['keys'],
  ) {}

  /** The memory of the keys so far, as the quota counts it. */
  get loadedBytes(): number {
    return this.state.keys.usedBytes;
  }

  /**
   * Reads the next chunk and keeps no view of it.
   *
   * @throws MalformedBytesError if the chunk cannot follow. The caller must then start again with a new reader.
   */
  add(chunk: Uint8Array): void {
    this.enter();
    requireThat(chunk.length <= snapshotChunkBytesMax, `a chunk has ${chunk.length} bytes`);
    for (const page of this.splitter.add(chunk)) {
      this.readPage(page);
    }
    this.phase = 'open';
  }

  /**
   * Verifies the whole snapshot after its last chunk. Changes nothing.
   *
   * @throws MalformedBytesError if something is missing, or a count or the checksum is wrong.
   */
  verify(): void {
    this.enter();
    const { keys, idempotency } = this.state;
    const totals = this.requireTotals();
    requireThat(this.splitter.isBetweenPages, 'the end is missing');
    requireThat(keys.keyCount === totals.keyCount, 'keys are missing');
    requireThat(idempotency.entryCount === totals.idempotencyCount, 'idempotency entries are missing');
    requireThat((this.history !== null) === this.state.hasHistory, 'the history is missing');
    requireThat((this.history?.count ?? 0) === this.state.history.count, 'changes are missing');
    requireThat((this.tokenCount !== null) === this.state.hasRights, 'the rights are missing');
    requireThat((this.tokenCount ?? 0) === this.state.rights.size, 'tokens are missing');
    requireThat((this.state.staging?.map.keyCount ?? 0) === this.stagedCount, 'staged keys are missing');
    requireThat(this.state.checksum() === totals.checksum, 'the checksum does not match');
    this.phase = 'open';
  }

  /**
   * Verifies, then activates the state.
   *
   * @throws MalformedBytesError like {@link verify}. The active state is unchanged then.
   */
  finish(): void {
    this.verify();
    this.phase = 'finished';
    if (this.state.hasHistory) {
      this.state.recordChanges();
    }
    this.accept(this.state);
  }

  /** Marks the reader as broken until the current call has succeeded. */
  private enter(): void {
    assert(this.phase !== 'finished', 'a restore is finished once');
    requireThat(this.phase === 'open', 'it was refused before');
    this.phase = 'broken';
  }

  private requireTotals(): Totals {
    requireThat(this.totals !== null, 'the header is missing');
    return this.totals;
  }

  private readPage(bytes: Uint8Array): void {
    const kind = bytes[0];
    switch (kind) {
      case pageKinds.keys:
        this.readKeys(bytes.subarray(1));
        return;
      case pageKinds.stagedKeys:
        this.readStagedKeys(bytes.subarray(1));
        return;
      case pageKinds.changes:
        this.readChanges(bytes.subarray(1));
        return;
      default: {
        const page = new ByteReader(bytes);
        const readRecord = this.recordReader(page.u8());
        do {
          readRecord(page);
        } while (page.remaining > 0);
      }
    }
  }

  private recordReader(kind: number): (page: ByteReader) => void {
    switch (kind) {
      case pageKinds.header:
        return (page) => {
          this.readHeader(page);
        };
      case pageKinds.idempotency: {
        const totals = this.requireTotals();
        return (page) => {
          this.readIdempotencyRecord(page, totals);
        };
      }
      case pageKinds.staging:
        return (page) => {
          this.readStaging(page);
        };
      case pageKinds.history:
        return (page) => {
          this.readHistory(page);
        };
      case pageKinds.leases:
        return (page) => {
          this.readLease(page);
        };
      case pageKinds.places:
        return (page) => {
          this.readPlace(page);
        };
      case pageKinds.rights:
        return (page) => {
          this.readRights(page);
        };
      case pageKinds.capacities:
        return (page) => {
          this.state.capacities = this.state.capacities.with(readCapacity(page));
        };
      case pageKinds.tokens:
        return (page) => {
          requireThat(this.tokenCount !== null, 'a token precedes the rights');
          this.state.rights = this.state.rights.with(readToken(page));
        };
      default:
        throw new NewerFormatError(`a snapshot has a page of an unknown type: ${kind}`);
    }
  }

  private readHeader(page: ByteReader): void {
    requireThat(this.totals === null, 'there is a second header');
    this.state.revision = page.u53();
    this.state.lastTimeMs = page.u53();
    this.totals = { keyCount: page.u53(), idempotencyCount: page.u53(), checksum: page.text() };
    this.state.level = this.splitter.formatVersion === snapshotFormats.plain ? 0 : readLevel(page);
  }

  private readKeys(records: Uint8Array): void {
    const { keyCount } = this.requireTotals();
    const { keys, idempotency } = this.state;
    const reader = new RecordReader(records, this.state);
    do {
      requireThat(keys.keyCount < keyCount && idempotency.entryCount === 0, 'there is a key too many');
      reader.next();
      requireThat(keys.appendRead(reader), 'keys are not in order');
    } while (!reader.isAtEnd);
  }

  private readStagedKeys(records: Uint8Array): void {
    const { staging, level } = this.state;
    requireThat(staging !== null, 'staged keys precede their restore');
    const reader = new RecordReader(records, { revision: staging.position.targetRevision, level });
    do {
      reader.next();
      requireThat(staging.map.appendRead(reader), 'staged keys are not in order');
    } while (!reader.isAtEnd);
  }

  private readHistory(page: ByteReader): void {
    const { keys, history, hasHistory } = this.state;
    const isInPlace = hasHistory && this.history === null && keys.keyCount === this.requireTotals().keyCount;
    requireThat(isInPlace, 'a history is out of place');
    const bytesMax = page.u53();
    history.restart(page.u53());
    history.bytesMax = bytesMax;
    requireThat(history.oldest <= this.state.revision, 'the history is of the future');
    this.history = { count: page.u53(), revision: history.oldest };
    for (let clocks = page.u32(); clocks > 0; clocks -= 1) {
      history.clock.set({ sinceRevision: page.u53(), epochMs: page.u53() });
    }
  }

  private readLease(page: ByteReader): void {
    const { leases, hasLeases } = this.state;
    const [id, ttlMs, endsMs, owner] = [page.u53(), page.u53(), page.u53(), page.text()];
    const lease = { id, ttlMs, endsMs, owner, isForLock: page.flag() };
    requireThat(hasLeases && lease.id > this.lastLease, 'a lease is out of place');
    this.lastLease = lease.id;
    leases.set(lease);
  }

  private readPlace(page: ByteReader): void {
    requireThat(this.state.hasLeases, 'a place is out of place');
    const [name, lease, ttlMs] = [page.text(), page.u53(), page.u53()];
    // The page is a view that the next one overwrites.
    const value = page.block().slice();
    const [renewedMs, entryIndex, attemptId] = [page.u53(), page.u53(), page.u53()];
    const phase = waiterPhases[page.u8()];
    requireThat(phase !== undefined, 'a place has no known phase');
    const [requestKey, owner] = [page.text(), this.state.hasRights ? page.text() : ''];
    const length = this.state.hasLockAttempts ? page.u8() : 0;
    const earlier = Array.from({ length }, () => ({ attemptId: page.u53(), renewedMs: page.u53() }));
    this.state.places.set({
      name,
      lease,
      ttlMs,
      value,
      renewedMs,
      entryIndex,
      attemptId,
      earlier,
      phase,
      requestKey,
      owner,
    });
  }

  private readRights(page: ByteReader): void {
    requireThat(this.state.hasRights && this.tokenCount === null, 'rights are out of place');
    this.state.rights = this.state.rights.requiring(page.flag());
    this.tokenCount = page.u53();
  }

  private readChanges(bytes: Uint8Array): void {
    const { history: progress, state } = this;
    requireThat(progress !== null, 'a change precedes the history');
    const memory = { bytes, view: new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength) };
    for (let offset = 0; offset < bytes.length;) {
      requireThat(state.history.count < progress.count, 'there is a change too many');
      const change = readChange(memory, offset, state);
      const { key, former, revision, recordStart, end } = change;
      const isInOrder = revision >= progress.revision && revision > state.history.oldest;
      requireThat(isInOrder && revision <= state.revision, 'changes are not in order');
      progress.revision = revision;
      const form = toOrderedForm(key);
      const record = former && { encoded: bytes.subarray(recordStart, end), hash: hashRecord(form, former) };
      state.history.addRead(change, state.keys.slotOf(form), record ?? key);
      offset = end;
    }
  }

  private readIdempotencyRecord(page: ByteReader, totals: Totals): void {
    const { keys, idempotency } = this.state;
    requireThat(idempotency.entryCount < totals.idempotencyCount, 'there is an idempotency entry too many');
    requireThat(keys.keyCount === totals.keyCount, 'an idempotency entry precedes a key');
    const key = page.text();
    const fingerprint = page.text();
    requireThat(isRememberedKey(key) && isFingerprint(fingerprint), 'an idempotency key or fingerprint is invalid');
    const untilMs = page.u53();
    const result = this.readResult(page);
    requireThat(idempotency.append({ key, fingerprint, untilMs, result }), 'idempotency entries are not in order');
  }

  private readStaging(page: ByteReader): void {
    requireThat(this.state.staging === null && this.totals !== null, 'a restore precedes the header or another one');
    const id = page.text();
    requireThat(isRestoreId(id), 'the id of a restore is invalid');
    const [backupRevision, targetRevision] = [page.u53(), page.u53()];
    requireThat(backupRevision < targetRevision, 'the revision of a restore is not above that of its backup');
    const position = { id, backupRevision, targetRevision, untilMs: page.u53(), nextChunk: page.u53() };
    this.state.staging = new RestoreStaging(position, this.stagedKeys);
    this.stagedCount = page.u53();
  }

  private readResult(page: ByteReader): RememberedResult {
    const kind = page.u8();
    const revision = page.u53();
    requireThat(revision <= this.state.revision, 'a result is of the future');
    switch (kind) {
      case resultBytes.written:
        return { kind: 'written', revision };
      case resultBytes.deleted:
        return { kind: 'deleted', revision, deleted: page.u53() };
      case resultBytes.conditionFailed:
        return { kind: 'conditionFailed', revision, modRevision: readModRevision(page) };
      case resultBytes.leased:
        return { kind: 'leased', revision, lease: page.u53(), ttlMs: page.u53() };
      case resultBytes.transaction: {
        const [succeeded, hasResults] = [page.flag(), page.flag()];
        // The page is a view that the next one overwrites.
        return { kind: 'transaction', revision, succeeded, results: hasResults ? page.block().slice() : null };
      }
      default:
        throw new MalformedBytesError(`a result has an unknown type: ${kind}`);
    }
  }
}

function readLevel(page: ByteReader): number {
  const level = page.u53();
  if (level > levelMax) {
    throw new NewerFormatError(`a snapshot is of level ${level}, this program reads levels up to ${levelMax}`);
  }
  return level;
}

function readModRevision(page: ByteReader): number | null {
  if (!page.flag()) {
    return null;
  }
  const modRevision = page.u53();
  requireThat(modRevision >= 1, 'a revision is 0');
  return modRevision;
}

function requireThat(condition: boolean, problem: string): asserts condition {
  if (!condition) {
    throw new MalformedBytesError(`a snapshot is damaged: ${problem}`);
  }
}
