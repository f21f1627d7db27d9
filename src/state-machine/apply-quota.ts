import { textBytes } from '../lib/bytes.js';
import { groundOf, holds } from './apply-keys.js';
import { commandRefusal } from './apply-rights.js';
import { quotaLevel } from './commands/levels.js';
import type { Command, CommandEnvelope, Idempotency, QuotaCommand } from './commands/commands.js';
import type { Result, ResultOf } from './commands/result-handlers.js';
import { rememberedResultsBytesMax } from './commands/transactions.js';
import type { Operation, Transaction } from './commands/transactions.js';
import { rememberedKey } from './commands/visible-ascii.js';
import { keyCost } from './keyspace/records/key-cost.js';
import { entryMemoryBytes } from './idempotency/idempotency-table.js';
import type { StoreState } from './state/store-state.js';
import { dataBytes, replacedBytes, usedBytes, writtenBytes } from './state/usage.js';
import type { Quota } from './state/usage.js';
import { takenOperations } from './transactions/run-transaction.js';

/** Remembered responses that one `expire` removes, which takes a few milliseconds. */
const expiredResponsesMax = 2000;

const overdraftPart = 1 / 2;

/** Commands whose growth is not estimated. A new kind does not compile until it is listed here or has an estimate. */
type UnestimatedKind = 'level' | 'history' | 'quota' | 'lease' | 'lock' | 'rights';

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
 * Why the response to a command cannot be remembered; null if it can. Responses have their reserve and what the data leave of the
 * quota. Commands that make room are admitted beyond that.
 */
export function rememberRefusal(
  state: StoreState,
  command: Command,
  entry: Pick<Idempotency, 'key' | 'fingerprint'>,
): Result<'idempotencyTableFull' | 'quotaExceeded'> | null {
  const { idempotency: table } = state;
  const resultBytes = command.kind === 'transaction' ? rememberedResultsBytesMax : 0;
  const quota = state.capacities.lowest;
  if (quota === null) {
    return table.hasRoomFor(entry, resultBytes) ? null : { kind: 'idempotencyTableFull' };
  }
  const needed = entryMemoryBytes(entry, resultBytes);
  const room = quota.idempotencyBytes + Math.max(0, quota.storeBytes - dataBytes(state)) - table.memoryBytes;
  if (needed <= room && table.hasRoomFor(entry, resultBytes)) {
    return null;
  }
  const growth = growthOf(state, command);
  if (growth + needed <= 0 || needed <= room + overdraft(command, growth, quota)) {
    return null;
  }
  return growth > 0 && needed > room
    ? { kind: 'quotaExceeded', usedBytes: usedBytes(state, quota), limitBytes: quota.storeBytes }
    : { kind: 'idempotencyTableFull' };
}

/** By how much a command may exceed the room for responses. A small key takes less memory than the response to its delete. */
function overdraft({ kind }: Command, growth: number, quota: Quota): number {
  if (-growth >= keyCost(0, 0, false)) {
    return (quota.idempotencyBytes + quota.storeBytes) * overdraftPart;
  }
  return growth < 0 || ['delete', 'deletePrefix', 'lease', 'lock'].includes(kind)
    ? quota.idempotencyBytes * overdraftPart
    : -Infinity;
}

/** By how much a command would grow the keys now; negative if it frees bytes. */
function growthOf(state: StoreState, command: Command): number {
  const { keys, prepared } = state;
  switch (command.kind) {
    case 'put': {
      const { condition, entries } = command;
      const isMet = condition === null || [...entries].every(({ key }) => holds(condition, keys.modRevision(key)));
      return isMet ? writtenBytes(command) - (prepared.replacedBytes ?? replacedBytes(state, command)) : 0;
    }
    case 'delete':
      return holds(command.condition, keys.modRevision(command.key)) ? -keys.costOf(command.key) : 0;
    case 'deletePrefix':
      return -keys.prefixBytes(command.prefix);
    case 'transaction':
      return branchGrowth(state, takenOperations(groundOf(state), command));
    default:
      command.kind satisfies UnestimatedKind | 'restore';
      // These are remembered only if they succeed, which is once for each lease, lock, token or restore.
      return 'step' in command && ['revoke', 'release', 'remove', 'commit'].includes(command.step) ? -Infinity : 0;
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
): Result<'quotaExceeded' | 'idempotencyTableFull'> | null {
  const { command } = envelope;
  const staged = command.kind === 'restore' ? (state.staging?.map.usedBytes ?? 0) : 0;
  const used = usedBytes(state, quota) + staged;
  if (used <= quota.storeBytes || isDecided(state, envelope)) {
    return null;
  }
  const growth = estimateGrowth(state, command);
  if (growth > 0) {
    return { kind: 'quotaExceeded', usedBytes: used, limitBytes: quota.storeBytes };
  }
  const addsResponse = envelope.idempotency !== null && growth === 0 && ['put', 'transaction'].includes(command.kind);
  return addsResponse && state.idempotency.memoryBytes > quota.idempotencyBytes
    ? { kind: 'idempotencyTableFull' }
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
      command.kind satisfies UnestimatedKind | 'delete' | 'deletePrefix';
      return 0;
  }
}

/** The growth by the branch that adds more. */
function transactionGrowth(state: StoreState, transaction: Transaction): number {
  return Math.max(branchGrowth(state, transaction.then), branchGrowth(state, transaction.else));
}

function branchGrowth(state: StoreState, branch: readonly Operation[]): number {
  return branch.reduce((bytes, operation) => bytes + operationGrowth(state, operation), 0);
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
