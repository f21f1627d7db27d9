import { decodeText, encodeText } from '../../shared/lib/bytes.js';
import { incrementTtlLevel } from '../commands/levels.js';
import { shownLifetime } from '../commands/lifetimes.js';
import type { Lifetime } from '../commands/lifetimes.js';
import type { IncrementRefusal } from '../commands/result-handlers.js';
import { conditionsOf } from '../commands/transactions.js';
import type { Increment, KeyWrite, Transaction } from '../commands/transactions.js';
import type { Value } from '../commands/values.js';
import type { Keyspace } from '../keyspace/index.js';
import type { Leases } from '../leases/leases.js';

/** A longer value is no counter, and is not read. It leaves room for white space around the digits. */
const integerBytesMax = 64;

interface Sources {
  readonly keyspace: Keyspace;
  readonly leases: Leases;
  readonly level: number;
}

export interface SumWrite extends KeyWrite {
  readonly sum: number;
  /** What the result shows of the key's TTL. */
  readonly remainingMs: number | undefined;
}

/**
 * The ordinary put that an increment amounts to now, so that quota, history and watches need not know increments.
 *
 * A key whose lifetime is over counts as missing before it is deleted. Otherwise the window of a rate limit would outlast its TTL, and
 * the deletion would take increments along that were made after its end. But conditions still see such a key, so a transaction that
 * tests it adds to the value that it has tested, and the key expires on time.
 */
export function resolveIncrement(
  sources: Sources,
  { key, by, min, max, lifetime }: Increment,
  transaction?: Transaction,
): SumWrite | IncrementRefusal {
  const { keyspace, leases, level } = sources;
  const left = keyspace.lifetimeOf(key);
  const stored = isOver(leases, left) && !isTested(key, transaction) ? undefined : keyspace.get(key);
  const value = stored === undefined ? 0 : integerOf(stored);
  const { revision } = keyspace;
  if (value === null) {
    return { kind: 'notAnInteger', revision, operation: 0 };
  }
  // A sum that is rounded lies beyond the widest bounds.
  const sum = value + by;
  if (sum < min || sum > max) {
    const remainingMs = stored === undefined ? undefined : remainingMsOf(left, level);
    return { kind: 'outOfRange', revision, operation: 0, value, remainingMs };
  }
  const remainingMs = remainingMsOf(stored === undefined ? shownLifetime(lifetime) : left, level);
  const write = { key, value: encodeText(String(sum)), lifetime, sum, remainingMs };
  return stored === undefined ? write : keyspace.resolveLifetime(key, { ...write, lifetime: { ifCreated: lifetime } });
}

function isOver(leases: Leases, left: Lifetime | null): boolean {
  return left !== null && ('lease' in left ? leases.find(left.lease) === undefined : left.ttlMs === 0);
}

function isTested(key: string, transaction: Transaction | undefined): boolean {
  return (
    transaction !== undefined && conditionsOf(transaction).some((each) => each.field !== 'fence' && each.key === key)
  );
}

/** Null unless the value is a safe integer in digits. `-0` is 0. */
export function integerOf({ value, isBytes }: Value): number | null {
  const text = isBytes === true || value.length > integerBytesMax ? '' : decodeText(value);
  const number = /^[ \t\r\n]*-?\d+[ \t\r\n]*$/.test(text) ? Number(text) : NaN;
  return Number.isSafeInteger(number) ? number + 0 : null;
}

function remainingMsOf(left: Lifetime | null, level: number): number | undefined {
  return level >= incrementTtlLevel && left !== null && 'ttlMs' in left ? left.ttlMs : undefined;
}
