import { textBytes } from '../lib/bytes.js';
import { commandRefusal } from './apply-rights.js';
import { quotaLevel } from './commands/commands.js';
import type { Command, CommandEnvelope, Idempotency, QuotaCommand } from './commands/commands.js';
import type { Result, ResultOf } from './commands/result-handlers.js';
import { mayPut, rememberedResultsBytesMax } from './commands/transactions.js';
import type { Operation, Transaction } from './commands/transactions.js';
import { rememberedKey } from './commands/visible-ascii.js';
import { keyCost } from './records/key-cost.js';
import { entryMemoryBytes } from './state/idempotency-table.js';
import type { StoreState } from './state/store-state.js';
import { dataBytes, replacedBytes, usedBytes, writtenBytes } from './state/usage.js';
import type { Quota } from './state/usage.js';

/** Remembered responses that one `expire` removes, which takes a few milliseconds. */
const expiredResponsesMax = 2000;

/** Deletes and lock requests may exceed the room for remembered responses by this part of its reserve. */
const deleteReservePart = 1 / 2;

export function applyQuota(state: StoreState, command: QuotaCommand): ResultOf<QuotaCommand> {
  switch (command.step) {
    case 'announce':
      if (state.level >= quotaLevel) {
        state.capacities = state.capacities.with(command.capacity);
      }
      break;
    case 'forget':
      state.capacities = state.capacities.without(command.id);
      break;
    case 'expire':
      state.idempotency.expire(state.lastTimeMs, expiredResponsesMax);
  }
  return { kind: 'noted' };
}

/**
 * Whether the response to a command can be remembered. Responses have their reserve and what the data leave of the quota. Commands
 * that make room are admitted beyond that.
 */
export function hasRoomToRemember(
  state: StoreState,
  command: Command,
  entry: Pick<Idempotency, 'key' | 'fingerprint'>,
): boolean {
  const { idempotency: table } = state;
  const resultBytes = command.kind === 'transaction' ? rememberedResultsBytesMax : 0;
  const quota = state.capacities.lowest;
  if (quota === null) {
    return table.hasRoomFor(entry, resultBytes);
  }
  const needed = entryMemoryBytes(entry, resultBytes);
  const room = quota.idempotencyBytes + Math.max(0, quota.storeBytes - dataBytes(state)) - table.memoryBytes;
  if (needed <= room && table.hasRoomFor(entry, resultBytes)) {
    return true;
  }
  const freed = removedBytes(state, command);
  return freed !== null && (freed >= needed || needed <= room + quota.idempotencyBytes * deleteReservePart);
}

/** What a command is certain to free; null if it may not use the room that is kept for deletes and locks. */
function removedBytes({ keys }: StoreState, command: Command): number | null {
  switch (command.kind) {
    case 'delete':
      return command.condition === null ? keys.costOf(command.key) : 0;
    case 'deletePrefix':
      return keys.prefixBytes(command.prefix);
    case 'transaction':
      return mayPut(command) ? null : 0;
    case 'lock':
      return command.step === 'release' ? Infinity : 0;
    default:
      // These are remembered only if they succeed, which is once for each lease, token or restore.
      return 'step' in command && ['revoke', 'remove', 'commit'].includes(command.step) ? Infinity : null;
  }
}

/**
 * Why a node should not propose a command while the cluster has no quota, as below {@link quotaLevel}; null if it may. This is an
 * estimate from the state of one node: commands in flight are not counted, and leases and locks are not refused.
 */
export function localRefusal(
  state: StoreState,
  envelope: CommandEnvelope,
  quota: Quota,
): Result<'quotaExceeded'> | null {
  const { command } = envelope;
  const staged = command.kind === 'restore' ? (state.staging?.map.usedBytes ?? 0) : 0;
  const used = usedBytes(state, quota) + staged;
  return used > quota.storeBytes && estimateGrowth(state, command) > 0 && !isDecided(state, envelope)
    ? { kind: 'quotaExceeded', usedBytes: used, limitBytes: quota.storeBytes }
    : null;
}

/** Whether the command has another result whatever the quota says: it is a retry, or not permitted. */
function isDecided(state: StoreState, envelope: CommandEnvelope): boolean {
  const { idempotency, actor } = envelope;
  const isRetry = idempotency !== null && state.idempotency.has(rememberedKey(idempotency.key, actor?.tokenName ?? ''));
  return isRetry || commandRefusal(state, envelope) !== null;
}

function estimateGrowth(state: StoreState, command: Command): number {
  switch (command.kind) {
    case 'put':
      return writtenBytes(command) - replacedBytes(state, command);
    case 'transaction':
      return transactionGrowth(state, command);
    case 'restore':
      return command.step === 'chunk' ? command.records.length : 0;
    default:
      return 0;
  }
}

/** The growth by the branch that adds more. */
function transactionGrowth(state: StoreState, transaction: Transaction): number {
  const sum = (branch: readonly Operation[]): number =>
    branch.reduce((bytes, operation) => bytes + operationGrowth(state, operation), 0);
  return Math.max(sum(transaction.then), sum(transaction.else));
}

function operationGrowth(state: StoreState, operation: Operation): number {
  const { keys } = state;
  switch (operation.op) {
    case 'put': {
      const { key, value, lifetime } = operation;
      return keyCost(textBytes(key), value.length, lifetime !== undefined) - keys.costOf(key);
    }
    case 'delete':
      return -keys.costOf(operation.key);
    case 'deletePrefix':
      return -keys.prefixBytes(operation.prefix);
    case 'txn':
      return transactionGrowth(state, operation);
    case 'get':
    case 'list':
      return 0;
  }
}
