import { extraOf, lifetimeRefusal } from './apply-lease.js';
import { isHeld } from './apply-lock.js';
import { inPortions, isBulk } from './bulk-commands.js';
import type {
  Condition,
  DeleteCommand,
  DeletePrefixCommand,
  Fence,
  PutCommand,
  TransactionCommand,
} from './commands/commands.js';
import { keysPerLeaseMax } from './commands/lifetimes.js';
import type { Lifetime } from './commands/lifetimes.js';
import type { GrowthResultOf, Result, ResultOf } from './commands/result-handlers.js';
import type { StoreState } from './state/store-state.js';
import { growthRefusal, replacedBytes, writtenBytes } from './state/usage.js';
import { runTransaction } from './transactions/run-transaction.js';
import type { TransactionGround } from './transactions/run-transaction.js';

export function applyPut(state: StoreState, command: PutCommand): GrowthResultOf<PutCommand> {
  const { entries, condition, lifetime } = command;
  const { keys } = state;
  for (const { key } of condition === null ? [] : entries) {
    const modRevision = keys.modRevision(key);
    if (!holds(condition, modRevision)) {
      return { kind: 'conditionFailed', revision: state.revision, modRevision };
    }
  }
  const refusal =
    (lifetime &&
      lifetimeRefusal(
        state,
        lifetime,
        entries.slice(0, 'lease' in lifetime ? keysPerLeaseMax + 1 : 0).map(({ key }) => key),
      )) ??
    growthRefusal(state, writtenBytes(command), () => state.prepared.replacedBytes ?? replacedBytes(state, command));
  if (refusal) {
    return refusal;
  }
  state.revision += 1;
  if (isBulk(command)) {
    state.deferred.add(
      inPortions(entries, (portion) => {
        writeEntries(state, { ...command, entries: portion });
      }),
    );
  } else {
    writeEntries(state, command);
  }
  return { kind: 'written', revision: state.revision };
}

export function applyDelete(state: StoreState, { key, condition }: DeleteCommand): ResultOf<DeleteCommand> {
  const { keys } = state;
  const modRevision = keys.modRevision(key);
  if (!holds(condition, modRevision)) {
    return { kind: 'conditionFailed', revision: state.revision, modRevision };
  }
  return deleted(state, keys.delete(key) ? 1 : 0);
}

export function applyDeletePrefix(state: StoreState, { prefix }: DeletePrefixCommand): Result<'deleted'> {
  return deleted(state, deletePrefix(state, prefix));
}

export function applyTransaction(
  state: StoreState,
  transaction: TransactionCommand,
): GrowthResultOf<TransactionCommand> {
  const result = runTransaction(groundOf(state), transaction);
  if (result.kind === 'transaction') {
    state.revision = result.revision;
  }
  return result;
}

export function groundOf(state: StoreState): TransactionGround {
  return {
    keys: state.keys,
    revision: state.revision,
    deletePrefix: (prefix: string) => deletePrefix(state, prefix),
    compared: state.prepared.compared,
    isHeld: (fence: Fence) => isHeld(state, fence),
    refusalOf: (lifetime: Lifetime, keys: readonly string[]) => lifetimeRefusal(state, lifetime, keys),
    growthRefusal: (addedBytes: number, freedBytes: () => number) => growthRefusal(state, addedBytes, freedBytes),
    extraOf: (lifetime: Lifetime | undefined) => extraOf(state, lifetime),
  };
}

function writeEntries(state: StoreState, { entries, lifetime }: PutCommand): void {
  const extra = extraOf(state, lifetime);
  for (const { key, value } of entries) {
    state.keys.write({ key, value, extra }, state.revision);
  }
}

/** @returns The number of keys that will be deleted. */
function deletePrefix({ keys, deferred }: StoreState, prefix: string): number {
  deferred.add(keys.prefixDeletion(prefix));
  return keys.count(prefix);
}

function deleted(state: StoreState, count: number): Result<'deleted'> {
  if (count > 0) {
    state.revision += 1;
  }
  return { kind: 'deleted', revision: state.revision, deleted: count };
}

/** @param modRevision - That of the key, null if there is no such key. */
export function holds(condition: Condition | null, modRevision: number | null): boolean {
  switch (condition?.kind) {
    case undefined:
      return true;
    case 'ifNoneMatch':
      return modRevision === null;
    case 'ifMatch':
      return modRevision !== null && (condition.modRevision ?? modRevision) === modRevision;
  }
}
