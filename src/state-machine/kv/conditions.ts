import type { Condition } from '../commands/commands.js';
import type { IncrementRefusal } from '../commands/result-handlers.js';
import { operationsOf } from '../commands/transactions.js';
import type { NumberCondition, Operation, Transaction, TransactionCondition } from '../commands/transactions.js';
import type { Keyspace, Prefetched } from '../keyspace/index.js';
import type { Leases } from '../leases/leases.js';
import type { Locks } from '../locks/locks.js';
import { matcherOf } from './compare-values.js';
import { resolveIncrement } from './resolve-increment.js';
import type { SumWrite } from './resolve-increment.js';

type OperationOf<Op extends Operation['op']> = Extract<Operation, { op: Op }>;

/** An increment has become a put with its `sum`, unless it is refused. */
export type TakenOperation =
  | Exclude<Operation, { op: 'txn' | 'put' | 'increment' }>
  | (OperationOf<'put'> & Partial<SumWrite>)
  | (OperationOf<'increment'> & { readonly refusal: IncrementRefusal });

/** A transaction after its conditions: the branch that runs, and whether it is `then`. */
export interface Decided {
  readonly succeeded: boolean;
  readonly operations: readonly (TakenOperation | ({ readonly op: 'txn' } & Decided))[];
}

/** What the conditions and increments of a transaction read. */
interface Sources {
  readonly keyspace: Keyspace;
  readonly leases: Leases;
  readonly locks: Locks;
  readonly compared: Prefetched['compared'];
  readonly level: number;
}

/** Whether the condition of a put or a delete holds. @param modRevision - That of the key; null if it does not exist. */
export function isMet(condition: Condition, modRevision: number | null): boolean {
  switch (condition.kind) {
    case 'ifNoneMatch':
      return modRevision === null;
    case 'ifMatch':
      return modRevision !== null && (condition.modRevision ?? modRevision) === modRevision;
  }
}

/** Evaluates the conditions of a transaction, and those of the inner transactions that it reaches. */
export function decide(sources: Sources, transaction: Transaction, outermost = transaction): Decided {
  const succeeded = transaction.if.every((condition) => holds(sources, condition));
  const branch = succeeded ? transaction.then : transaction.else;
  return {
    succeeded,
    operations: branch.map((operation) => {
      if (operation.op === 'txn') {
        return { op: 'txn', ...decide(sources, operation, outermost) };
      }
      // No earlier operation can change the key, see `conflictOf`.
      if (operation.op === 'increment') {
        const resolved = resolveIncrement(sources, operation, outermost);
        return 'kind' in resolved
          ? { ...operation, refusal: { ...resolved, operation: operationsOf(outermost).indexOf(operation) } }
          : { op: 'put', ...resolved };
      }
      return operation.op === 'put' ? sources.keyspace.resolveLifetime(operation.key, operation) : operation;
    }),
  };
}

/** The operations that run, in order, with inner transactions resolved. */
export function takenOperations({ operations }: Decided): TakenOperation[] {
  return operations.flatMap((operation) => (operation.op === 'txn' ? takenOperations(operation) : [operation]));
}

function holds({ keyspace, locks, compared }: Sources, condition: TransactionCondition): boolean {
  if (condition.field === 'fence') {
    return locks.isHeld({ lock: condition.key, fence: condition.number }) === (condition.is === '=');
  }
  if (condition.field === 'lease') {
    return compares(keyspace.leaseOf(condition.key) ?? 0, condition);
  }
  const stored = keyspace.get(condition.key);
  if (condition.field !== 'value') {
    return compares(stored?.[condition.field] ?? 0, condition);
  }
  if (stored === undefined) {
    return false;
  }
  return (compared?.get(condition) ?? matcherOf(stored)(condition)) === (condition.is === '=');
}

function compares(found: number, { is, number }: Pick<NumberCondition, 'is' | 'number'>): boolean {
  switch (is) {
    case '=':
      return found === number;
    case '!=':
      return found !== number;
    case '<':
      return found < number;
    case '>':
      return found > number;
  }
}
