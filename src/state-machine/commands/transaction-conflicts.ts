import type { Operation, Transaction } from './transactions.js';

/** A key or prefix that one operation writes. */
interface Write {
  readonly target: string;
  readonly isPrefix: boolean;
  /** Counts the writes of the whole transaction from 0, those of `then` before those of `else`. */
  readonly position: number;
  /** For each `else` around the write, the positions of its `then`. At most one for each level of nesting. */
  readonly alternatives: readonly { readonly from: number; readonly until: number }[];
}

/**
 * The key or prefix of the first operation that writes what an earlier one could write in the same run; null if there is
 * none.
 *
 * Only the two branches of one transaction may share keys, since one of them runs. So each key changes once at most, and
 * the order of the operations does not matter for what is stored.
 *
 * Sorting puts each write behind those that cover it, so only writes that overlap are paired.
 */
export function conflictOf(transaction: Transaction): string | null {
  const writes: Write[] = [];
  addBranches(writes, transaction, []);
  // Each of these covers all that follow it.
  const covering: Write[] = [];
  let first = writes.length;
  for (const write of writes.toSorted(compareWrites)) {
    covering.length = covering.findLastIndex((other) => covers(other, write)) + 1;
    for (const other of covering) {
      if (!excludes(write, other) && !excludes(other, write)) {
        first = Math.min(first, Math.max(write.position, other.position));
      }
    }
    covering.push(write);
  }
  return writes[first]?.target ?? null;
}

function addBranches(writes: Write[], transaction: Transaction, alternatives: Write['alternatives']): void {
  const from = writes.length;
  addOperations(writes, transaction.then, alternatives);
  addOperations(writes, transaction.else, [...alternatives, { from, until: writes.length }]);
}

function addOperations(writes: Write[], operations: readonly Operation[], alternatives: Write['alternatives']): void {
  for (const operation of operations) {
    switch (operation.op) {
      case 'put':
      case 'increment':
      case 'delete':
        writes.push({ target: operation.key, isPrefix: false, position: writes.length, alternatives });
        break;
      case 'deletePrefix':
        writes.push({ target: operation.prefix, isPrefix: true, position: writes.length, alternatives });
        break;
      case 'txn':
        addBranches(writes, operation, alternatives);
        break;
      case 'get':
      case 'list':
        break;
    }
  }
}

/** By target, and a prefix before the key that equals it. */
function compareWrites(left: Write, right: Write): number {
  if (left.target === right.target) {
    return Number(right.isPrefix) - Number(left.isPrefix);
  }
  return left.target < right.target ? -1 : 1;
}

function covers(outer: Write, { target }: Write): boolean {
  return outer.isPrefix ? target.startsWith(outer.target) : target === outer.target;
}

function excludes({ alternatives }: Write, { position }: Write): boolean {
  return alternatives.some(({ from, until }) => from <= position && position < until);
}
