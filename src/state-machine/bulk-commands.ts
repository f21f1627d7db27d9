import { commandRefusal } from './apply-rights.js';
import type { Command, CommandEnvelope, LeaseCommand, LockCommand } from './commands/commands.js';
import { keysPerLeaseMax } from './commands/lifetimes.js';
import type { LeaseId } from './commands/lifetimes.js';
import type { CommandResult } from './commands/results.js';
import { operationsOf } from './commands/transactions.js';
import type { Transaction } from './commands/transactions.js';
import type { Prepared, StoreState } from './state/store-state.js';
import { growthRefusal, replacedBytes, writtenBytes } from './state/usage.js';
import { compareValues, valueConditionsOf } from './kv/compare-values.js';

/** A transaction with more conditions on values is applied in steps: each may scan a megabyte of white space. */
const directComparisonsMax = 8;

/** Keys that one step looks up, writes or deletes. */
const keysPerStep = 256;

const leaseEndingSteps: readonly (LeaseCommand | LockCommand)['step'][] = ['revoke', 'expire', 'release', 'leave'];

/** Whether a command can touch so many keys that it is applied in steps (ADR 27). */
export function isBulk(command: Command): boolean {
  if (command.kind === 'put') {
    return command.entries.length > keysPerStep;
  }
  if (command.kind === 'transaction') {
    return (
      operationsOf(command).some(({ op }) => op === 'deletePrefix') ||
      valueConditionsOf(command).length > directComparisonsMax ||
      new Set(leasesOf(command)).size > 1
    );
  }
  if (command.kind === 'lease' || command.kind === 'lock') {
    return leaseEndingSteps.includes(command.step);
  }
  return command.kind === 'deletePrefix';
}

/** @param decide - Applies the command except for the changes that it defers. */
export function* bulkSteps(
  state: StoreState,
  envelope: CommandEnvelope,
  decide: () => CommandResult,
): Generator<void, CommandResult> {
  // Decoding may have used up the turn.
  yield;
  state.prepared = yield* prepare(state, envelope);
  const result = decide();
  state.prepared = {};
  while (!state.deferred.isEmpty) {
    yield;
    state.deferred.step();
  }
  return result;
}

/** Calls `each` with some of the keys in each step. */
export function* inPortions<Key>(
  keys: { readonly length: number; slice(from: number, until: number): readonly Key[] },
  each: (portion: readonly Key[]) => void,
): Generator<void, void> {
  for (let from = 0; from < keys.length; from += keysPerStep) {
    each(keys.slice(from, from + keysPerStep));
    yield;
  }
}

function* prepare(state: StoreState, envelope: CommandEnvelope): Generator<void, Prepared> {
  const { command } = envelope;
  if (command.kind === 'transaction' && commandRefusal(state, envelope) === null) {
    yield* recountFullLeases(state, command);
    return { compared: yield* compareValues(state.keys, command) };
  }
  if (command.kind !== 'put' || growthRefusal(state, writtenBytes(command), () => 0) === null) {
    return {};
  }
  let bytes = 0;
  yield* inPortions(command.entries, (entries) => (bytes += replacedBytes(state, { ...command, entries })));
  return { replacedBytes: bytes };
}

/** After a prefix was deleted, finding room in a full lease looks up its keys. Counting them drops the deleted ones beforehand. */
function* recountFullLeases({ keys }: StoreState, transaction: Transaction): Generator<void, void> {
  const leases = leasesOf(transaction);
  for (const lease of new Set(leases)) {
    if (keys.leaseKeyLookups(lease) + leases.length > keysPerLeaseMax) {
      keys.leaseKeyCount(lease);
      yield;
    }
  }
}

/** The lease of each put that has one, in any branch. */
function leasesOf(transaction: Transaction): LeaseId[] {
  return operationsOf(transaction).flatMap((operation) =>
    operation.op === 'put' && operation.lifetime !== undefined && 'lease' in operation.lifetime
      ? [operation.lifetime.lease]
      : [],
  );
}
