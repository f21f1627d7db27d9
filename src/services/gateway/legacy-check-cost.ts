import type { Operation, Transaction } from '../../state-machine/index.js';

/** An older member passes its list of prefixes as arguments, and exits at about 120,000 with the default stack of Node. */
const prefixesMax = 32_768;

/** Character comparisons that block an older member for about 100 ms. */
const comparisonsMax = 20_000_000;

/** How often each prefix is in that list. */
type Copies = Map<string, number>;

/**
 * Whether the conflict check of a member below level 5 would crash or stall. It copies its list of deleted prefixes for each `else`,
 * joins both copies, and compares each later write with every entry.
 */
export function overloadsLegacyCheck(transaction: Transaction): boolean {
  const copies: Copies = new Map();
  const comparisons = costOf({ op: 'txn', ...transaction }, copies);
  return comparisons > comparisonsMax || [...copies.values()].reduce((sum, count) => sum + count, 0) > prefixesMax;
}

/** Updates `copies`. @returns The comparisons with duplicates; every version makes the others. */
function costOf(operation: Operation, copies: Copies): number {
  switch (operation.op) {
    case 'put':
    case 'increment':
    case 'delete':
      return scanCost(operation.key, copies);
    case 'deletePrefix':
      addCopies(copies, operation.prefix, 1);
      // Prefixes are compared in both directions.
      return 2 * scanCost(operation.prefix, copies);
    case 'txn': {
      const inElse: Copies = new Map(operation.else.length === 0 ? [] : copies);
      const cost = branchCost(operation.then, copies) + branchCost(operation.else, inElse);
      for (const [prefix, count] of inElse) {
        addCopies(copies, prefix, count);
      }
      return cost;
    }
    case 'get':
    case 'list':
      return 0;
  }
}

function branchCost(operations: readonly Operation[], copies: Copies): number {
  return operations.reduce((sum, operation) => sum + costOf(operation, copies), 0);
}

function addCopies(copies: Copies, prefix: string, count: number): void {
  copies.set(prefix, (copies.get(prefix) ?? 0) + count);
}

function scanCost(key: string, copies: Copies): number {
  let cost = 0;
  for (const [prefix, count] of copies) {
    cost += count > 1 ? (count - 1) * (sharedLength(key, prefix) + 1) : 0;
  }
  return cost;
}

function sharedLength(left: string, right: string): number {
  let length = 0;
  while (length < left.length && left[length] === right[length]) {
    length += 1;
  }
  return length;
}
