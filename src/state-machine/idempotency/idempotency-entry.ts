import type { Idempotency } from '../commands/commands.js';
import type { RememberedResult } from '../commands/results.js';
import { EntryHasher } from '../tables/state-checksum.js';
import type { Hash64 } from '../tables/state-checksum.js';

/** Distinguishes the hash of an entry from those of the other parts of the state. */
const hashDomain = 2;

/** The remembered result of one command. */
export interface IdempotencyEntry extends Pick<Idempotency, 'key' | 'fingerprint'> {
  /** Time of the log at which the entry expires, in milliseconds. */
  readonly untilMs: number;
  readonly result: RememberedResult;
}

/** The hash of one entry in the checksum of the state. */
export function hashEntry({ key, fingerprint, untilMs, result }: IdempotencyEntry): Hash64 {
  const hasher = new EntryHasher(hashDomain).text(key).text(fingerprint).number(untilMs);
  hasher.text(result.kind).number(result.revision);
  switch (result.kind) {
    case 'written':
      return hasher.finish();
    case 'deleted':
      return hasher.number(result.deleted).finish();
    case 'conditionFailed':
      return hasher.number(result.modRevision ?? 0).finish();
    case 'incremented':
      return withTtl(hasher.number(result.value), result.remainingMs).finish();
    case 'outOfRange':
      return withTtl(hasher.number(result.operation).number(result.value), result.remainingMs).finish();
    case 'notAnInteger':
      return hasher.number(result.operation).finish();
    case 'leased':
      return hasher.number(result.lease).number(result.ttlMs).finish();
    case 'erased':
      return hasher.number(result.isKnown ? 1 : 0).finish();
    case 'batch':
      return hasher.raw(result.results, 0, result.results.length).finish();
    case 'transaction': {
      const { succeeded, results } = result;
      hasher.number(succeeded ? 1 : 0);
      return (results === null ? hasher : hasher.raw(results, 0, results.length)).finish();
    }
  }
}

function withTtl(hasher: EntryHasher, remainingMs: number | undefined): EntryHasher {
  return remainingMs === undefined ? hasher : hasher.number(remainingMs);
}
