import { MalformedBytesError } from '../../shared/lib/bytes.js';
import type { ByteReader, ByteWriter } from '../../shared/lib/bytes.js';
import type { RememberedResult } from '../commands/results.js';
import { storedKindOf, writeTtl } from '../commands/stored-kind.js';
import { isFingerprint, isRememberedKey } from '../commands/visible-ascii.js';
import { requireIntact } from '../tables/snapshot-records.js';
import type { IdempotencyEntry } from './idempotency-entry.js';

/*
 * An entry in a snapshot: key text, fingerprint text, expiry time u53, kind of the result u8, revision u53, then by kind
 *
 *   deleted           the number of deleted keys u53
 *   conditionFailed   u8 0, or 1 and modRevision u53
 *   transaction       succeeded u8, then u8 0, or 1 and the results text
 *   leased            the lease u53, ttlMs u53
 *   batch             the length of the results u32, and their bytes
 *   incremented       value i53
 *   outOfRange        operation u8, value i53
 *   notAnInteger      operation u8
 *   erased            isKnown u8
 *
 * `incrementedWithTtl` and `outOfRangeWithTtl` are those results with remainingMs u53 at the end.
 */

const kindBytes = {
  written: 1,
  deleted: 2,
  conditionFailed: 3,
  transaction: 4,
  leased: 5,
  batch: 6,
  incremented: 7,
  outOfRange: 8,
  notAnInteger: 9,
  erased: 10,
  incrementedWithTtl: 11,
  outOfRangeWithTtl: 12,
} as const;

export function writeEntry(page: ByteWriter, { key, fingerprint, untilMs, result }: IdempotencyEntry): void {
  page.text(key).text(fingerprint).u53(untilMs).u8(kindBytes[storedKindOf(result)]).u53(result.revision);
  switch (result.kind) {
    case 'written':
      break;
    case 'deleted':
      page.u53(result.deleted);
      break;
    case 'conditionFailed':
      if (result.modRevision === null) {
        page.u8(0);
      } else {
        page.u8(1).u53(result.modRevision);
      }
      break;
    case 'incremented':
      page.i53(result.value);
      break;
    case 'outOfRange':
      page.u8(result.operation).i53(result.value);
      break;
    case 'notAnInteger':
      page.u8(result.operation);
      break;
    case 'leased':
      page.u53(result.lease).u53(result.ttlMs);
      break;
    case 'erased':
      page.u8(result.isKnown ? 1 : 0);
      break;
    case 'batch':
      page.block(result.results);
      break;
    case 'transaction':
      page.u8(result.succeeded ? 1 : 0);
      if (result.results === null) {
        page.u8(0);
      } else {
        page.u8(1).block(result.results);
      }
      break;
  }
  writeTtl(page, result);
}

/** @param revisionMax - That of the snapshot. @throws MalformedBytesError. */
export function readEntry(page: ByteReader, revisionMax: number): IdempotencyEntry {
  const [key, fingerprint] = [page.text(), page.text()];
  requireIntact(isRememberedKey(key) && isFingerprint(fingerprint), 'an idempotency key or fingerprint is invalid');
  return { key, fingerprint, untilMs: page.u53(), result: readResult(page, revisionMax) };
}

function readResult(page: ByteReader, revisionMax: number): RememberedResult {
  const kind = page.u8();
  const revision = page.u53();
  requireIntact(revision <= revisionMax, 'a result is of the future');
  switch (kind) {
    case kindBytes.written:
      return { kind: 'written', revision };
    case kindBytes.deleted:
      return { kind: 'deleted', revision, deleted: page.u53() };
    case kindBytes.conditionFailed: {
      const modRevision = page.flag() ? page.u53() : null;
      requireIntact(modRevision !== 0, 'a revision is 0');
      return { kind: 'conditionFailed', revision, modRevision };
    }
    case kindBytes.incremented:
      return { kind: 'incremented', revision, value: page.i53() };
    case kindBytes.outOfRange:
      return { kind: 'outOfRange', revision, operation: page.u8(), value: page.i53() };
    case kindBytes.incrementedWithTtl:
      return { kind: 'incremented', revision, value: page.i53(), remainingMs: page.u53() };
    case kindBytes.outOfRangeWithTtl:
      return { kind: 'outOfRange', revision, operation: page.u8(), value: page.i53(), remainingMs: page.u53() };
    case kindBytes.notAnInteger:
      return { kind: 'notAnInteger', revision, operation: page.u8() };
    case kindBytes.leased:
      return { kind: 'leased', revision, lease: page.u53(), ttlMs: page.u53() };
    case kindBytes.erased:
      return { kind: 'erased', revision, isKnown: page.flag() };
    case kindBytes.batch:
      return { kind: 'batch', revision, results: page.block().slice() };
    case kindBytes.transaction: {
      const [succeeded, hasResults] = [page.flag(), page.flag()];
      // The page is a view that the next one overwrites.
      return { kind: 'transaction', revision, succeeded, results: hasResults ? page.block().slice() : null };
    }
    default:
      throw new MalformedBytesError(`a result has an unknown type: ${kind}`);
  }
}
