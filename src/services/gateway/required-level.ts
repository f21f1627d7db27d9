import { historyLevel, leaseLevel, needsLeases } from '../../state-machine/index.js';
import type { Fence, Transaction } from '../../state-machine/index.js';
import { overloadsLegacyCheck } from './legacy-check-cost.js';

/** From this level on every member can apply any transaction within the limits. */
const anyBranchingLevel = 5;

/** The feature level from which every member can apply a transaction. */
export function requiredLevel(transaction: Transaction, fence: Fence | undefined): number {
  if (overloadsLegacyCheck(transaction)) {
    return anyBranchingLevel;
  }
  return fence !== undefined || needsLeases(transaction) ? leaseLevel : historyLevel;
}
