import type { Command } from './commands.js';
import { operationsOf } from './transactions.js';
import type { Value } from './values.js';

export interface WrittenValue extends Value {
  readonly key: string;
  /** Of its write in a batch; otherwise 0. */
  readonly position: number;
}

/** The values that a put, a batch or either branch of a transaction would write. */
export function* writtenValues(command: Command, position = 0): Generator<WrittenValue, void> {
  if (command.kind === 'put') {
    for (const { key, value } of command.entries) {
      yield { key, value, isBytes: command.isBytes, position };
    }
  } else if (command.kind === 'batch') {
    for (const write of command.writes) {
      yield* writtenValues(write.command, write.position);
    }
  } else if (command.kind === 'transaction') {
    for (const { key, value, isBytes } of operationsOf(command).filter((operation) => operation.op === 'put')) {
      yield { key, value, isBytes, position };
    }
  }
}

/** The keys that an increment, a batch or either branch of a transaction would increment. Their values are not known in advance. */
export function incrementedKeys(command: Command, position = 0): Pick<WrittenValue, 'key' | 'position'>[] {
  if (command.kind === 'batch') {
    return command.writes.flatMap((write) => incrementedKeys(write.command, write.position));
  }
  if (command.kind === 'transaction') {
    return operationsOf(command).flatMap((each) => (each.op === 'increment' ? { key: each.key, position } : []));
  }
  return command.kind === 'increment' ? [{ key: command.key, position }] : [];
}
