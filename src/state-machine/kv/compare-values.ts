import { equalBytes } from '../../shared/lib/bytes.js';
import { conditionsOf } from '../commands/transactions.js';
import type { Transaction, TransactionCondition, ValueCondition } from '../commands/transactions.js';
import type { Value } from '../commands/values.js';
import { JsonMatcher } from '../json/same-json.js';
import type { Keyspace } from '../keyspace/index.js';

/** For conditions on existing keys, whether the key has the value that the condition names. */
type ComparedValues = ReadonlyMap<TransactionCondition, boolean>;

/** Those of inner transactions included. */
export function valueConditionsOf(transaction: Transaction): ValueCondition[] {
  return conditionsOf(transaction).filter((condition) => condition.field === 'value');
}

/** Takes one step for each key, since a stored value may move between steps. */
export function* compareValues(keys: Pick<Keyspace, 'get'>, transaction: Transaction): Generator<void, ComparedValues> {
  const byKey = new Map<string, Set<ValueCondition>>();
  for (const condition of valueConditionsOf(transaction)) {
    byKey.set(condition.key, (byKey.get(condition.key) ?? new Set<ValueCondition>()).add(condition));
  }
  const compared = new Map<TransactionCondition, boolean>();
  for (const [key, conditions] of byKey) {
    const stored = keys.get(key);
    if (stored !== undefined) {
      const matches = matcherOf(stored);
      conditions.forEach((condition) => compared.set(condition, matches(condition)));
      yield;
    }
  }
  return compared;
}

/** Compares a stored value with others, until the store changes. Bytes never equal JSON. */
export function matcherOf({ value, isBytes }: Value): (other: Value) => boolean {
  if (isBytes === true) {
    return (other) => other.isBytes === true && equalBytes(value, other.value);
  }
  const json = new JsonMatcher(value);
  return (other) => other.isBytes !== true && json.matches(other.value);
}
