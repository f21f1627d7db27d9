import { historyLevel, leaseLevel, needsLeases } from '../state-machine/index.js';
import type { Fence, Operation, Transaction } from '../state-machine/index.js';

/** From this level on every member can apply any transaction within the limits. */
const anyBranchingLevel = 5;

/**
 * Longest list of prefixes that an older member is asked to build. It passes the list as arguments when it applies the
 * transaction, and exits at about 120,000 with the default stack of Node.
 */
const legacyPrefixesMax = 32_768;

/** The feature level from which every member can apply a transaction. */
export function requiredLevel(transaction: Transaction, fence: Fence | undefined): number {
  if (legacyPrefixCount(0, { op: 'txn', ...transaction }) > legacyPrefixesMax) {
    return anyBranchingLevel;
  }
  return fence !== undefined || needsLeases(transaction) ? leaseLevel : historyLevel;
}

/** Length of that list after an operation: the older conflict check copies it for each `else`, and joins both copies. */
function legacyPrefixCount(before: number, operation: Operation): number {
  if (operation.op !== 'txn') {
    return operation.op === 'deletePrefix' ? before + 1 : before;
  }
  const inElse = operation.else.length === 0 ? 0 : operation.else.reduce(legacyPrefixCount, before);
  return operation.then.reduce(legacyPrefixCount, before) + inElse;
}
