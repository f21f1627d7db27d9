import { decodeText, encodeText } from '../../lib/bytes.js';
import type { Lifetime } from '../commands/lifetimes.js';
import type { IncrementRefusal } from '../commands/result-handlers.js';
import type { Increment, KeyWrite } from '../commands/transactions.js';
import type { Value } from '../commands/values.js';
import type { Keyspace } from '../keyspace/index.js';
import type { Leases } from '../leases/leases.js';

/** A longer value is no counter, and is not read. It leaves room for white space around the digits. */
const integerBytesMax = 64;

export interface SumWrite extends KeyWrite {
  readonly sum: number;
}

/**
 * The ordinary put that an increment amounts to now, so that quota, history and watches need not know increments.
 *
 * A key whose lifetime is over counts as missing before it is deleted. Otherwise the window of a rate limit would outlast its TTL, and
 * the deletion would take increments along that were made after its end.
 */
export function resolveIncrement(
  { keyspace, leases }: { readonly keyspace: Keyspace; readonly leases: Leases },
  { key, by, min, max, lifetime }: Increment,
): SumWrite | IncrementRefusal {
  const left = keyspace.lifetimeOf(key) ?? undefined;
  const stored = isOver(left, leases) ? undefined : keyspace.get(key);
  const value = stored === undefined ? 0 : integerOf(stored);
  const { revision } = keyspace;
  if (value === null) {
    return { kind: 'notAnInteger', revision, operation: 0 };
  }
  // A sum that is rounded lies beyond the widest bounds.
  const sum = value + by;
  if (sum < min || sum > max) {
    return { kind: 'outOfRange', revision, operation: 0, value };
  }
  return { key, value: encodeText(String(sum)), lifetime: stored === undefined ? lifetime : left, sum };
}

function isOver(left: Lifetime | undefined, leases: Leases): boolean {
  return left !== undefined && ('lease' in left ? leases.find(left.lease) === undefined : left.ttlMs === 0);
}

/** Null unless the value is a safe integer in digits. `-0` is 0. */
function integerOf({ value, isBytes }: Value): number | null {
  const text = isBytes === true || value.length > integerBytesMax ? '' : decodeText(value);
  const number = /^[ \t\r\n]*-?\d+[ \t\r\n]*$/.test(text) ? Number(text) : NaN;
  return Number.isSafeInteger(number) ? number + 0 : null;
}
