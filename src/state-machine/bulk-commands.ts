import type { Command, PutCommand } from './commands/commands.js';
import type { CommandResult } from './commands/results.js';
import type { Transaction } from './commands/transactions.js';
import type { StoreState } from './state/store-state.js';
import { growthRefusal, replacedBytes, writtenBytes } from './state/usage.js';

/** A put of more keys is applied in steps. */
const directKeysMax = 2000;

/** Keys that one step looks up or writes. */
const keysPerStep = 256;

/** Whether a command can change so many keys that it is applied in steps. */
export function isBulk(command: Command): boolean {
  if (command.kind === 'put') {
    return command.entries.length > directKeysMax;
  }
  return command.kind === 'deletePrefix' || (command.kind === 'transaction' && mayDeletePrefix(command));
}

/** @param decide - Applies the command except for the changes that it defers. */
export function* bulkSteps(
  state: StoreState,
  command: Command,
  decide: () => CommandResult,
): Generator<void, CommandResult> {
  // Decoding may have used up the turn.
  yield;
  if (command.kind === 'put' && growthRefusal(state, writtenBytes(command), () => 0) !== null) {
    let bytes = 0;
    yield* inPortions(command, (portion) => (bytes += replacedBytes(state, portion)));
    state.replacedBytes = bytes;
  }
  const result = decide();
  state.replacedBytes = null;
  while (!state.deferred.isEmpty) {
    yield;
    state.deferred.step();
  }
  return result;
}

/** Calls `each` with some entries of the put in each step. */
export function* inPortions(command: PutCommand, each: (portion: PutCommand) => void): Generator<void, void> {
  for (let from = 0; from < command.entries.length; from += keysPerStep) {
    each({ ...command, entries: command.entries.slice(from, from + keysPerStep) });
    yield;
  }
}

function mayDeletePrefix({ then, else: otherwise }: Transaction): boolean {
  return [...then, ...otherwise].some(
    (operation) => operation.op === 'deletePrefix' || (operation.op === 'txn' && mayDeletePrefix(operation)),
  );
}
