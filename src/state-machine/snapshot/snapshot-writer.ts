import { ByteWriter } from '../../lib/bytes.js';
import { lockAttemptsLevel, rightsLevel } from '../commands/levels.js';
import { changeAt } from '../keyspace/history/change-format.js';
import type { Place } from '../keyspace/history/change-memory.js';
import type { FrozenHistory } from '../keyspace/history/history.js';
import type { Lease } from '../leases/lease-table.js';
import { writeCapacity } from '../commands/quota-codec.js';
import { writeToken } from '../commands/rights-codec.js';
import { waiterPhases } from '../locks/wait-queue.js';
import type { Waiter } from '../locks/wait-queue.js';
import type { IdempotencyEntry } from '../idempotency/idempotency-entry.js';
import type { RememberedResult } from '../commands/results.js';
import {
  pageKinds,
  resultBytes,
  snapshotFormats,
  snapshotMagic,
  snapshotPageBytes,
  snapshotPieceBytesMax,
} from './snapshot-format.js';
import type { TokenTable } from '../auth/token-table.js';
import type { FrozenState } from '../state/store-state.js';

/**
 * Writes a state as a snapshot. Each piece is created when the caller takes it.
 *
 * @returns Pieces of `snapshotPieceBytesMax` bytes, the last one shorter. Each owns its memory.
 */
export function* snapshotPieces(state: FrozenState): Generator<Uint8Array, void> {
  let piece = new Uint8Array(snapshotPieceBytesMax);
  let filled = 0;
  for (const part of parts(state)) {
    for (let taken = 0; taken < part.length;) {
      const fitting = part.subarray(taken, taken + piece.length - filled);
      piece.set(fitting, filled);
      filled += fitting.length;
      taken += fitting.length;
      if (filled === piece.length) {
        yield piece;
        piece = new Uint8Array(snapshotPieceBytesMax);
        filled = 0;
      }
    }
  }
  if (filled > 0) {
    yield piece.slice(0, filled);
  }
}

/** The stream in parts of any length. The caller copies each before it takes the next: pages share their memory. */
function* parts(state: FrozenState): Generator<Uint8Array, void> {
  const page = new ByteWriter(snapshotPageBytes * 2);
  yield Uint8Array.of(...snapshotMagic, state.level === 0 ? snapshotFormats.plain : snapshotFormats.levelled);
  yield* pages(page, { kind: pageKinds.header, items: [state], write: writeHeader });
  yield* pages(page, { kind: pageKinds.keys, items: state.keys.records(), write: writeRecord });
  yield* pages(page, { kind: pageKinds.idempotency, items: state.idempotency.entries(), write: writeIdempotencyEntry });
  if (state.staging !== null) {
    yield* pages(page, { kind: pageKinds.staging, items: [state.staging], write: writeStaging });
    yield* pages(page, { kind: pageKinds.stagedKeys, items: state.staging.keys.records(), write: writeRecord });
  }
  if (state.history !== null) {
    yield* historyParts(page, state.history);
  }
  if (state.leases !== null) {
    yield* pages(page, { kind: pageKinds.leases, items: state.leases.entries(), write: writeLease });
    const write = (writer: ByteWriter, place: Waiter): void => {
      writePlace(writer, place, state.level);
    };
    yield* pages(page, { kind: pageKinds.places, items: state.places, write });
  }
  if (state.rights !== null) {
    yield* pages(page, { kind: pageKinds.rights, items: [state.rights], write: writeRights });
    yield* pages(page, { kind: pageKinds.tokens, items: state.rights.all(), write: writeToken });
  }
  yield* pages(page, { kind: pageKinds.capacities, items: state.capacities.members, write: writeCapacity });
}

function* historyParts(page: ByteWriter, history: FrozenHistory): Generator<Uint8Array, void> {
  yield* pages(page, { kind: pageKinds.history, items: [history], write: writeHistory });
  yield* pages(page, { kind: pageKinds.changes, items: history.changes, write: writeChange });
}

/** Writes records into pages. Yields the length of each page, then the page. */
function* pages<Item>(
  page: ByteWriter,
  records: {
    readonly kind: number;
    readonly items: Iterable<Item>;
    readonly write: (page: ByteWriter, item: Item) => void;
  },
): Generator<Uint8Array, void> {
  page.clear();
  for (const item of records.items) {
    if (page.size === 0) {
      page.u8(records.kind);
    }
    records.write(page, item);
    if (page.size >= snapshotPageBytes) {
      yield* framed(page);
    }
  }
  if (page.size > 0) {
    yield* framed(page);
  }
}

function* framed(page: ByteWriter): Generator<Uint8Array, void> {
  yield new ByteWriter(4).u32(page.size).finish();
  yield page.finish();
  page.clear();
}

function writeHeader(writer: ByteWriter, state: FrozenState): void {
  writer.u53(state.revision).u53(state.lastTimeMs);
  writer.u53(state.keys.keyCount).u53(state.idempotency.entryCount);
  writer.text(state.checksum);
  if (state.level > 0) {
    writer.u53(state.level);
  }
}

function writeRecord(writer: ByteWriter, record: Uint8Array): void {
  writer.raw(record);
}

function writeStaging(writer: ByteWriter, { position, keys }: NonNullable<FrozenState['staging']>): void {
  const { id, backupRevision, targetRevision, untilMs, nextChunk } = position;
  writer.text(id).u53(backupRevision).u53(targetRevision).u53(untilMs).u53(nextChunk).u53(keys.keyCount);
}

function writeHistory(writer: ByteWriter, { bytesMax, oldest, count, clock }: FrozenHistory): void {
  writer.u53(bytesMax).u53(oldest).u53(count).u32(clock.length);
  clock.forEach(({ sinceRevision, epochMs }) => writer.u53(sinceRevision).u53(epochMs));
}

function writeChange(writer: ByteWriter, change: Place): void {
  writer.raw(changeAt(change, change.offset));
}

function writeLease(writer: ByteWriter, { id, ttlMs, endsMs, owner, isForLock }: Lease): void {
  writer
    .u53(id)
    .u53(ttlMs)
    .u53(endsMs)
    .text(owner)
    .u8(isForLock ? 1 : 0);
}

function writePlace(writer: ByteWriter, place: Waiter, level: number): void {
  writer.text(place.name).u53(place.lease).u53(place.ttlMs).block(place.value).u53(place.renewedMs);
  writer.u53(place.entryIndex).u53(place.attemptId).u8(waiterPhases.indexOf(place.phase)).text(place.requestKey);
  if (level >= rightsLevel) {
    writer.text(place.owner);
  }
  if (level >= lockAttemptsLevel) {
    writer.u8(place.earlier.length);
    place.earlier.forEach(({ attemptId, renewedMs }) => writer.u53(attemptId).u53(renewedMs));
  }
}

function writeRights(writer: ByteWriter, { required, size }: TokenTable): void {
  writer.u8(required ? 1 : 0).u53(size);
}

function writeIdempotencyEntry(writer: ByteWriter, entry: IdempotencyEntry): void {
  writer.text(entry.key).text(entry.fingerprint).u53(entry.untilMs);
  writeResult(writer, entry.result);
}

function writeResult(writer: ByteWriter, result: RememberedResult): void {
  writer.u8(resultBytes[result.kind]).u53(result.revision);
  switch (result.kind) {
    case 'written':
      break;
    case 'deleted':
      writer.u53(result.deleted);
      break;
    case 'conditionFailed':
      if (result.modRevision === null) {
        writer.u8(0);
      } else {
        writer.u8(1).u53(result.modRevision);
      }
      break;
    case 'leased':
      writer.u53(result.lease).u53(result.ttlMs);
      break;
    case 'transaction':
      writer.u8(result.succeeded ? 1 : 0);
      if (result.results === null) {
        writer.u8(0);
      } else {
        writer.u8(1).block(result.results);
      }
      break;
  }
}
