import { ByteReader, MalformedBytesError } from '../../shared/lib/bytes.js';
import type { ByteWriter } from '../../shared/lib/bytes.js';
import type { BatchWrite, IncrementCommand, PutCommand } from './commands.js';
import { incrementTtlLevel } from './levels.js';
import type { Result, ResultOf } from './result-handlers.js';
import { storedKindOf, writeTtl } from './stored-kind.js';

/*
 * The results of a batch as they are remembered. For each write: its position u8, the kind of its result u8, then by kind
 *
 *   written           revision u53
 *   deleted           revision u53, the number of deleted keys u8
 *   conditionFailed   revision u53, modRevision u53 or 0
 *   quotaExceeded     usedBytes u53, limitBytes u53
 *   prefixFull        the length of the prefix in UTF-16 units u32, whether keys and not bytes are exceeded u8, max u53
 *   forbidden         permission u8
 *   incremented       revision u53, value i53
 *   outOfRange        revision u53, value i53
 *   notAnInteger      revision u53
 *
 * `incrementedWithTtl` and `outOfRangeWithTtl` are those results with remainingMs u53 at the end.
 */

/**
 * The result of one write. `permission` is the index of the missing one in `requiredPermissions` the write, and `prefixLength` says
 * which prefix of its key is full.
 */
export type BatchResult =
  | ResultOf<PutCommand | IncrementCommand>
  | Result<'deleted' | 'schemaViolation' | 'quotaExceeded'>
  | (Pick<Result<'prefixFull'>, 'kind' | 'of' | 'max'> & { readonly prefixLength: number })
  | { readonly kind: 'forbidden'; readonly permission: number };

/** Most bytes of one result, without and with `remainingMs`. */
const resultBytesMax = 18;
const ttlResultBytesMax = 26;

/** By their bytes. Later versions only append. */
const kinds = [
  'written',
  'deleted',
  'conditionFailed',
  'quotaExceeded',
  'forbidden',
  'lockLost',
  'leaseNotFound',
  'leaseFull',
  'schemaViolation',
  'incremented',
  'outOfRange',
  'notAnInteger',
  'prefixFull',
  'incrementedWithTtl',
  'outOfRangeWithTtl',
] as const;

/** Most bytes of all results. It decides whether a batch is admitted, so changing it needs a new feature level. */
export function batchResultsBytesMax(writes: readonly BatchWrite[], level: number): number {
  const incrementBytes = level >= incrementTtlLevel ? ttlResultBytesMax : resultBytesMax;
  return writes.reduce(
    (bytes, { command }) => bytes + (command.kind === 'increment' ? incrementBytes : resultBytesMax),
    0,
  );
}

export function writeBatchResult(writer: ByteWriter, position: number, result: BatchResult): void {
  writer.u8(position).u8(kinds.indexOf(storedKindOf(result)));
  if ('revision' in result) {
    writer.u53(result.revision);
  }
  if (result.kind === 'deleted') {
    writer.u8(result.deleted);
  } else if (result.kind === 'conditionFailed') {
    writer.u53(result.modRevision ?? 0);
  } else if (result.kind === 'quotaExceeded') {
    writer.u53(result.usedBytes).u53(result.limitBytes);
  } else if (result.kind === 'prefixFull') {
    writer
      .u32(result.prefixLength)
      .u8(Number(result.of === 'keys'))
      .u53(result.max);
  } else if (result.kind === 'forbidden') {
    writer.u8(result.permission);
  } else if ('value' in result) {
    writer.i53(result.value);
  }
  writeTtl(writer, result);
}

/** @returns The results by the positions of their writes. @throws MalformedBytesError. */
export function readBatchResults(bytes: Uint8Array): Map<number, BatchResult> {
  const reader = new ByteReader(bytes);
  const results = new Map<number, BatchResult>();
  while (reader.remaining > 0) {
    results.set(reader.u8(), readResult(reader));
  }
  return results;
}

function readResult(reader: ByteReader): BatchResult {
  const kind = kinds[reader.u8()];
  switch (kind) {
    case 'written':
      return { kind, revision: reader.u53() };
    case 'deleted':
      return { kind, revision: reader.u53(), deleted: reader.u8() };
    case 'conditionFailed':
      return { kind, revision: reader.u53(), modRevision: reader.u53() || null };
    case 'incremented':
      return { kind, revision: reader.u53(), value: reader.i53() };
    case 'outOfRange':
      return { kind, revision: reader.u53(), operation: 0, value: reader.i53() };
    case 'incrementedWithTtl':
      return { kind: 'incremented', revision: reader.u53(), value: reader.i53(), remainingMs: reader.u53() };
    case 'outOfRangeWithTtl':
      return {
        kind: 'outOfRange',
        revision: reader.u53(),
        operation: 0,
        value: reader.i53(),
        remainingMs: reader.u53(),
      };
    case 'notAnInteger':
      return { kind, revision: reader.u53(), operation: 0 };
    case 'quotaExceeded':
      return { kind, usedBytes: reader.u53(), limitBytes: reader.u53() };
    case 'prefixFull':
      return { kind, prefixLength: reader.u32(), of: reader.flag() ? 'keys' : 'bytes', max: reader.u53() };
    case 'forbidden':
      return { kind, permission: reader.u8() };
    case 'lockLost':
    case 'leaseNotFound':
    case 'leaseFull':
    case 'schemaViolation':
      return { kind };
    default:
      throw new MalformedBytesError('a result of a batch has an unknown type');
  }
}
