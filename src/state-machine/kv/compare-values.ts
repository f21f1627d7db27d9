import { conditionsOf } from '../commands/transactions.js';
import type { Transaction, TransactionCondition } from '../commands/transactions.js';
import { JsonMatcher } from '../json/same-json.js';
import type { Keyspace } from '../keyspace/index.js';

type ValueCondition = Extract<TransactionCondition, { field: 'value' }>;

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
      const matcher = new JsonMatcher(stored.value);
      conditions.forEach((condition) => compared.set(condition, matcher.matches(condition.value)));
      yield;
    }
  }
  return compared;
}
